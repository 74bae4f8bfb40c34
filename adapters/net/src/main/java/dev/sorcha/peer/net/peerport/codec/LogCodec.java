package dev.sorcha.peer.net.peerport.codec;

import static dev.sorcha.peer.net.peerport.codec.HistoryCodec.sequence;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Frame.History;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.link.FirstContact;
import dev.sorcha.peer.wire.link.HistoryCursors;
import dev.sorcha.peer.wire.link.HistoryLoss;
import dev.sorcha.peer.wire.link.HistoryPageDetails;
import dev.sorcha.peer.wire.link.HistoryQuery;
import dev.sorcha.peer.wire.link.Omission;
import dev.sorcha.peer.wire.link.SharedCursor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Converts the queries, page details and cursors in the frames of {@link HistoryCodec}. */
final class LogCodec {

  /** A longer age counts as this one, so that no calculation with it overflows. */
  private static final Duration MAX_AGE = Duration.ofDays(365_000);

  private LogCodec() {}

  static HistoryQuery encode(LogQuery query) {
    HistoryQuery.Builder message =
        HistoryQuery.newBuilder()
            .setRun(query.run())
            .setPages(query.pages())
            .setAgreedRound(query.agreedRound())
            .setWantsHistory(query.wantsHistory())
            .setWantsCursors(query.wantsCursors())
            .setCursorRecent(query.isCursorRecent())
            .setJoinedAge(query.joinedAge().toMillis())
            .setSentAt(query.sentAt().toEpochMilli());
    query.leaf().ifPresent(leaf -> LeafReadCodec.encode(leaf, message));
    query.maxAge().ifPresent(age -> message.setMaxAge(age.toMillis()));
    query.startAge().ifPresent(age -> message.setStartAge(age.toMillis()));
    return message.build();
  }

  static LogQuery decode(HistoryQuery message) throws MalformedMessageException {
    return new LogQuery(
        message.getRun(),
        Math.clamp(message.getPages(), 1, LogQuery.MAX_PAGES),
        message.getAgreedRound(),
        message.getWantsHistory(),
        message.getWantsCursors(),
        message.hasMaxAge() ? Optional.of(age(message.getMaxAge())) : Optional.empty(),
        message.hasStartAge() ? Optional.of(age(message.getStartAge())) : Optional.empty(),
        message.getCursorRecent(),
        age(message.getJoinedAge()),
        Instant.ofEpochMilli(message.getSentAt()),
        LeafReadCodec.decode(message));
  }

  static HistoryPageDetails encode(PageDetails details) {
    HistoryPageDetails.Builder message =
        HistoryPageDetails.newBuilder()
            .setRun(details.run())
            .setLast(details.isLast())
            .setRestored(details.isRestored())
            .setPrunedHashes(LinkCodec.digests(details.pruned()))
            .setOldAge(details.oldAge().toMillis());
    for (PageDetails.Omission omission : details.omitted()) {
      message.addOmitted(
          Omission.newBuilder()
              .setAge(omission.age().toMillis())
              .setSourceThrough(omission.sourceThrough())
              .setSource(omission.source().map(LogCodec::bytes).orElse(ByteString.EMPTY)));
    }
    details.restoreAge().ifPresent(age -> message.setRestoreAge(age.toMillis()));
    details.scope().ifPresent(scope -> LeafReadCodec.encode(scope, message));
    for (Loss loss : details.losses()) {
      message.addLosses(
          HistoryLoss.newBuilder()
              .setId(loss.id())
              .setSource(bytes(loss.source()))
              .setThrough(loss.through().position())
              .setRun(loss.through().run())
              .setCount(loss.count())
              .setPosition(loss.position()));
    }
    details
        .firstContact()
        .ifPresent(first ->
            message.setFirstContact(
                FirstContact.newBuilder()
                    .setStart(first.start())
                    .setJoinedAt(first.joinPosition())
                    .setCompleteAge(first.completeAge().toMillis())
                    .setFullHistory(first.hasFullHistory())));
    return message.build();
  }

  static PageDetails decode(HistoryPageDetails message, int maxPruned)
      throws MalformedMessageException {
    List<PageDetails.Omission> omitted = new ArrayList<>();
    for (Omission it : limited("omitted", message.getOmittedList(), PageDetails.MAX_OMISSIONS)) {
      omitted.add(
          new PageDetails.Omission(
              age(it.getAge()),
              it.getSource().isEmpty() ? Optional.empty() : Optional.of(peer(it.getSource())),
              sequence("source_through", it.getSourceThrough())));
    }
    List<Loss> losses = new ArrayList<>();
    for (HistoryLoss it : limited("losses", message.getLossesList(), Loss.MAX)) {
      losses.add(
          new Loss(
              it.getId(),
              peer(it.getSource()),
              new LogPosition(it.getRun(), sequence("through", it.getThrough())),
              sequence("count", it.getCount()),
              sequence("position", it.getPosition())));
    }
    FirstContact first = message.getFirstContact();
    return new PageDetails(
        message.getRun(),
        message.getLast(),
        LinkCodec.digests(message.getPrunedHashes(), maxPruned),
        age(message.getOldAge()),
        omitted,
        losses,
        message.hasFirstContact()
            ? Optional.of(
                new PageDetails.FirstContact(
                    sequence("start", first.getStart()),
                    sequence("joined_at", first.getJoinedAt()),
                    age(first.getCompleteAge()),
                    first.getFullHistory()))
            : Optional.empty(),
        LeafReadCodec.decode(message),
        message.getRestored(),
        message.hasRestoreAge() ? Optional.of(age(message.getRestoreAge())) : Optional.empty());
  }

  static HistoryCursors encode(History.Cursors frame) {
    HistoryCursors.Builder message =
        HistoryCursors.newBuilder()
            .setThrough(frame.through())
            .setCompleteAge(frame.completeAge().toMillis());
    frame.cursors().forEach(cursor -> message.addCursors(encode(cursor)));
    frame.vouched().forEach(cursor -> message.addVouched(encode(cursor)));
    return message.build();
  }

  private static SharedCursor encode(History.SharedCursor cursor) {
    return SharedCursor.newBuilder()
        .setLog(bytes(cursor.log()))
        .setRun(cursor.position().run())
        .setPosition(cursor.position().position())
        .setPassedOver(cursor.passedOver())
        .setAge(cursor.age().toMillis())
        .build();
  }

  static History.Cursors decode(HistoryCursors message) throws MalformedMessageException {
    var cursors = cursors("cursors", message.getCursorsList());
    var vouched = cursors("vouched", message.getVouchedList());
    return new History.Cursors(
        sequence("through", message.getThrough()), age(message.getCompleteAge()), cursors, vouched);
  }

  private static List<History.SharedCursor> cursors(String field, List<SharedCursor> messages)
      throws MalformedMessageException {
    List<History.SharedCursor> cursors = new ArrayList<>();
    for (SharedCursor it : limited(field, messages, History.Cursors.MAX)) {
      cursors.add(
          new History.SharedCursor(
              peer(it.getLog()),
              new LogPosition(it.getRun(), sequence("position", it.getPosition())),
              sequence("passed_over", it.getPassedOver()),
              age(it.getAge())));
    }
    return cursors;
  }

  static <T> List<T> limited(String field, List<T> list, int max) throws MalformedMessageException {
    FieldRange.atMost(field, list.size(), max);
    return list;
  }

  static Duration age(long millis) throws MalformedMessageException {
    return Duration.ofMillis(Math.min(sequence("age", millis), MAX_AGE.toMillis()));
  }

  static ByteString bytes(PeerId peer) {
    return ByteString.fromHex(peer.hex());
  }

  static PeerId peer(ByteString bytes) throws MalformedMessageException {
    return peer("peer ID", bytes);
  }

  static PeerId peer(String field, ByteString bytes) throws MalformedMessageException {
    if (bytes.size() != TxId.BYTES) {
      throw new MalformedMessageException(
          field + ": " + bytes.size() + " bytes (expected: " + TxId.BYTES + ")");
    }
    return new PeerId(HexFormat.of().formatHex(bytes.toByteArray()));
  }
}
