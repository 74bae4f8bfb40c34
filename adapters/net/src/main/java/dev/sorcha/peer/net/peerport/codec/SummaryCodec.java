package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Inventory;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.wire.link.AskSummaryAges;
import dev.sorcha.peer.wire.link.GetSummaries;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Summaries;
import dev.sorcha.peer.wire.link.Summary;
import dev.sorcha.peer.wire.link.SummaryAges;
import dev.sorcha.peer.wire.link.SummaryArchive;
import dev.sorcha.peer.wire.link.SummaryFinding;
import dev.sorcha.peer.wire.link.SummaryLag;
import dev.sorcha.peer.wire.link.SummaryRevocationList;
import dev.sorcha.peer.wire.link.SummaryTableVersion;
import dev.sorcha.peer.wire.link.SummaryTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Converts the frames that spread summaries to and from wire messages. Too many summaries or keys
 * make a frame malformed. Within a summary, whatever exceeds a limit is cut off, so that later
 * versions can raise it.
 */
final class SummaryCodec {

  private static final long MAX_AGE_MILLIS = Duration.ofDays(365).toMillis();

  /** The end of the year 9999, which is the latest date in a certificate. */
  private static final long MAX_EPOCH_SECOND = 253_402_300_799L;

  private SummaryCodec() {}

  static void encode(Frame.Summary frame, LinkFrame.Builder out) {
    switch (frame) {
      case Frame.Summary.Ask(var token, var digest, var quiet) ->
          out.setAskSummaryAges(
              AskSummaryAges.newBuilder().setToken(token).setDigest(digest).setQuiet(quiet));
      case Frame.Summary.Ages(var token, var digest, var keys, var silences) -> {
        byte[] bytes = new byte[silences.size()];
        for (int i = 0; i < bytes.length; i++) {
          bytes[i] = silences.get(i).byteValue();
        }
        out.setSummaryAges(
            SummaryAges.newBuilder()
                .setToken(token)
                .setDigest(digest)
                .addAllKeys(keys)
                .setSilences(ByteString.copyFrom(bytes)));
      }
      case Frame.Summary.Get(var token, var keys) ->
          out.setGetSummaries(GetSummaries.newBuilder().setToken(token).addAllKeys(keys));
      case Frame.Summary.Entries(var token, var entries) ->
          out.setSummaries(
              Summaries.newBuilder()
                  .setToken(token)
                  .addAllSummaries(entries.stream().map(SummaryCodec::message).toList()));
    }
  }

  private static Summary message(SharedSummary.Aged aged) {
    SharedSummary shared = aged.shared();
    NodeSummary summary = shared.summary();
    NodeSummary.Figures figures = summary.figures();
    Summary.Builder message = Summary.newBuilder();
    figures.traffic().map(SummaryCodec::message).ifPresent(message::setTraffic);
    summary.contents().map(SummaryCodec::message).ifPresent(message::setInventory);
    return message
        .setPeerId(ByteString.fromHex(shared.id().hex()))
        .setEdition(shared.edition())
        .setAgeMillis(aged.age().toMillis())
        .setSilenceMillis(aged.silence().toMillis())
        .addAllLinks(shared.links())
        .setLeaving(shared.leaving())
        .setName(summary.name())
        .setVersion(summary.version())
        .setReadOnly(summary.readOnly())
        .setArchive(summary.archive())
        .setCertificateUntil(summary.certificateUntil().getEpochSecond())
        .setHealth(summary.health())
        .addAllFindings(summary.findings().stream().map(SummaryCodec::message).toList())
        .addAllStuckSubscribers(summary.stuckSubscribers())
        .setOutbox(figures.outbox())
        .setDeadLetters(figures.deadLetters())
        .setDiskFreeBytes(figures.diskFreeBytes())
        .setDiskTotalBytes(figures.diskTotalBytes())
        .setBehind(figures.behind())
        .setHistoryRemaining(figures.historyRemaining())
        .setSizeLimit(summary.sizeLimit())
        .addAllRevocationLists(
            summary.revocations().lists().stream().map(SummaryCodec::message).toList())
        .addAllRevoked(summary.revocations().peers())
        .addAllTables(summary.tables().listed().stream().map(SummaryCodec::message).toList())
        .setListsAllTables(summary.tables().listsAll())
        .addAllLags(summary.lags().stream().map(SummaryCodec::message).toList())
        .build();
  }

  private static SummaryTraffic message(NodeSummary.Traffic traffic) {
    return SummaryTraffic.newBuilder()
        .setUptimeSeconds(traffic.uptimeSeconds())
        .setSentBytes(traffic.sentBytes())
        .setReceivedBytes(traffic.receivedBytes())
        .setOutboxBytes(traffic.outboxBytes())
        .setOutboxWaitSeconds(traffic.outboxWaitSeconds())
        .build();
  }

  private static SummaryArchive message(NodeSummary.ArchiveContents contents) {
    return SummaryArchive.newBuilder()
        .setTransactions(contents.inventory().transactions())
        .setDigest(contents.inventory().digest())
        .setIdle(contents.isIdle())
        .setSameThrough(contents.sameThrough())
        .build();
  }

  private static SummaryRevocationList message(NodeSummary.RevocationList list) {
    return SummaryRevocationList.newBuilder()
        .setIssuer(list.issuer())
        .setIssuedAt(list.issuedAt().getEpochSecond())
        .build();
  }

  private static SummaryTableVersion message(NodeSummary.TableVersion table) {
    return SummaryTableVersion.newBuilder()
        .setTable(table.table())
        .setVersion(table.version())
        .setIncomplete(!table.isComplete())
        .build();
  }

  private static SummaryLag message(NodeSummary.Lag lag) {
    return SummaryLag.newBuilder()
        .setMember(lag.member())
        .setTransactions(lag.transactions())
        .build();
  }

  private static SummaryFinding message(NodeSummary.Problem problem) {
    return SummaryFinding.newBuilder()
        .setCode(problem.code())
        .setSeverity(problem.severity())
        .setTitle(problem.title())
        .setDetail(problem.detail())
        .build();
  }

  static Frame.Summary decode(LinkFrame message) throws MalformedMessageException {
    return switch (message.getFrameCase()) {
      case ASK_SUMMARY_AGES ->
          new Frame.Summary.Ask(
              message.getAskSummaryAges().getToken(),
              message.getAskSummaryAges().getDigest(),
              message.getAskSummaryAges().getQuiet());
      case SUMMARY_AGES -> ages(message.getSummaryAges());
      case GET_SUMMARIES -> {
        GetSummaries get = message.getGetSummaries();
        FieldRange.atMost("keys", get.getKeysCount(), Frame.Summary.MAX_ENTRIES);
        yield new Frame.Summary.Get(get.getToken(), get.getKeysList());
      }
      case SUMMARIES -> entries(message.getSummaries());
      default -> throw new IllegalArgumentException("not about summaries: " + message);
    };
  }

  private static Frame.Summary ages(SummaryAges message) throws MalformedMessageException {
    ByteString bytes = message.getSilences();
    FieldRange.atMost("silences", bytes.size(), Frame.Summary.MAX_MEMBERS);
    if (message.getKeysCount() != 0 && message.getKeysCount() != bytes.size()) {
      throw new MalformedMessageException(
          "keys: " + message.getKeysCount() + " (expected: 0 or " + bytes.size() + ")");
    }
    List<Integer> silences = new ArrayList<>(bytes.size());
    for (int i = 0; i < bytes.size(); i++) {
      silences.add(Byte.toUnsignedInt(bytes.byteAt(i)));
    }
    return new Frame.Summary.Ages(
        message.getToken(), message.getDigest(), message.getKeysList(), silences);
  }

  private static Frame.Summary entries(Summaries message) throws MalformedMessageException {
    FieldRange.atMost("summaries", message.getSummariesCount(), Frame.Summary.MAX_ENTRIES);
    List<SharedSummary.Aged> entries = new ArrayList<>();
    for (Summary summary : message.getSummariesList()) {
      entries.add(aged(summary));
    }
    return new Frame.Summary.Entries(message.getToken(), entries);
  }

  private static SharedSummary.Aged aged(Summary message) throws MalformedMessageException {
    PeerId id = LogCodec.peer("peer_id", message.getPeerId());
    return new SharedSummary.Aged(
        new SharedSummary(
            id,
            message.getEdition(),
            summary(message),
            message.getLinksList(),
            message.getLeaving()),
        Duration.ofMillis(Math.clamp(message.getAgeMillis(), 0, MAX_AGE_MILLIS)),
        Duration.ofMillis(Math.clamp(message.getSilenceMillis(), 0, MAX_AGE_MILLIS)));
  }

  private static NodeSummary summary(Summary message) {
    return new NodeSummary(
        message.getName(),
        message.getVersion(),
        message.getReadOnly(),
        message.getArchive(),
        Instant.ofEpochSecond(Math.clamp(message.getCertificateUntil(), 0, MAX_EPOCH_SECOND)),
        message.getHealth(),
        message.getFindingsList().stream()
            .limit(NodeSummary.MAX_FINDINGS)
            .map(one ->
                new NodeSummary.Problem(
                    one.getCode(), one.getSeverity(), one.getTitle(), one.getDetail()))
            .toList(),
        message.getStuckSubscribersList(),
        new NodeSummary.Figures(
            message.getOutbox(),
            message.getDeadLetters(),
            message.getDiskFreeBytes(),
            message.getDiskTotalBytes(),
            message.getBehind(),
            message.getHistoryRemaining(),
            message.hasTraffic() ? Optional.of(traffic(message.getTraffic())) : Optional.empty()),
        message.getLagsList().stream()
            .limit(NodeSummary.MAX_LAGS)
            .map(lag -> new NodeSummary.Lag(lag.getMember(), lag.getTransactions()))
            .toList(),
        message.getSizeLimit(),
        message.hasInventory() ? Optional.of(contents(message.getInventory())) : Optional.empty(),
        revocations(message),
        tables(message));
  }

  private static NodeSummary.Tables tables(Summary message) {
    return new NodeSummary.Tables(
        message.getTablesList().stream()
            .limit(NodeSummary.Tables.MAX + 1)
            .map(it ->
                new NodeSummary.TableVersion(it.getTable(), it.getVersion(), !it.getIncomplete()))
            .toList(),
        message.getListsAllTables());
  }

  private static NodeSummary.ArchiveContents contents(SummaryArchive message) {
    return new NodeSummary.ArchiveContents(
        new Inventory(message.getTransactions(), message.getDigest()),
        message.getIdle(),
        message.getSameThrough());
  }

  private static NodeSummary.Revocations revocations(Summary message) {
    return new NodeSummary.Revocations(
        message.getRevocationListsList().stream()
            .limit(NodeSummary.Revocations.MAX_LISTS)
            .map(list ->
                new NodeSummary.RevocationList(
                    list.getIssuer(),
                    Instant.ofEpochSecond(Math.clamp(list.getIssuedAt(), 0, MAX_EPOCH_SECOND))))
            .toList(),
        message.getRevokedList());
  }

  private static NodeSummary.Traffic traffic(SummaryTraffic message) {
    return new NodeSummary.Traffic(
        message.getUptimeSeconds(),
        message.getSentBytes(),
        message.getReceivedBytes(),
        message.getOutboxBytes(),
        message.getOutboxWaitSeconds());
  }
}
