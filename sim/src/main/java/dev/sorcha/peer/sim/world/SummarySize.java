package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import java.nio.charset.StandardCharsets;

/** Counts the bytes of the frames about summaries field by field, as Protocol Buffers does. */
final class SummarySize {

  private static final int FIXED64 = 1 + Long.BYTES;

  /** Both the frames and the later fields of a summary have numbers above 15. */
  private static final int LONG_TAG = 1;

  private SummarySize() {}

  static int of(Frame.Summary frame) {
    int content =
        switch (frame) {
          case Frame.Summary.Ask ask -> number(ask.token()) + FIXED64 + number(ask.quiet() ? 1 : 0);
          case Frame.Summary.Ages(var token, _, var keys, var silences) ->
              number(token) + FIXED64 + bytes(keys.size() * Long.BYTES) + bytes(silences.size());
          case Frame.Summary.Get(var token, var keys) ->
              number(token) + bytes(keys.size() * Long.BYTES);
          case Frame.Summary.Entries(var token, var entries) ->
              number(token) + entries.stream().mapToInt(entry -> bytes(of(entry))).sum();
        };
    return LONG_TAG + content;
  }

  private static int of(SharedSummary.Aged aged) {
    SharedSummary shared = aged.shared();
    NodeSummary summary = shared.summary();
    NodeSummary.Figures figures = summary.figures();
    return bytes(32)
        + number(shared.edition())
        + number(aged.age().toMillis())
        + number(aged.silence().toMillis())
        + bytes(shared.links().size() * Integer.BYTES)
        + flag(shared.leaving())
        + text(summary.name())
        + text(summary.version())
        + flag(summary.readOnly())
        + flag(summary.archive())
        + number(summary.certificateUntil().getEpochSecond())
        + text(summary.health())
        + summary.findings().stream().mapToInt(finding -> bytes(of(finding))).sum()
        + summary.stuckSubscribers().stream().mapToInt(SummarySize::text).sum()
        + number(figures.outbox())
        + laterNumber(figures.deadLetters())
        + laterNumber(figures.diskFreeBytes())
        + laterNumber(figures.diskTotalBytes())
        + laterNumber(figures.behind())
        + laterNumber(figures.historyRemaining())
        + laterNumber(summary.sizeLimit())
        + summary.contents().map(contents -> LONG_TAG + bytes(of(contents))).orElse(0)
        + of(summary.revocations())
        + of(summary.tables())
        + figures.traffic().map(traffic -> LONG_TAG + bytes(of(traffic))).orElse(0)
        + summary.lags().stream().mapToInt(lag -> LONG_TAG + bytes(of(lag))).sum();
  }

  private static int of(NodeSummary.Traffic traffic) {
    return number(traffic.uptimeSeconds())
        + number(traffic.sentBytes())
        + number(traffic.receivedBytes())
        + number(traffic.outboxBytes())
        + number(traffic.outboxWaitSeconds());
  }

  private static int of(NodeSummary.ArchiveContents contents) {
    return number(contents.inventory().transactions())
        + (contents.inventory().digest() == 0 ? 0 : 1 + Long.BYTES)
        + flag(contents.isIdle())
        + number(contents.sameThrough());
  }

  private static int of(NodeSummary.Revocations revocations) {
    int peers = revocations.peers().size();
    return (peers == 0 ? 0 : LONG_TAG + bytes(peers * Integer.BYTES))
        + revocations.lists().stream()
            .mapToInt(
                it -> LONG_TAG + bytes(text(it.issuer()) + number(it.issuedAt().getEpochSecond())))
            .sum();
  }

  private static int of(NodeSummary.Tables tables) {
    return laterNumber(tables.listsAll() ? 1 : 0)
        + tables.listed().stream()
            .mapToInt(it ->
                LONG_TAG + bytes(1 + Long.BYTES + number(it.version()) + flag(!it.isComplete())))
            .sum();
  }

  private static int of(NodeSummary.Lag lag) {
    return (lag.member() == 0 ? 0 : 1 + Integer.BYTES) + number(lag.transactions());
  }

  private static int of(NodeSummary.Problem finding) {
    return text(finding.code())
        + text(finding.severity())
        + text(finding.title())
        + text(finding.detail());
  }

  private static int flag(boolean set) {
    return set ? 2 : 0;
  }

  private static int text(String text) {
    return bytes(text.getBytes(StandardCharsets.UTF_8).length);
  }

  private static int bytes(int length) {
    return number(length) + length;
  }

  private static int laterNumber(long value) {
    return value == 0 ? 0 : LONG_TAG + number(value);
  }

  /** A tag and a varint. Zero is left out. */
  private static int number(long value) {
    return value == 0 ? 0 : 1 + Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value), 7);
  }
}
