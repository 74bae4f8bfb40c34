package dev.sorcha.peer.telemetry.metrics;

import static dev.sorcha.peer.telemetry.metrics.EventLine.Kind.ACTION;
import static dev.sorcha.peer.telemetry.metrics.EventLine.Kind.CONNECTED;
import static dev.sorcha.peer.telemetry.metrics.EventLine.Kind.DISCONNECTED;
import static dev.sorcha.peer.telemetry.metrics.EventLine.Kind.DISCOVERY;
import static dev.sorcha.peer.telemetry.metrics.EventLine.Kind.ERROR;
import static dev.sorcha.peer.telemetry.metrics.EventLine.Kind.HEALTH;
import static dev.sorcha.peer.telemetry.metrics.EventLine.Kind.STATE;
import static dev.sorcha.peer.telemetry.metrics.EventLine.Kind.TRANSACTION;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.Shown;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.telemetry.metrics.EventLine.Kind;
import java.time.Duration;
import java.util.Map;
import org.slf4j.event.Level;

/**
 * Defines name, level and fields of each event, for the log and the event log on disk. Events of
 * single transactions are DEBUG; those of a peer or the node are INFO or above.
 */
public final class EventLines {

  private EventLines() {}

  /** Returns the line of an event of the core. */
  public static EventLine of(NodeEvent event) {
    return switch (event) {
      case NodeEvent.PeerUp(var peer, var path, _) ->
          info(CONNECTED, "peer-up").peer(peer).with("path", path);
      case NodeEvent.PeerDown(var peer, var reason) ->
          info(DISCONNECTED, "peer-down").peer(peer).reason(reason);
      case NodeEvent.DialFailed(var address, var failure) ->
          line(ERROR, level(failure), "dial-failed")
              .with("address", address)
              .with("code", failure.kind())
              .reason(failure.detail());
      case NodeEvent.TransportChosen(var peer, var at, var transport, var reason, var nextTry) ->
          info(CONNECTED, "rung-chosen")
              .peer(peer)
              .with("address", at)
              .with("rung", transport)
              .reason(reason)
              .with("next-try", nextTry.isPresent() ? nextTry.get() : "none");
      case NodeEvent.BreakerOpened(var peer, var failures, var until) ->
          info(STATE, "breaker-opened").peer(peer).with("failures", failures).with("until", until);
      case NodeEvent.BreakerClosed(var peer) -> info(STATE, "breaker-closed").peer(peer);
      case NodeEvent.BootstrapSilent(var tried, var nextTry) ->
          warn(ERROR, "bootstrap-silent").with("tried", tried).with("next-try", nextTry);
      case NodeEvent.PeersDiscovered(var from, var added, var known) ->
          info(DISCOVERY, "peers-discovered").peer(from).with("added", added).with("known", known);
      case NodeEvent.RoundEnded round ->
          // A quiet network completes a round without new peers every few minutes.
          line(DISCOVERY, round.added() > 0 ? Level.INFO : Level.DEBUG, "discovery-round")
              .with("round", round.number())
              .with("asked", round.asked())
              .with("answered", round.answered())
              .with("heard", round.heard())
              .with("added", round.added())
              .with("refused", round.refused())
              .with("known", round.known());
      case NodeEvent.PeerVerified(var peer, var at) ->
          info(DISCOVERY, "peer-verified").peer(peer).with("address", at);
      case NodeEvent.CheckFailed(var peer, var failures, var failure) ->
          line(ERROR, level(failure), "check-failed")
              .peer(peer)
              .with("failures", failures)
              .with("code", failure.kind())
              .reason(failure.detail());
      case NodeEvent.Excluded(var peer, var byPeer, var why, var detail) ->
          warn(ERROR, byPeer ? "refused-by-peer" : "peer-refused")
              .peer(peer)
              .with("code", why.word())
              .reason(detail);
      case NodeEvent.MemberRemoved(var removal, var self) ->
          warn(STATE, self ? "removed-from-network" : "member-removed")
              .peer(removal.peer())
              .with("name", removal.name())
              .reason(removal.reason());
      case NodeEvent.PeerRemoved(var peer, var reason) ->
          info(DISCOVERY, "peer-removed").peer(peer).reason(reason);
      case NodeEvent.PeerSuspected(var peer, var silentFor) ->
          info(STATE, "peer-suspected").peer(peer).with("silent-for", silentFor);
      case NodeEvent.PartitionSuspected(var signs) ->
          warn(STATE, "partition-suspected").with("signs", String.join("; ", signs));
      case NodeEvent.PartitionOver(var lasted) ->
          info(STATE, "partition-over").with("lasted", lasted);
      case NodeEvent.StateChanged(var from, var to, var reason) ->
          info(STATE, "state-changed").with("from", from).with("to", to).reason(reason);
      case NodeEvent.AddressChanged(var address, var source) ->
          info(STATE, "address-changed").with("address", address).with("source", source);
      case NodeEvent.ReachabilityChanged(var verdict, var reason) ->
          info(STATE, "reachability-changed").with("verdict", verdict).reason(reason);
      case NodeEvent.Accepted(var id, var sizeBytes) ->
          debug(TRANSACTION, "transaction-accepted").tx(id).with("bytes", sizeBytes);
      case NodeEvent.Learned(var id, var from, var sizeBytes) ->
          debug(TRANSACTION, "transaction-learned").tx(id).peer(from).with("bytes", sizeBytes);
      case NodeEvent.DuplicateBody(var id, var from) ->
          debug(TRANSACTION, "duplicate-body").tx(id).peer(from);
      case NodeEvent.TransferBegun(var id, var sizeBytes) ->
          info(TRANSACTION, "transfer-begun").tx(id).with("bytes", sizeBytes);
      case NodeEvent.TransferMoved(var id, var from, var chunks, var reason) ->
          info(TRANSACTION, "transfer-moved")
              .tx(id)
              .peer(from)
              .with("chunks", chunks)
              .reason(reason);
      case NodeEvent.TransferEnded(var id, var sizeBytes, var sources, var took) ->
          info(TRANSACTION, "transfer-ended")
              .tx(id)
              .with("bytes", sizeBytes)
              .with("sources", sources)
              .with("took", took);
      case NodeEvent.TransferFailed(var id, var chunks, var reason) ->
          warn(TRANSACTION, "transfer-failed").tx(id).with("chunks", chunks).reason(reason);
      case NodeEvent.InCustody(var id, var peers) ->
          debug(TRANSACTION, "transaction-in-custody").tx(id).with("peers", peers);
      case NodeEvent.AttemptFailed(var id, var attempts, var pause, var reason) ->
          info(TRANSACTION, "attempt-failed")
              .tx(id)
              .with("attempts", attempts)
              .with("next-in", pause)
              .reason(reason);
      case NodeEvent.DeadLettered(var letter) ->
          warn(ERROR, "dead-letter")
              .tx(letter.id())
              .reason(letter.reason())
              .with("attempts", letter.attempts())
              .with("first", letter.firstAttempt())
              .with("last", letter.lastAttempt());
      case NodeEvent.DeadLettersFull(var kept) ->
          error(ERROR, "dead-letters-full").with("kept", kept);
      case NodeEvent.DeadLetterRetried(var id) -> info(TRANSACTION, "dead-letter-retried").tx(id);
      case NodeEvent.DeadLetterDiscarded(var id, var reason) ->
          warn(TRANSACTION, "dead-letter-discarded").tx(id).reason(reason);
      case NodeEvent.SubscriberSuspended(var subscriber, var after, var through) ->
          warn(STATE, "subscriber-suspended")
              .with("subscriber", subscriber)
              .with("after", after)
              .with("through", through);
      case NodeEvent.StorageDamaged(var count) ->
          error(ERROR, "storage-damaged").with("transactions", count);
      case NodeEvent.StorageRepaired(var count, var left) ->
          info(STATE, "storage-repaired").with("transactions", count).with("left", left);
      case NodeEvent.Draining(var waiting, var timeout) ->
          info(STATE, "draining").with("waiting", waiting).with("at-most", timeout);
      case NodeEvent.Drained(var waiting) ->
          line(STATE, waiting == 0 ? Level.INFO : Level.WARN, "drained").with("waiting", waiting);
      case NodeEvent.PullExhausted(var id, var asked) ->
          debug(TRANSACTION, "pull-exhausted").tx(id).with("asked", asked);
      case NodeEvent.AnnouncementIgnored(var id, var from, var reason) ->
          debug(TRANSACTION, "announcement-ignored").tx(id).peer(from).reason(reason);
      case NodeEvent.TransactionsMissed(var ids, _) ->
          ids.isEmpty()
              ? debug(TRANSACTION, "transactions-missed")
              : debug(TRANSACTION, "transactions-missed").tx(ids.getFirst());
      case NodeEvent.TransactionsLost(var source, var count, var isPassedOn) ->
          warn(TRANSACTION, count > 0 ? "transactions-lost" : "transactions-possibly-lost")
              .peer(source)
              .with("count", count)
              .with("passedOn", isPassedOn);
      case NodeEvent.TransactionTooLarge(var id, var from, var sizeBytes, var limitBytes) ->
          warn(TRANSACTION, "transaction-too-large")
              .tx(id)
              .peer(from)
              .with("bytes", sizeBytes)
              .with("limit", limitBytes);
      case NodeEvent.LimitReached(var peer, var limit, var max) ->
          info(STATE, "limit-reached").peer(peer).with("limit", limit.word()).with("most", max);
      case NodeEvent.Offended(var peer, var offence, var detail, var score) ->
          warn(ERROR, "peer-offended")
              .peer(peer)
              .with("code", offence)
              .with("score", score)
              .reason(detail);
      case NodeEvent.ScoreChanged(var peer, var score, var cause) ->
          info(STATE, "score-changed").peer(peer).with("score", score).reason(cause);
      case NodeEvent.Banned(var peer, var time, var reason) ->
          warn(STATE, "peer-banned").peer(peer).with("for", time).reason(reason);
      case NodeEvent.BannedByOperator(var peer, var time, var reason) ->
          warn(STATE, "peer-banned-by-operator")
              .peer(peer)
              .with("for", time.map(Duration::toString).orElse("good"))
              .reason(reason);
      case NodeEvent.Unbanned(var peer) -> info(STATE, "peer-unbanned").peer(peer);
      case NodeEvent.Reconciled(var peer, var result, var symbols, var lacking, var told) ->
          line(TRANSACTION, lacking + told == 0 ? Level.DEBUG : Level.INFO, "reconciled")
              .peer(peer)
              .with("result", result)
              .with("symbols", symbols)
              .with("lacking", lacking)
              .with("told", told);
      case NodeEvent.HistoryBegun(var archive, var after) ->
          info(TRANSACTION, "history-begun").peer(archive).with("after", after);
      case NodeEvent.HistoryEnded(
              var archive,
              var transactions,
              var bytes,
              var took,
              var complete,
              var reason) ->
          line(TRANSACTION, complete ? Level.INFO : Level.WARN, "history-ended")
              .peer(archive)
              .with("transactions", transactions)
              .with("bytes", bytes)
              .with("took", took)
              .with("complete", complete)
              .reason(reason);
      case NodeEvent.OrderRead(var peer, var entries, var lacking) ->
          info(TRANSACTION, "order-read")
              .peer(peer)
              .with("entries", entries)
              .with("lacking", lacking);
      case NodeEvent.StorageFailed(var id, var detail) ->
          error(ERROR, "storage-failed").tx(id).reason(detail);
    };
  }

  /** Returns the line of a raised finding. */
  public static EventLine raised(Shown shown) {
    Level level =
        switch (shown.severity()) {
          case INFO -> Level.INFO;
          case WARNING -> Level.WARN;
          case CRITICAL -> Level.ERROR;
        };
    Finding finding = shown.finding();
    return line(HEALTH, level, "finding-raised")
        .with("code", finding.code().word())
        .with("cause", finding.cause())
        .with("remedy", finding.remedy());
  }

  /** Returns the line of a finding that has ended or became the consequence of another. */
  public static EventLine cleared(Finding finding) {
    return info(HEALTH, "finding-cleared").with("code", finding.code().word());
  }

  /** Returns the line of a change through the API. */
  public static EventLine action(String what, String target) {
    return info(ACTION, "action").with("what", what).with("target", target);
  }

  /** Returns the line of a node that is ready, with its ID. */
  public static EventLine started(String version, PeerId id) {
    return info(STATE, "node-started").with("version", version).with("id", id);
  }

  /** Returns the line of an orderly stop. */
  public static EventLine stopping() {
    return info(STATE, "node-stopping");
  }

  /** A wrong key is never caused by network conditions. */
  private static Level level(Failure failure) {
    return failure.kind() == Failure.Kind.IDENTITY ? Level.WARN : Level.DEBUG;
  }

  private static EventLine debug(Kind kind, String code) {
    return line(kind, Level.DEBUG, code);
  }

  static EventLine info(Kind kind, String code) {
    return line(kind, Level.INFO, code);
  }

  static EventLine warn(Kind kind, String code) {
    return line(kind, Level.WARN, code);
  }

  private static EventLine error(Kind kind, String code) {
    return line(kind, Level.ERROR, code);
  }

  private static EventLine line(Kind kind, Level level, String code) {
    return new EventLine(code, kind, level, Map.of());
  }
}
