package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.facts.Reloaded;
import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.base.facts.StoreUsage;
import dev.sorcha.peer.base.lifecycle.StopSignal;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.Ban;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.DeadLetterMatch;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.engine.RetentionForecast;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** What operators see of a node and change in it. Every change is written to the event log. */
public final class Admin {

  private static final Duration DRAIN_PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /** Longer than the deadline of a call in a tunnel, so that its failure is reported. */
  private static final Duration RELAYED_PING_TIMEOUT = Duration.ofSeconds(35);

  private final Backend backend;
  private final NodeMonitor monitor;
  private final NodeControl control;

  public Admin(Backend backend, NodeMonitor monitor, NodeControl control) {
    this.backend = backend;
    this.monitor = monitor;
    this.control = control;
  }

  /** Asks the core for the node's status. */
  public CompletableFuture<NodeStatus> requestStatus() {
    return backend.ask(Input.NodeAsked::new).thenApply(Report.Status::status);
  }

  public NodeStatus status() {
    return backend.await(requestStatus());
  }

  /**
   * Returns what the node knows about its own address.
   *
   * @param refresh whether to start new look-ups, for which the response does not wait
   */
  public AddressView address(boolean refresh) {
    Report.Address address = backend.call(replyTo -> new Input.AddressAsked(refresh, replyTo));
    return address.view();
  }

  /** Returns the summaries of all nodes that this one has heard of. */
  public Report.Summaries summaries() {
    return backend.call(Input.SummariesAsked::new);
  }

  /** Returns a page of the outbox. */
  public Report.Waiting outbox(RowQuery page) {
    return backend.call(replyTo -> new Input.OutboxAsked(page.after(), page.limit(), replyTo));
  }

  public Report.DeadLetters deadLetters(DeadLetterMatch match, RowQuery page) {
    return backend.call(
        replyTo -> new Input.DeadLettersAsked(match, page.after(), page.limit(), replyTo));
  }

  /** Returns one dead letter, or throws an {@link ApiException} with NO_SUCH_DEAD_LETTER. */
  public DeadLetter deadLetter(TxId id) {
    return deadLetters(new DeadLetterMatch(List.of(id), ""), new RowQuery(0, 1)).rows().stream()
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorCode.NO_SUCH_DEAD_LETTER, "this node has no dead letter " + id.hex()));
  }

  /** Moves dead letters back to the outbox, and returns their number. */
  public int retry(DeadLetterMatch match) {
    monitor.recordAction("dead retry", describe(match));
    Report.Changed changed = backend.call(replyTo -> new Input.RetryAsked(match, replyTo));
    return countOnDisk(changed);
  }

  /** Discards dead letters, and returns their number. */
  public int discard(DeadLetterMatch match) {
    monitor.recordAction("dead discard", describe(match));
    Report.Changed changed = backend.call(replyTo -> new Input.DiscardAsked(match, replyTo));
    return countOnDisk(changed);
  }

  private int countOnDisk(Report.Changed changed) {
    if (changed.count() > 0) {
      requireWritten(backend.store().deadLettersWritten(), "the database");
    }
    return changed.count();
  }

  private void requireWritten(CompletableFuture<Boolean> written, String file) {
    if (!backend.await(written)) {
      throw new ApiException(
          ErrorCode.BUSY, "the change will be lost at a restart: " + file + " cannot be written");
    }
  }

  private static String describe(DeadLetterMatch match) {
    if (!match.ids().isEmpty()) {
      return match.ids().size() + " by hash, the first " + match.ids().getFirst().hex();
    }
    return match.reason().isEmpty() ? "all" : "reason '" + match.reason() + "'";
  }

  /** Receives the progress of a drain once a second. */
  public interface DrainProgress {
    void waiting(int count) throws IOException;
  }

  /**
   * Refuses further submissions, and waits until the outbox is empty or the time is over. The node
   * then shuts down, even if the caller has left. A second call gets the same result.
   *
   * @return the transactions that remain
   */
  public Report.Waiting drain(Duration timeout, DrainProgress progress) throws IOException {
    monitor.recordAction("drain", timeout.toSeconds() + " s");
    StopSignal stop = control.stopSignal();
    stop.draining();
    CompletableFuture<Report.Waiting> response =
        backend.ask(replyTo -> new Input.DrainAsked(timeout, replyTo));
    CompletableFuture<Report.Waiting> drained =
        response.whenComplete((left, _) -> {
          if (left != null) {
            stop.drained(left);
          }
        });
    while (true) {
      try {
        return drained.get(DRAIN_PROGRESS_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException notYet) {
        progress.waiting(outbox(new RowQuery(0, 1)).queue().waiting());
      } catch (ExecutionException refused) {
        throw new ApiException(ErrorCode.BUSY, String.valueOf(refused.getMessage()));
      } catch (InterruptedException stopping) {
        throw ApiException.interrupted();
      }
    }
  }

  /** Stores transactions from a file, as described at {@link NodeControl#importBatch}. */
  public Report.Imported importBatch(
      List<Transaction> transactions, PeerId from, Optional<Instant> oldAt) {
    Report.Imported imported = backend.await(control.importBatch(transactions, from, oldAt));
    if (imported.problem().isPresent()) {
      throw new ApiException(ErrorCode.of(imported.problem().get()), imported.detail());
    }
    return imported;
  }

  /** Returns a page of the peer table. */
  public PeerPage peers(PeerQuery query) {
    return PeerPage.of(status(), monitor.facts().startedAt(), query);
  }

  /** Starts to dial the bootstrap nodes and to check every peer in the table. */
  public Report.Refreshing refreshPeers() {
    monitor.recordAction("peers refresh", "all");
    return backend.call(Input.RefreshAsked::new);
  }

  /** Starts to measure the latency of a peer. Returns false if the peer is unknown. */
  public boolean pingPeer(PeerId peer) {
    monitor.recordAction("peers ping", peer.hex());
    Report.Refreshing started =
        backend.call(replyTo -> new Input.RefreshAsked(Optional.of(peer), replyTo));
    return started.checks() > 0;
  }

  /** Measures the latency of a member through a relay. */
  public Report.Pinged pingRelayed(PeerId member) {
    monitor.recordAction("peers ping", member.hex());
    CompletableFuture<Report.Pinged> result =
        backend.ask(replyTo -> new Input.RelayedPingAsked(member, replyTo));
    return backend.await(result, RELAYED_PING_TIMEOUT.toNanos());
  }

  /** Forgets a peer and ends its links. The peer can return. */
  public PeerId removePeer(PeerId peer) {
    monitor.recordAction("peers rm", peer.hex());
    Report.Removed removed = backend.call(replyTo -> new Input.RemovalAsked(peer, replyTo));
    if (!removed.wasKnown()) {
      throw new ApiException(
          ErrorCode.NO_SUCH_PEER, "peer " + peer.hex() + " is unknown to this node");
    }
    requireWritten(backend.store().bansWritten(), "peers.db");
    return peer;
  }

  public List<Ban> bans() {
    return backend.call(Input.BansAsked::new).bans();
  }

  /** Ends the links of a peer and refuses its connections. Without a time the ban is permanent. */
  public Ban ban(PeerId peer, Optional<Duration> time, String reason) {
    if (peer.equals(monitor.facts().id())) {
      throw new ApiException(ErrorCode.BAD_PEER_ID, "peer " + peer.hex() + " is this node");
    }
    monitor.recordAction("peers ban", peer.hex());
    Report.Bans result = changeBans(replyTo -> new Input.BanAsked(peer, time, reason, replyTo));
    return result.bans().stream()
        .filter(ban -> result.done() && ban.isByOperator() && ban.peer().equals(peer))
        .findFirst()
        .orElseThrow(() ->
            new ApiException(ErrorCode.TOO_MANY_BANS, "the limit of bans is reached: lift one"));
  }

  /** Lifts the ban of a peer. */
  public PeerId unban(PeerId peer) {
    monitor.recordAction("peers unban", peer.hex());
    if (!changeBans(replyTo -> new Input.UnbanAsked(peer, replyTo)).done()) {
      throw new ApiException(ErrorCode.NO_SUCH_BAN, "peer " + peer.hex() + " is not banned");
    }
    return peer;
  }

  /** Returns after the fsync of the change. */
  private Report.Bans changeBans(Function<ReplyTo<Report.Bans>, Input> change) {
    Report.Bans result = backend.call(change);
    requireWritten(backend.store().bansWritten(), "peers.db");
    return result;
  }

  /** Returns the administration of the node's private network. */
  public NetworkAdmin network() {
    return control.network();
  }

  /** Reads the configuration again, and applies what needs no restart. */
  public Reloaded reload() {
    return control.reload();
  }

  /** Dismisses a finding, as described at {@link NodeControl#dismiss}. */
  public Optional<Finding> dismiss(FindingCode code, Optional<String> cause) {
    Optional<Finding> dismissed = backend.await(Backend.write(control.dismiss(code, cause)));
    dismissed.ifPresent(it -> monitor.recordAction("dismiss", code.word() + ": " + it.cause()));
    return dismissed;
  }

  public LogLevel logLevel() {
    return control.logLevel();
  }

  /** Changes the log level to one of {@link LogLevel#WORDS} for a limited time. */
  public LogLevel setLogLevel(String level, Duration time) {
    monitor.recordAction("log-level", level + " for " + time.toSeconds() + " s");
    return control.setLogLevel(level, time);
  }

  /** Returns the gauges of the store. Does not block. */
  public StoreStatus storeStatus() {
    return backend.store().status();
  }

  /** Returns what the store keeps and has checked. */
  public StoreUsage storeUsage() {
    return Backend.read(backend.store()::usage);
  }

  /** Returns the period whose traffic the store has room for, if it can be estimated. */
  public Optional<Duration> retentionCapacity(Instant now) {
    return Backend.read(() -> RetentionForecast.capacity(backend.store(), now));
  }
}
