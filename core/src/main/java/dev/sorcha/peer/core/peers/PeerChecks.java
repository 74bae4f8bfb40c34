package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Checks the rows of the peer table: each one once per refresh interval, and failing ones sooner. A
 * peer that fails too often departs.
 *
 * <pre>
 *   ok ──check fails──► failing 1 ──30 s──► failing 2 ──1 min──► failing 3 ──2 min──► departed
 *    ▲                      │                                       │                    │ 1 min .. 6 h
 *    └──────────────────────┴────── answers ────────────────────────┴────────────────────┘
 * </pre>
 *
 * <p>{@code Liveness} watches peers with a stream instead. While so many peers are silent that the
 * network itself may be cut, failing peers stay in the table.
 */
public final class PeerChecks {

  /** A row of TRIED that answered within this time keeps its slot against a newcomer. */
  private static final Duration PROTECTED_FOR = Duration.ofHours(4);

  /** Shortest and longest pause between two searches for due checks. Guesses. */
  private static final Duration MIN_TICK = Duration.ofMillis(50);

  private static final Duration MAX_TICK = Duration.ofSeconds(5);

  /** Pause between feelers while too few peers are reachable. */
  private static final Duration HURRIED_FEELER = Duration.ofSeconds(1);

  /**
   * Least time between two retries of all silent peers. A flapping peer must not cause one each
   * time. A guess.
   */
  private static final Duration SILENT_TRIES_APART = Duration.ofSeconds(20);

  /** Verified peers checked when a partition is suspected or ends. */
  private static final int SUSPICION_CHECKS = 4;

  private final MembershipConfig config;
  private final PeerTable table;
  private final Departed departed;
  private final Absences absences;
  private final Discovery discovery;
  private final News news;
  private final PartitionWatch partition;
  private final Reachable reachable;
  private final RandomGenerator random;
  private final Checks checks;

  /**
   * Rows of TRIED under check, each with the newcomer that takes its slot if it does not answer.
   */
  private final LinkedHashMap<PeerId, PeerId> contested = new LinkedHashMap<>();

  /** Time of the next search for signs of a partition. */
  private Instant lookAt = Instant.MIN;

  private Instant silentTriedAt = Instant.EPOCH;
  private Instant feelerAt = Instant.MAX;
  private Instant departedAt = Instant.MAX;

  PeerChecks(
      MembershipConfig config,
      PeerTable table,
      Departed departed,
      Absences absences,
      Discovery discovery,
      News news,
      PartitionWatch partition,
      Reachable reachable,
      RandomGenerator random) {
    this.config = config;
    this.table = table;
    this.departed = departed;
    this.absences = absences;
    this.discovery = discovery;
    this.news = news;
    this.partition = partition;
    this.reachable = reachable;
    this.random = random;
    this.checks = new Checks(config.maxConcurrentDiscoveries());
  }

  void onStarted(Instant now, Effects out) {
    out.schedule(tick(), new Timer.RefreshDue());
    scheduleFeeler(Jitter.around(config.feelerInterval(), random), now, out);
    scheduleDeparted(now, out);
  }

  // Results for a row.

  /** The peer answered at its own address. */
  void onReached(PeerRecord row, Instant now, Effects out) {
    boolean first = row.reachedAt.isEmpty();
    boolean handedOut =
        row.failures == 0 && row.isReachedSince(now.minus(PeerLists.HANDED_OUT_FOR));
    boolean wasSilent = row.silent;
    row.answered(now, nextCheck(now));
    absences.forget(row.info.id());
    partition.signs().onOutcome(row.info.id(), false, now);
    if (wasSilent) {
      probeSilentPeers(now, out);
    }
    table
        .reached(row)
        .filter(it -> !reachable.isUp(it.info.id()))
        .filter(it -> !it.isReachedSince(now.minus(PROTECTED_FOR)))
        .ifPresent(it -> {
          contested.put(it.info.id(), row.info.id());
          checks.soon(it.info.id());
        });
    if (!handedOut) {
      news.onReached(row, out);
    }
    if (first) {
      row.address().ifPresent(at -> out.publish(new NodeEvent.PeerVerified(row.info.id(), at)));
    }
  }

  /** A dial or a check of the peer failed. */
  void onFailed(PeerRecord row, Failure failure, Instant now, Effects out) {
    PeerId peer = row.info.id();
    if (failure.kind() == Failure.Kind.PROXY) {
      // The proxy of this node failed. That says nothing about the peer.
      row.lastFailure = failure.toString();
      row.checkAt = nextCheck(now);
      retryAfter(row, Jitter.around(config.backoffMax(), random), now, out);
      return;
    }
    boolean silent = isSilence(failure);
    if (row.reachedAt.isPresent()) {
      // Silence is a sign of a partition only if the peer has answered before.
      partition.signs().onOutcome(peer, silent, now);
    }
    row.lastFailure = failure.toString();
    row.silent = silent;
    row.checkAt = nextCheck(now);
    table.touch(row);
    if (reachable.isUp(peer)) {
      // The peer is linked, so it is alive. Only its address does not answer.
      return;
    }
    // Half of the timeout, because jitter makes the next check early as often as late.
    boolean apart =
        row.failures == 0 || !now.isBefore(row.failedAt.plus(config.peerTimeout().dividedBy(2)));
    boolean isExcused = now.isBefore(row.excusedUntil);
    if (apart && !isExcused) {
      row.countFailure(now);
      out.publish(new NodeEvent.CheckFailed(peer, row.failures, failure));
    }
    Duration untilCheck =
        Jitter.doubled(config.peerTimeout(), row.failures, config.refreshInterval());
    row.checkAt = now.plus(Jitter.around(untilCheck, random));
    Duration untilDial = Jitter.doubled(config.backoffFirst(), row.failures, config.backoffMax());
    retryAfter(row, Jitter.around(untilDial, random), now, out);
    // The peer may have returned without an address during the check of its old one.
    Optional<PeerAddress> at = row.address().filter(said -> row.reachedAt.isEmpty());
    if (failure.kind() == Failure.Kind.IDENTITY && at.isPresent() && !isExcused) {
      // Another key answers at this address, so the claim about the peer was false.
      leave(row, "another key answers at " + at.get(), now, out);
    } else if (row.failures > config.failureThreshold()
        && !(silent && partition.areManySilent(reachable.up(), row.failingSince))) {
      leave(row, row.failures + " checks failed, the last: " + row.lastFailure, now, out);
    }
  }

  private static boolean isSilence(Failure failure) {
    return switch (failure.kind()) {
      case UNREACHABLE, TIMED_OUT -> true;
      case NOT_LISTENING, REFUSED, UNIMPLEMENTED, TLS, IDENTITY, EXCLUDED, PROXY, MALFORMED, BUSY ->
          false;
    };
  }

  /** Whether the failure is an answer. A peer that refuses a call has proved its key first. */
  private static boolean isAnswer(Failure failure) {
    return switch (failure.kind()) {
      case REFUSED, UNIMPLEMENTED, BUSY -> true;
      case UNREACHABLE, NOT_LISTENING, TIMED_OUT, TLS, IDENTITY, EXCLUDED, PROXY, MALFORMED ->
          false;
    };
  }

  private void leave(PeerRecord row, String reason, Instant now, Effects out) {
    PeerId peer = row.info.id();
    table.remove(row);
    boolean wasLost = reachable.forget(peer);
    contested.remove(peer);
    // Hearsay about a peer that may be behind a partition is dropped, so that later hearsay can
    // bring it back.
    row.lastSeen.ifPresent(at -> absences.onDeparted(row.info, false, at, now));
    boolean mayBeCutOff = row.silent && row.lastSeen.isEmpty() && !partition.suspicion().isEmpty();
    if (!mayBeCutOff) {
      departed.add(new Departed.Entry(row, wasLost, absences.hasLeft(peer), now), now, random);
    }
    out.publish(new NodeEvent.PeerRemoved(peer, reason));
    scheduleDeparted(now, out);
  }

  /** Delays the next dial of a peer for a link by at least this pause. */
  void retryAfter(PeerRecord row, Duration pause, Instant now, Effects out) {
    Instant at = now.plus(pause);
    if (at.isAfter(row.retryAt)) {
      row.retryAt = at;
      out.schedule(pause, new Timer.DialDue());
    }
  }

  Instant nextCheck(Instant now) {
    return now.plus(Jitter.around(config.refreshInterval(), random));
  }

  // Checks.

  /** Checks the address that a peer claims, unless too many peers make claims at once. */
  void verify(PeerId peer, Instant now, Effects out) {
    checks.verify(peer, now);
    startChecks(now, out);
  }

  /** Checks a peer as soon as there is a free slot. Nothing happens if too many peers wait. */
  void checkSoon(PeerId peer, Instant now, Effects out) {
    checks.soon(peer);
    startChecks(now, out);
  }

  /**
   * Brings the next check of a unary peer forward, because failures count only after its route has
   * ended.
   */
  public void onUnaryCheckFailed(PeerId peer, Failure failure, Instant now) {
    table
        .find(peer)
        .filter(_ -> !isAnswer(failure))
        .ifPresent(row -> row.checkAt = now.plus(Jitter.around(config.peerTimeout(), random)));
  }

  /** Checks a unary peer at the address of its route, which need not be the one that it claims. */
  public void checkRoute(PeerId peer, PeerAddress at, Instant now, Effects out) {
    checks.soon(peer, Optional.of(at));
    startChecks(now, out);
  }

  boolean isChecking(PeerId peer) {
    return checks.isInFlight(peer);
  }

  private void startChecks(Instant now, Effects out) {
    for (var waiting : checks.next()) {
      PeerId peer = waiting.getKey();
      waiting
          .getValue()
          .or(() -> table.find(peer).flatMap(PeerRecord::address))
          .or(() -> departed.find(peer).flatMap(entry -> entry.info.address()))
          .ifPresent(at -> checks.ping(peer, at, now, out));
    }
  }

  /** A peer answered a ping. */
  void onPong(PeerId peer, Instant now, Effects out) {
    Optional<Checks.Over> over = checks.over(peer, now);
    if (table.find(peer).isEmpty()) {
      departed.find(peer).ifPresent(entry -> onBack(entry, now, out));
    }
    if (over.isPresent()) {
      onAnswered(peer, over.get().at(), now, out);
      table
          .find(peer)
          .ifPresent(row -> {
            row.measured(over.get().took());
            if (row.askedIn == 0) {
              discovery.ask(row, out);
            }
          });
    }
    contested.remove(peer);
    startChecks(now, out);
  }

  /** A peer answered at this address. The answer counts only if the address is still current. */
  public void onAnswered(PeerId peer, PeerAddress at, Instant now, Effects out) {
    table
        .find(peer)
        .filter(row -> row.address().equals(Optional.of(at)))
        .ifPresent(row -> onReached(row, now, out));
  }

  /**
   * A departed peer is back. Its answer alone does not heal a partition, because both sides have
   * all the links that they want. So a peer that had a link gets one again. So does the first of
   * many returning peers, because this node may have restarted and forgotten its links.
   */
  private void onBack(Departed.Entry entry, Instant now, Effects out) {
    PeerId peer = entry.info.id();
    if (table.claimed(entry.info, entry.source, entry.firstSeen, nextCheck(now)).isEmpty()) {
      // The table is full. The peer is tried again later.
      departed.onFailed(peer, /* isAlone= */ false, now, random);
      return;
    }
    departed.forget(peer);
    boolean first = probeSilentPeers(now, out);
    if (entry.wasLost || first) {
      reachable.markLost(peer);
      out.schedule(Duration.ZERO, new Timer.DialDue());
    }
    discovery.expedite(now, out);
  }

  /** A ping failed. */
  void onPingFailed(PeerId peer, Failure failure, Instant now, Effects out) {
    if (isAnswer(failure)) {
      onPong(peer, now, out);
      return;
    }
    Optional<Checks.Over> over = checks.over(peer, now);
    departed.find(peer).ifPresent(entry -> entry.lastFailure = failure.toString());
    departed.onFailed(peer, table.size() == 0, now, random);
    Optional<PeerRecord> row = table.find(peer);
    Optional<Instant> sentAt = over.map(it -> now.minus(it.took()));
    if (row.isPresent() && sentAt.filter(at -> isOutdated(row.get(), at)).isPresent()) {
      row.get().checkAt = now;
    } else {
      row.ifPresent(it -> onFailed(it, failure, now, out));
    }
    PeerId newcomer = contested.remove(peer);
    if (newcomer != null) {
      row.ifPresent(table::demote);
      // The newcomer may have changed its address since its answer.
      table.find(newcomer).filter(it -> it.reachedAt.isPresent()).ifPresent(table::reached);
    }
    scheduleDeparted(now, out);
    startChecks(now, out);
  }

  /**
   * Whether a failed ping is out of date: since it was sent, the peer was reached or silent peers
   * returned.
   */
  private boolean isOutdated(PeerRecord row, Instant sentAt) {
    return row.isReachedSince(sentAt) || !sentAt.isAfter(silentTriedAt);
  }

  /** Checks the rows that are due. Each row is due once per refresh interval. */
  public void onRefreshDue(Instant now, Effects out) {
    out.schedule(tick(), new Timer.RefreshDue());
    List<PeerRecord> due = new ArrayList<>();
    for (PeerRecord row : table.rows()) {
      if (row.checkAt.isAfter(now) || !row.info.hasAddress()) {
        continue;
      }
      if (row.linkDialled && reachable.isUp(row.info.id())) {
        // The live link was dialled to the peer's address, which is as good as a check.
        if (row.reachedAt.isEmpty()) {
          table.touch(row);
        }
        row.confirmedByLink(now, nextCheck(now));
      } else if (!checks.isInFlight(row.info.id())) {
        due.add(row);
      }
    }
    due.sort((a, b) -> a.checkAt.compareTo(b.checkAt));
    for (PeerRecord row : due.subList(0, Math.min(due.size(), routineChecks()))) {
      row.askedIn = 0;
      checks.soon(row.info.id());
    }
    startChecks(now, out);
    if (!now.isBefore(lookAt)) {
      lookAt = now.plus(MAX_TICK);
      if (partition.look(reachable.up(), now, out)) {
        probeSilentPeers(now, out);
      }
    }
  }

  /**
   * Number of routine checks that may begin. Each costs a handshake, which a metered node saves.
   */
  private int routineChecks() {
    return reachable.count() >= config.maxLinks() ? 0 : Math.max(0, checks.free());
  }

  private Duration tick() {
    Duration each = config.refreshInterval().dividedBy(Math.max(1, table.size()));
    return Times.longer(MIN_TICK, Times.shorter(each, MAX_TICK));
  }

  /** Feeler: checks a random peer known only by hearsay. */
  void onFeelerDue(boolean tooFew, Instant now, Effects out) {
    if (now.isBefore(feelerAt)) {
      return;
    }
    Duration pause =
        tooFew ? Times.shorter(HURRIED_FEELER, config.feelerInterval()) : config.feelerInterval();
    scheduleFeeler(Jitter.around(pause, random), now, out);
    if (config.isOutboundOnly() && !tooFew) {
      return;
    }
    table
        .draw(
            1,
            row ->
                // A peer that answered but found no slot in TRIED needs no feeler.
                row.reachedAt.isEmpty()
                    && row.info.hasAddress()
                    && row.failures == 0
                    && !reachable.isUp(row.info.id()),
            random)
        .forEach(row -> checks.soon(row.info.id()));
    startChecks(now, out);
  }

  /** Makes the next feeler due at once. */
  void expediteFeeler(Instant now, Effects out) {
    scheduleFeeler(Duration.ZERO, now, out);
  }

  private void scheduleFeeler(Duration pause, Instant now, Effects out) {
    feelerAt = now.plus(pause);
    out.schedule(pause, new Timer.FeelerDue());
  }

  /**
   * Hearsay names a peer. If the peer has departed, its next try comes sooner.
   *
   * @return whether the peer has departed
   */
  boolean onHearsay(PeerInfo peer, Instant now, Effects out) {
    if (!departed.onHearsay(peer, now)) {
      return false;
    }
    scheduleDeparted(now, out);
    return true;
  }

  /** Tries each departed peer again once this time has passed since its last try. */
  public void retryDeparted(Duration interval, Instant now, Effects out) {
    departed.entries().forEach(entry -> entry.expedite(interval, now));
    scheduleDeparted(now, out);
  }

  /** Retries departed peers that are due. */
  public void onDepartedDue(Instant now, Effects out) {
    if (now.isBefore(departedAt)) {
      return;
    }
    departedAt = Instant.MAX;
    for (Departed.Entry entry : departed.due(routineChecks(), now)) {
      checks.soon(entry.info.id());
      // A failure sets the next time again. This one holds if the check has no result at all.
      entry.triedAt = now;
      entry.nextTry = now.plus(config.peerTimeout());
    }
    startChecks(now, out);
    scheduleDeparted(now, out);
  }

  private void scheduleDeparted(Instant now, Effects out) {
    Optional<Instant> next = departed.nextDue();
    if (next.isPresent()) {
      Instant soonest = now.plusSeconds(1);
      Instant at = next.get().isBefore(soonest) ? soonest : next.get();
      if (at.isBefore(departedAt)) {
        departedAt = at;
        out.schedule(Duration.between(now, at), new Timer.DepartedDue());
      }
    }
  }

  /**
   * Silent peers may be back: tries all of them, a few at a time.
   *
   * @return false if that happened a moment ago
   */
  boolean probeSilentPeers(Instant now, Effects out) {
    if (now.isBefore(silentTriedAt.plus(SILENT_TRIES_APART))) {
      return false;
    }
    silentTriedAt = now;
    for (PeerId peer : reachable.lost()) {
      table.find(peer).ifPresent(row -> row.retryAt = Instant.MIN);
    }
    out.schedule(Duration.ZERO, new Timer.DialDue());
    for (PeerRecord row : table.rows()) {
      boolean special = row.failures > 0 || row.bootstrap || row.anchor > 0;
      if (special && !reachable.isUp(row.info.id()) && row.checkAt.isAfter(now)) {
        row.checkAt = now;
      }
    }
    table
        .draw(
            SUSPICION_CHECKS,
            row -> row.tried && !reachable.isUp(row.info.id()) && row.info.hasAddress(),
            random)
        .forEach(row -> checks.soon(row.info.id()));
    if (!partition.suspicion().isEmpty()) {
      departed.allDue(now);
      scheduleDeparted(now, out);
    }
    return true;
  }

  /** Checks all rows, a few at a time. Returns the number of rows to check. */
  int refresh(Instant now, Effects out) {
    int count = 0;
    for (PeerRecord row : table.rows()) {
      boolean linked = row.linkDialled && reachable.isUp(row.info.id());
      row.askedIn = 0;
      if (!linked && row.info.hasAddress() && checks.soon(row.info.id())) {
        count++;
      }
    }
    startChecks(now, out);
    return count;
  }
}
