package dev.sorcha.peer.core.reconcile;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Coverage;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame.Recon;
import dev.sorcha.peer.core.boundary.Held;
import dev.sorcha.peer.core.boundary.NeighbourLogs;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Compares this node's transactions with those of each neighbour in turn, and reports the missing
 * ones.
 *
 * <p>Rounds become rare once every neighbour had the same transactions and nothing has arrived
 * since: then nothing can be missing that any of them had.
 *
 * <p>At most one round of this node is under way, and {@link ReconcileConfig#maxServed} of others.
 * A round compares what arrived since the last agreement, so its cost depends on the differences
 * and not on the total. A round becomes the base of the next one only when both ends confirm that
 * they hold everything they lacked.
 *
 * <p>A node that forgets old IDs says so when a link opens, and the other end names no transaction
 * that is older than the node's memory. Whatever a round leaves out is found in the peer's log.
 */
public final class Reconcile {

  /** Interval between checks for due and stuck rounds. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /** Longest delay of a push. A guess. */
  private static final Duration ON_ITS_WAY = Duration.ofSeconds(3);

  /** Rounds that a peer may begin per second. */
  private static final int MAX_ROUNDS_PER_TICK = 20;

  private final ReconcileConfig config;
  private final PeerId self;
  private final Held held;
  private final RandomGenerator random;
  private final LinkedHashMap<PeerId, Partner> partners = new LinkedHashMap<>();
  private final NextDue next = new NextDue();

  /** Partners that claim missing transactions; usually none. */
  private final LinkedHashSet<Partner> claimants = new LinkedHashSet<>();

  private final Rounds rounds;
  private final NeighbourLogs logs;
  private Instant nextRound = Instant.MIN;
  private boolean ticking;

  /** The end of this node's delivery log at the last check. */
  private long end;

  /**
   * @param isSendingBacklog whether the outbox is sending a backlog, which a round must not
   *     overtake
   */
  public Reconcile(
      ReconcileConfig config,
      PeerId self,
      Held held,
      NeighbourLogs logs,
      BooleanSupplier isSendingBacklog,
      RandomGenerator random) {
    this.config = config;
    this.self = self;
    this.held = held;
    this.random = random;
    this.logs = logs;
    // The fixed seeds of simulations and lifetime tests depend on the number of draws.
    var _ = random.nextLong();
    this.rounds = new Rounds(config, held, random, logs, isSendingBacklog, partners.values());
  }

  /**
   * Transactions that a peer claims and this node lacks.
   *
   * @param how how to handle them
   */
  public record Heard(List<Announcement> entries, How how) {
    static final Heard NOTHING = new Heard(List.of(), How.WANTED);

    public Heard {
      entries = List.copyOf(entries);
    }
  }

  /** How to handle missing transactions. */
  public enum How {
    /** Request them at once. */
    WANTED,
    /** They may be on their way; {@link #overdue} returns those that do not arrive. */
    AWAITED
  }

  /** A peer has exchanged hellos on a link. The end with the smaller ID begins the first round. */
  public void onPeerUp(PeerId peer, Instant now, Effects out) {
    if (partners.containsKey(peer)) {
      return;
    }
    Partner partner = new Partner(peer, next, claimants);
    // A time in the future comes from a wrong clock, and would make the peer withhold new ones.
    held.remembersSince()
        .or(this::memoryOfPeers)
        .filter(since -> !since.isAfter(now))
        .map(since -> new Recon.Memory(since, now, held.remembered(Recon.Memory.MAX_SAMPLES)))
        .ifPresent(memory -> out.send(peer, memory));
    partner.headStart = Duration.ofMillis(random.nextLong(config.quietInterval().toMillis() + 1));
    partners.put(peer, partner);
    if (self.compareTo(peer) < 0) {
      partner.dueAt(now);
    }
    notQuiet(now);
    if (!ticking) {
      ticking = true;
      nextRound = now.plus(jittered(config.interval()));
      out.schedule(TICK, new Timer.ReconcileDue());
    }
  }

  /**
   * The limit of a node that is too young to have forgotten anything, if at least half of its peers
   * have one. Without it the node would take old transactions and pass them on as new. It is never
   * later than this node's first transaction, so lying peers cannot hide what followed that.
   */
  private Optional<Instant> memoryOfPeers() {
    List<Instant> limits =
        partners.values().stream().flatMap(partner -> partner.remembersSince.stream()).toList();
    return limits.isEmpty() || 2 * limits.size() < partners.size()
        ? Optional.empty()
        : Stream.concat(limits.stream(), Stream.of(held.earliestArrival()))
            .min(Comparator.naturalOrder());
  }

  /** A peer's link is gone, and with it the state of reconciliation. */
  public void onPeerDown(PeerId peer) {
    Partner gone = partners.remove(peer);
    if (gone != null) {
      claimants.remove(gone);
      rounds.onGone(gone);
    }
  }

  /** Announcements with this peer were dropped: a later round finds them. */
  public void onOverflow(PeerId peer, Instant now) {
    Partner partner = partners.get(peer);
    if (partner != null && partner.due().isEmpty()) {
      partner.dueAt(now.plus(Rounds.SECOND_TRY));
    }
  }

  /** Handles a frame of reconciliation. */
  public Heard onFrame(PeerId from, Recon frame, Instant now, Effects out) {
    Partner partner = partners.get(from);
    if (partner == null) {
      return Heard.NOTHING;
    }
    return switch (frame) {
      case Recon.Open open -> {
        if (partner.asked++ >= MAX_ROUNDS_PER_TICK || logs.isBusyWith(from, now)) {
          out.send(from, new Recon.Refused(open.round(), Recon.Refusal.BUSY));
        } else {
          rounds.onOpen(partner, open, self.compareTo(from) < 0, now, out);
        }
        yield Heard.NOTHING;
      }
      case Recon.Symbols symbols -> {
        rounds.onSymbols(partner, symbols, now, out);
        yield Heard.NOTHING;
      }
      case Recon.More more -> {
        rounds.onMore(partner, more, out);
        yield Heard.NOTHING;
      }
      case Recon.Found found -> found(partner, rounds.onFound(partner, found, now, out), now);
      case Recon.Settled(var round) -> {
        partner.settledThere |=
            partner.candidate.filter(agreed -> agreed.round() == round).isPresent();
        yield Heard.NOTHING;
      }
      case Recon.Agree(var round) -> {
        rounds.agree(partner, round, now, out);
        yield Heard.NOTHING;
      }
      case Recon.Refused(var round, var why) -> {
        rounds.onRefused(partner, round, why, now, out);
        yield Heard.NOTHING;
      }
      case Recon.Memory memory -> {
        partner.onMemory(memory, held, now);
        yield Heard.NOTHING;
      }
    };
  }

  /**
   * After an agreement, transactions arrive by push or announcement, and so will most of these.
   * Requesting them at once would fetch them twice. That would slow down a network that is late
   * already, and keep it from recovering (design/adr/0016).
   */
  private static Heard found(Partner partner, List<Announcement> lacking, Instant now) {
    if (lacking.isEmpty() || partner.base.round() == Agreement.NO_ROUND) {
      return new Heard(lacking, How.WANTED);
    }
    partner.awaits(lacking, now);
    return new Heard(lacking, How.AWAITED);
  }

  /** Used and maximum entries for rounds that peers begin. */
  public Usage usage() {
    return new Usage(Usage.Resource.RECONCILIATION_ROUNDS, rounds.served(), config.maxServed());
  }

  /**
   * Takes the {@link How#AWAITED} transactions that have not arrived, by the peer that claims them.
   */
  public Map<PeerId, List<Announcement>> overdue(Instant now) {
    Map<PeerId, List<Announcement>> overdue = new LinkedHashMap<>();
    for (Partner partner : partners.values()) {
      List<Announcement> entries = partner.overdue(held, ON_ITS_WAY, now);
      if (!entries.isEmpty()) {
        overdue.put(partner.id, entries);
      }
    }
    return overdue;
  }

  /** A peer's log was read to its end. */
  public void onLogRead(PeerId peer, Instant now, Effects out) {
    Optional.ofNullable(partners.get(peer))
        .ifPresent(partner -> rounds.onLogRead(partner, now, out));
  }

  /** What a round has shown about a transaction, given that the peer has all that it was named. */
  public Coverage coverage(PeerId peer, long round, TxId id) {
    Partner partner = partners.get(peer);
    Snapshot.Compared compared = partner == null ? null : partner.compared.orElse(null);
    return compared == null || compared.round() != round
        ? Coverage.UNKNOWN
        : compared.of(held.positionOf(id));
  }

  /** A transaction is on this node's disk. */
  public void onKnown(TxId id, Instant now, Effects out) {
    if (claimants.isEmpty()) {
      return;
    }
    for (Partner partner : List.copyOf(claimants)) {
      if (partner.onKnown(id)) {
        rounds.settle(partner, now, out);
      }
      if (!partner.claims()) {
        claimants.remove(partner);
      }
    }
  }

  /**
   * A peer did not serve a requested transaction.
   *
   * @param silent whether the peer gave no answer at all, rather than a refusal
   * @return whether the peer keeps making false claims
   */
  public boolean onNotServed(PeerId from, TxId id, boolean silent, Instant now, Effects out) {
    Partner partner = partners.get(from);
    if (partner == null) {
      return false;
    }
    partner.onNotServed(id, silent, now);
    rounds.settle(partner, now, out);
    return partner.takeOffence();
  }

  /** Ends a batch: a round may begin. */
  public void onBatchEnded(Instant now, Effects out) {
    if (end != held.end()) {
      end = held.end();
      notQuiet(now);
    }
    if (rounds.isUnderWay()) {
      return;
    }
    Optional<Partner> due = eldestDue(now);
    if (due.isEmpty() && !nextRound.isAfter(now)) {
      boolean quiet = partners.values().stream().allMatch(partner -> partner.isAlike(end));
      nextRound = now.plus(jittered(quiet ? config.quietInterval() : config.interval()));
      due =
          partners.values().stream()
              .filter(partner -> partner.due().isEmpty() && !logs.isBusyWith(partner.id, now))
              .min(Comparator.comparing(partner -> partner.lastRound.minus(partner.headStart)));
      due.ifPresent(partner -> partner.headStart = Duration.ZERO);
    }
    due.ifPresent(partner -> rounds.begin(partner, now, out));
  }

  /** Returns to the normal interval between rounds. */
  private void notQuiet(Instant now) {
    Instant soon = now.plus(config.interval());
    nextRound = nextRound.isAfter(soon) ? soon : nextRound;
  }

  /** The partner that has been due longest. A plain loop, since it runs after every batch. */
  private Optional<Partner> eldestDue(Instant now) {
    if (!next.isReached(now)) {
      return Optional.empty();
    }
    next.begin();
    Optional<Partner> eldest = Optional.empty();
    Instant best = now;
    for (Partner partner : partners.values()) {
      if (partner.due().isEmpty()) {
        continue;
      }
      Instant at = partner.due().get();
      next.notLater(at);
      if ((at.isBefore(best) || (eldest.isEmpty() && at.equals(best)))
          && !logs.isBusyWith(partner.id, now)) {
        eldest = Optional.of(partner);
        best = at;
      }
    }
    return eldest;
  }

  /**
   * Runs once a second.
   *
   * @return peers that keep making false claims
   */
  public List<PeerId> onTick(Instant now, Effects out) {
    List<PeerId> offenders = new ArrayList<>();
    ticking = !partners.isEmpty();
    if (ticking) {
      out.schedule(TICK, new Timer.ReconcileDue());
    }
    rounds.expire(now, out);
    for (Partner partner : partners.values()) {
      partner.asked = 0;
      rounds.expire(partner, now);
      // Transactions that arrived in another way count, too.
      partner.told.removeIf(held::holds);
      rounds.settle(partner, now, out);
      partner.onTick(held, now);

      if (partner.takeOffence()) {
        offenders.add(partner.id);
      }
    }
    return offenders;
  }

  private Duration jittered(Duration pause) {
    long quarter = pause.toMillis() / 4;
    return pause.plusMillis(random.nextLong(-quarter, quarter + 1));
  }
}
