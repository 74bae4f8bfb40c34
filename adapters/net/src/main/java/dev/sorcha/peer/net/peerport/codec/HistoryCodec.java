package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.History;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.wire.link.AskHistory;
import dev.sorcha.peer.wire.link.GetHistory;
import dev.sorcha.peer.wire.link.HistoryAck;
import dev.sorcha.peer.wire.link.HistoryBodies;
import dev.sorcha.peer.wire.link.HistoryMore;
import dev.sorcha.peer.wire.link.HistoryPage;
import dev.sorcha.peer.wire.link.HistoryRefused;
import dev.sorcha.peer.wire.link.HistoryUnavailable;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.SlowLeaf;
import java.util.ArrayList;
import java.util.List;

/** Converts the frames of catching up to and from wire messages. */
final class HistoryCodec {

  private HistoryCodec() {}

  static void encode(History frame, LinkFrame.Builder out) {
    switch (frame) {
      case History.Ask ask -> out.setAskHistory(encode(ask));
      case History.AskHints ask -> out.setAskHints(HintCodec.encode(ask));
      case History.Hints hints -> out.setHints(HintCodec.encode(hints));
      case History.Page(var after, var old, var recent, var next, var end, var details) -> {
        HistoryPage.Builder page =
            HistoryPage.newBuilder()
                .setAfter(after)
                .setOldHashes(hashes(old))
                .addAllOldSizes(sizes(old))
                .setRecentHashes(hashes(recent))
                .addAllRecentSizes(sizes(recent))
                .setNext(next)
                .setEnd(end)
                .setDetails(LogCodec.encode(details));
        out.setHistoryPage(page);
      }
      case History.Unavailable(var missing, var deferred) ->
          out.setHistoryUnavailable(
              HistoryUnavailable.newBuilder()
                  .setMissingHashes(LinkCodec.digests(missing))
                  .setDeferredHashes(LinkCodec.digests(deferred)));
      case History.Ack(var cursor) ->
          out.setHistoryAck(
              HistoryAck.newBuilder().setRun(cursor.run()).setPosition(cursor.position()));
      case History.AskStrands ask -> out.setAskStrands(StrandCodec.encode(ask));
      case History.Compare ask -> out.setCompareStrands(ComparisonCodec.encode(ask));
      case History.Compared answer -> out.setStrandsCompared(ComparisonCodec.encode(answer));
      case History.AskWitnesses ask -> out.setAskWitnesses(ComparisonCodec.encode(ask));
      case History.Witnesses answer -> out.setWitnesses(ComparisonCodec.encode(answer));
      case History.StrandsPassed answer -> out.setStrandsPassed(StrandCodec.encode(answer));
      case History.SlowLeaf(var leaf, var rate) ->
          out.setSlowLeaf(
              SlowLeaf.newBuilder().setLeaf(LogCodec.bytes(leaf)).setBytesPerSecond(rate));
      case History.More() -> out.setHistoryMore(HistoryMore.getDefaultInstance());
      case History.Cursors cursors -> out.setHistoryCursors(LogCodec.encode(cursors));
      case History.Get(var after, var ids) ->
          out.setGetHistory(
              GetHistory.newBuilder().setAfter(after).setHashes(LinkCodec.digests(ids)));
      case History.Bodies(var bodies) ->
          out.setHistoryBodies(
              HistoryBodies.newBuilder()
                  .addAllBodies(bodies.stream().map(OriginalMessages::bytes).toList()));
      case History.Refused() -> out.setHistoryRefused(HistoryRefused.getDefaultInstance());
    }
  }

  static AskHistory encode(History.Ask frame) {
    return AskHistory.newBuilder()
        .setAfter(frame.after())
        .setQuery(LogCodec.encode(frame.query()))
        .build();
  }

  static ByteString hashes(List<Announcement> entries) {
    return LinkCodec.digests(entries.stream().map(Announcement::id).toList());
  }

  static List<Long> sizes(List<Announcement> entries) {
    return entries.stream().map(Announcement::sizeBytes).toList();
  }

  static History decode(LinkFrame message) throws MalformedMessageException {
    return switch (message.getFrameCase()) {
      case ASK_HISTORY -> decode(message.getAskHistory());
      case ASK_HINTS -> HintCodec.decode(message.getAskHints());
      case HINTS -> HintCodec.decode(message.getHints());
      case HISTORY_UNAVAILABLE ->
          new History.Unavailable(
              LinkCodec.digests(
                  message.getHistoryUnavailable().getMissingHashes(), Frame.MAX_ANNOUNCED),
              LinkCodec.digests(
                  message.getHistoryUnavailable().getDeferredHashes(), Frame.MAX_ANNOUNCED));
      case HISTORY_ACK ->
          new History.Ack(
              new LogPosition(
                  message.getHistoryAck().getRun(),
                  sequence("position", message.getHistoryAck().getPosition())));
      case ASK_STRANDS -> StrandCodec.decode(message.getAskStrands());
      case STRANDS_PASSED -> StrandCodec.decode(message.getStrandsPassed());
      case COMPARE_STRANDS -> ComparisonCodec.decode(message.getCompareStrands());
      case STRANDS_COMPARED -> ComparisonCodec.decode(message.getStrandsCompared());
      case ASK_WITNESSES -> ComparisonCodec.decode(message.getAskWitnesses());
      case WITNESSES -> ComparisonCodec.decode(message.getWitnesses());
      case SLOW_LEAF ->
          new History.SlowLeaf(
              LogCodec.peer("leaf", message.getSlowLeaf().getLeaf()),
              Math.max(1, message.getSlowLeaf().getBytesPerSecond()));
      case HISTORY_MORE -> new History.More();
      case HISTORY_CURSORS -> LogCodec.decode(message.getHistoryCursors());
      case HISTORY_PAGE -> page(message.getHistoryPage());
      case GET_HISTORY ->
          new History.Get(
              sequence("after", message.getGetHistory().getAfter()),
              LinkCodec.digests(message.getGetHistory().getHashes(), Frame.MAX_ANNOUNCED));
      case HISTORY_BODIES -> bodies(message.getHistoryBodies());
      case HISTORY_REFUSED -> new History.Refused();
      default -> throw new IllegalArgumentException("not of the history: " + message);
    };
  }

  static History.Ask decode(AskHistory ask) throws MalformedMessageException {
    if (!ask.hasQuery()) {
      throw new MalformedMessageException("query: missing");
    }
    return new History.Ask(sequence("after", ask.getAfter()), LogCodec.decode(ask.getQuery()));
  }

  private static History page(HistoryPage message) throws MalformedMessageException {
    if (!message.hasDetails()) {
      throw new MalformedMessageException("details: missing");
    }
    List<Announcement> old = LinkCodec.entries(message.getOldHashes(), message.getOldSizesList());
    List<Announcement> recent =
        LinkCodec.entries(message.getRecentHashes(), message.getRecentSizesList());
    if (old.size() + recent.size() > Frame.MAX_ANNOUNCED) {
      throw new MalformedMessageException(
          "hashes: "
              + (old.size() + recent.size())
              + " (expected: at most "
              + Frame.MAX_ANNOUNCED
              + ")");
    }
    return new History.Page(
        sequence("after", message.getAfter()),
        old,
        recent,
        sequence("next", message.getNext()),
        sequence("end", message.getEnd()),
        LogCodec.decode(message.getDetails(), Frame.MAX_ANNOUNCED - old.size() - recent.size()));
  }

  static long sequence(String field, long value) throws MalformedMessageException {
    if (value < 0) {
      throw new MalformedMessageException(field + ": " + value + " (expected: >= 0)");
    }
    return value;
  }

  private static History bodies(HistoryBodies message) throws MalformedMessageException {
    FieldRange.atMost("bodies", message.getBodiesCount(), Frame.MAX_PUSHED);
    List<Transaction> bodies = new ArrayList<>(message.getBodiesCount());
    for (ByteString body : message.getBodiesList()) {
      bodies.add(Transaction.owning(body.toByteArray()));
    }
    return new History.Bodies(bodies);
  }
}
