package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A break of one rule of catching up or of the outbox, made by changing what nodes send or keep.
 */
enum PlantedBug {
  NONE,
  /** A cursor is a plain position, which a rollback of the server gives another meaning. */
  CURSOR_IGNORES_THE_RUN,
  /** An agreed round moves the cursor to the end, whatever it has compared. */
  AGREEMENT_COVERS_EVERYTHING,
  NEWEST_FIRST,
  /** Members count as strangers. {@link Network} plants this one. */
  MEMBERS_HOLD_NOTHING,
  /** A member reports a cursor beyond what it has read. */
  CURSOR_RUNS_AHEAD,
  PRUNED_IDS_ARE_LEFT_OUT,
  LOSSES_ARE_NOT_PASSED_ON,
  /** A read starts earlier than the reader recognises duplicates. */
  READS_BEYOND_ITS_MEMORY,
  NEW_NODE_STARTS_AT_THE_END,
  /** A page calls its transactions pruned, although the node has them. */
  STORED_IS_LISTED_AS_PRUNED,
  /** A node answers each request for bodies of its log by saying that they are gone. */
  BODIES_ARE_CALLED_GONE,
  /** A reader asks only for the last seconds, and reports the rest as a possible gap. */
  READS_ONLY_THE_LAST_SECONDS,
  /** Each page claims to leave records out. */
  PAGES_INVENT_OMISSIONS,
  /** A node keeps half of the bodies that it should, and truthfully reports the gaps. */
  PRUNES_TOO_EARLY,
  /** An outbox releases a transaction after the first acknowledgement. */
  ONE_COPY_IS_CUSTODY,
  /** An outbox makes a dead letter after four failed attempts. */
  GIVES_UP_TOO_EARLY,
  /** {@link NodeRun} plants this one. */
  IGNORES_THE_VALIDATOR;

  /** Returns the settings that a core gets in place of the configured ones. */
  NodeConfig change(NodeConfig config) {
    return switch (this) {
      case ONE_COPY_IS_CUSTODY -> config.withOutbox(config.outbox().withCustodyPeers(1));
      case GIVES_UP_TOO_EARLY -> config.withOutbox(config.outbox().withAttempts(4));
      default -> config;
    };
  }

  /** Returns the limits that a store gets in place of the configured ones. */
  StoreConfig change(StoreConfig limits) {
    RetentionLimits peers = limits.peers();
    return this == PRUNES_TOO_EARLY
        ? limits.withPeers(new RetentionLimits(peers.age(), peers.bytes(), peers.count() / 2))
        : limits;
  }

  /**
   * Returns the frame that is sent in place of the intended one.
   *
   * @param isRoundAgreed whether the receiver's last request for a page named an agreed round
   */
  Frame change(Frame frame, boolean isRoundAgreed) {
    return switch (frame) {
      case Frame.History.Ask(var after, var query) -> new Frame.History.Ask(after, change(query));
      case Frame.History.Page page -> change(page, isRoundAgreed);
      case Frame.History.Ack(var cursor) when this == CURSOR_RUNS_AHEAD ->
          new Frame.History.Ack(new LogPosition(cursor.run(), cursor.position() + 1_000));

      // Such a node would see no reason to tell its readers, so this frame says nothing.
      case Frame.History.More() when this == AGREEMENT_COVERS_EVERYTHING ->
          new Frame.History.Unavailable(List.of(), List.of());
      case Frame.History.Bodies(var bodies) when this == BODIES_ARE_CALLED_GONE ->
          new Frame.History.Unavailable(bodies.stream().map(it -> it.id()).toList(), List.of());
      default -> frame;
    };
  }

  private LogQuery change(LogQuery query) {
    UnaryOperator<Optional<Duration>> limit =
        age ->
            switch (this) {
              case READS_BEYOND_ITS_MEMORY -> Optional.empty();
              case NEW_NODE_STARTS_AT_THE_END -> Optional.of(query.joinedAge());
              case READS_ONLY_THE_LAST_SECONDS -> Optional.of(Duration.ofSeconds(10));
              default -> age;
            };
    return new LogQuery(
        this == CURSOR_IGNORES_THE_RUN ? 0 : query.run(),
        query.pages(),
        query.agreedRound(),
        query.wantsHistory(),
        query.wantsCursors(),
        limit.apply(query.maxAge()),
        limit.apply(query.startAge()),
        query.isCursorRecent() && this != READS_ONLY_THE_LAST_SECONDS,
        query.joinedAge(),
        query.sentAt(),
        query.leaf());
  }

  private Frame change(Frame.History.Page page, boolean isRoundAgreed) {
    PageDetails details = page.details();
    UnaryOperator<List<Announcement>> listed =
        entries ->
            this == STORED_IS_LISTED_AS_PRUNED
                    || (this == AGREEMENT_COVERS_EVERYTHING && isRoundAgreed)
                ? List.of()
                : this == NEWEST_FIRST ? entries.reversed() : entries;
    return new Frame.History.Page(
        page.after(),
        listed.apply(page.old()),
        listed.apply(page.recent()),
        page.next(),
        page.end(),
        new PageDetails(
            details.run(),
            details.isLast(),
            pruned(page, details),
            details.oldAge(),
            this == PAGES_INVENT_OMISSIONS
                ? List.of(new PageDetails.Omission(Duration.ZERO, Optional.empty(), 0))
                : details.omitted(),
            this == LOSSES_ARE_NOT_PASSED_ON ? List.of() : details.losses(),
            details.firstContact(),
            details.scope(),
            details.isRestored(),
            details.restoreAge()));
  }

  private List<TxId> pruned(Frame.History.Page page, PageDetails details) {
    Stream<TxId> stored =
        Stream.concat(page.old().stream(), page.recent().stream()).map(Announcement::id);
    return switch (this) {
      case PRUNED_IDS_ARE_LEFT_OUT -> List.of();
      case STORED_IS_LISTED_AS_PRUNED -> Stream.concat(details.pruned().stream(), stored).toList();
      default -> details.pruned();
    };
  }
}
