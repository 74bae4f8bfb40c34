package dev.sorcha.peer.core.reconcile;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.Recon;
import dev.sorcha.peer.core.boundary.Held;
import dev.sorcha.peer.core.boundary.NeighbourLogs;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeEvent.RoundResult;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.reconcile.sketch.ShortIds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The rounds of a node, begun by either end, from the first coded symbol to the agreement. */
final class Rounds {

  /** Pause before a refused round is repeated, and before a round after an overflow. A guess. */
  static final Duration SECOND_TRY = Duration.ofSeconds(2);

  /** Symbols in the first answer: enough for 18 differences, more than most neighbours have. */
  private static final int FIRST_SYMBOLS = 32;

  /** Symbols per difference when there are many; see {@code SymbolIndexes}. */
  private static final double SYMBOLS_TO_ONE = 1.4;

  /**
   * Newest transactions that are compared again after an agreement without a full round: some were
   * on their way at that moment.
   */
  private static final int OVERLAP = 512;

  private final ReconcileConfig config;
  private final Held held;
  private final RandomGenerator random;
  private final NeighbourLogs logs;
  private final BooleanSupplier isSendingBacklog;

  /** All peers with a link. */
  private final Collection<Partner> partners;

  /**
   * Source of the round keys. A peer that has seen keys learns nothing about the next one; the
   * generator's own numbers could reveal it.
   */
  private final ShortIds secret;

  private long keys;
  private Optional<Round> active = Optional.empty();

  Rounds(
      ReconcileConfig config,
      Held held,
      RandomGenerator random,
      NeighbourLogs logs,
      BooleanSupplier isSendingBacklog,
      Collection<Partner> partners) {
    this.config = config;
    this.held = held;
    this.random = random;
    this.logs = logs;
    this.isSendingBacklog = isSendingBacklog;
    this.partners = partners;
    this.secret = new ShortIds(random.nextLong(), random.nextLong());
  }

  boolean isUnderWay() {
    return active.isPresent();
  }

  void begin(Partner partner, Instant now, Effects out) {
    partner.notDue();
    partner.lastRound = now;
    if (partner.settledHere && partner.settledThere) {
      partner.promote();
    }
    // Transactions that were not fetched differ again, and nothing is settled until they are here.
    partner.candidate = Optional.empty();
    partner.told.clear();
    long key0 = newKey();
    long key1 = newKey();
    Snapshot set = snapshot(partner, new ShortIds(key0, key1));
    Round round = new Round(partner, newNumber(), set, now);
    active = Optional.of(round);
    Symbol first = set.sketch().first();
    out.send(
        partner.id,
        new Recon.Open(round.number, partner.base.round(), key0, key1, set.size(), first));
  }

  private Snapshot snapshot(Partner partner, ShortIds shortIds) {
    return Snapshot.take(held, partner.base, config.window(), shortIds);
  }

  /** Too much differs for coded symbols, so the peer's log is read instead. */
  private void readLog(Partner partner, Instant now) {
    partner.notDue();
    partner.reset();
    partner.told.clear();
    partner.agreesAfterRead = true;
    logs.plan(partner.id, now);
  }

  private long newKey() {
    return secret.of(new TxId(keys++, 0, 0, 0));
  }

  private long newNumber() {
    return random.nextLong() | 1;
  }

  /**
   * A peer begins a round.
   *
   * @param first whether our round wins when both ends begin one at once
   */
  void onOpen(Partner partner, Recon.Open open, boolean first, Instant now, Effects out) {
    if (active.filter(round -> round.partner == partner).isPresent()) {
      if (first) {
        return;
      }
      active = Optional.empty();
      partner.dueAt(now.plus(SECOND_TRY));
    }
    if (!isBasedOn(partner, open.base())) {
      out.send(partner.id, new Recon.Refused(open.round(), Recon.Refusal.BASE));
      return;
    }
    partner.lastRound = now;
    ShortIds shortIds = new ShortIds(open.key0(), open.key1());
    Snapshot set = snapshot(partner, shortIds);
    int apart = Math.abs(set.size() - open.size());
    if (apart > decodable()) {
      out.send(partner.id, new Recon.Refused(open.round(), Recon.Refusal.FAR));
      readLog(partner, now);
      return;
    }
    if (set.sketch().first().equals(open.first())) {
      out.send(partner.id, new Recon.Symbols(open.round(), 0, List.of()));
      compared(partner, open.round(), set, new LinkedHashSet<>(), now, out);
      return;
    }
    if (served() >= config.maxServed()) {
      out.send(partner.id, new Recon.Refused(open.round(), Recon.Refusal.BUSY));
      return;
    }
    partner.serving =
        Optional.of(new Partner.Serving(open.round(), set, new LinkedHashSet<>(), now));
    int symbols = Math.clamp(Math.round(apart * SYMBOLS_TO_ONE), FIRST_SYMBOLS, maxAtOnce());
    sendSymbols(partner, 0, symbols, out);
  }

  /**
   * Rounds served at the moment. Only counted when sets differ: with 1,000 links, counting each
   * time was a tenth of the work.
   */
  int served() {
    int count = 0;
    for (Partner partner : partners) {
      count += partner.serving.isPresent() ? 1 : 0;
    }
    return count;
  }

  private boolean isBasedOn(Partner partner, long base) {
    if (base == Agreement.NO_ROUND) {
      partner.reset();
      return true;
    }
    if (partner.candidate.filter(agreed -> agreed.round() == base).isPresent()) {
      return partner.promote();
    }
    return partner.base.round() == base;
  }

  /** Differences that one round can decode. */
  private int decodable() {
    return (int) (config.maxSymbols() / SYMBOLS_TO_ONE);
  }

  private int maxAtOnce() {
    return Math.min(Recon.MAX_SYMBOLS, config.maxSymbols());
  }

  /** Symbols arrived for our round; none if both sets are equal. */
  void onSymbols(Partner partner, Recon.Symbols symbols, Instant now, Effects out) {
    Optional<Round> mine = active.filter(round -> round.partner == partner);
    if (mine.isEmpty()
        || mine.get().number != symbols.round()
        || symbols.from() != mine.get().difference.symbols()) {
      return;
    }
    Round round = mine.get();
    round.progress = now;
    int have = symbols.from() + symbols.symbols().size();
    if (symbols.symbols().isEmpty()) {
      finish(round, symbols.from() == 0 ? RoundResult.ALIKE : RoundResult.EXPIRED, now, out);
    } else if (have <= config.maxSymbols()) {
      round.difference.take(symbols.symbols());
      if (round.difference.isDecoded()) {
        onDecoded(round, now, out);
      } else if (have < config.maxSymbols()) {
        int more = Math.min(Math.min(have, maxAtOnce()), config.maxSymbols() - have);
        out.send(partner.id, new Recon.More(round.number, have, more));
      } else {
        onUndecoded(round, now, out);
      }
    }
  }

  void onMore(Partner partner, Recon.More more, Effects out) {
    boolean asked =
        partner.serving.filter(serving -> serving.round() == more.round()).isPresent()
            && more.from() > 0
            && more.from() + more.count() <= config.maxSymbols();
    if (asked) {
      sendSymbols(partner, more.from(), Math.min(more.count(), maxAtOnce()), out);
    }
  }

  private static void sendSymbols(Partner partner, int from, int count, Effects out) {
    partner.serving.ifPresent(serving ->
        out.send(
            partner.id,
            new Recon.Symbols(
                serving.round(), from, serving.set().sketch().symbols(from, from + count))));
  }

  private void onDecoded(Round round, Instant now, Effects out) {
    long[] found = round.difference.found();
    long[] ours = round.set.known(found);
    List<Long> wanted = new ArrayList<>();
    for (long name : found) {
      if (Arrays.binarySearch(ours, name) < 0) {
        wanted.add(name);
      }
    }
    List<Announcement> entries = offered(round.partner, round.set, ours, out);
    round.told = entries.size();
    round.wanted = wanted.size();
    sendFound(round.partner, round.number, entries, wanted, out);
    if (wanted.isEmpty()) {
      finish(round, RoundResult.DECODED, now, out);
    }
  }

  private List<Announcement> offered(Partner partner, Snapshot set, long[] names, Effects out) {
    // The set has only the newest part of a long backlog. The log and the outbox keep the order.
    if (names.length > 0 && isSendingBacklog.getAsBoolean()) {
      set.withhold();
      logs.onUncomparedRecords(partner.id, out);
      return List.of();
    }
    return config.announces() ? set.named(names, partner.offeredFrom(held)) : List.of();
  }

  private static void sendFound(
      Partner partner, long round, List<Announcement> entries, List<Long> wanted, Effects out) {
    int from = 0;
    do {
      int to = Math.min(from + Frame.MAX_ANNOUNCED, entries.size());
      boolean last = to == entries.size();
      List<Long> now = from == 0 ? wanted : List.of();
      out.send(partner.id, new Recon.Found(round, entries.subList(from, to), now, true, last));
      from = to;
    } while (from < entries.size());
  }

  private void onUndecoded(Round round, Instant now, Effects out) {
    Partner partner = round.partner;
    out.send(partner.id, new Recon.Found(round.number, List.of(), List.of(), false, true));
    finish(round, RoundResult.FAR, now, out);
    readLog(partner, now);
  }

  /**
   * A peer reports differences, in its round or in ours.
   *
   * @return the transactions that this node lacks
   */
  List<Announcement> onFound(Partner partner, Recon.Found found, Instant now, Effects out) {
    Optional<Round> mine =
        active.filter(
            round -> round.partner == partner && round.number == found.round() && round.wanted > 0);
    if (mine.isPresent()) {
      Round round = mine.get();
      round.progress = now;
      List<Announcement> lacking = claimed(partner, found, round.claimed, round.wanted, now);
      if (found.last()) {
        finish(round, RoundResult.DECODED, now, out);
      }
      return lacking;
    }
    Optional<Partner.Serving> theirs =
        partner.serving.filter(serving -> serving.round() == found.round());
    if (theirs.isEmpty()) {
      return List.of();
    }
    Partner.Serving serving = theirs.get();
    if (!found.decoded()) {
      partner.serving = Optional.empty();
      readLog(partner, now);
      return List.of();
    }
    List<Announcement> lacking =
        claimed(partner, found, serving.claimed(), config.maxSymbols(), now);
    if (!found.wanted().isEmpty()) {
      long[] wanted = found.wanted().stream().mapToLong(Long::longValue).sorted().toArray();
      sendFound(
          partner, found.round(), offered(partner, serving.set(), wanted, out), List.of(), out);
    }
    if (found.last()) {
      partner.serving = Optional.empty();
      compared(partner, found.round(), serving.set(), serving.claimed(), now, out);
    }
    return lacking;
  }

  private List<Announcement> claimed(
      Partner partner, Recon.Found found, SequencedSet<TxId> claimed, int max, Instant now) {
    List<Announcement> lacking = new ArrayList<>();
    for (Announcement entry : found.entries()) {
      if (claimed.size() < max && claimed.add(entry.id()) && !held.holds(entry.id())) {
        lacking.add(entry);
      }
    }
    if (logs.leavesClaimsToRead(partner.id, now)) {
      return List.of();
    }
    partner.claims(lacking.stream().map(Announcement::id).toList());
    return Collections.unmodifiableList(lacking);
  }

  private void finish(Round round, RoundResult result, Instant now, Effects out) {
    active = Optional.empty();
    Partner partner = round.partner;
    partner.lastRound = now;
    out.publish(
        new NodeEvent.Reconciled(
            partner.id, result, round.difference.symbols(), round.claimed.size(), round.told));
    if (result == RoundResult.ALIKE || result == RoundResult.DECODED) {

      compared(partner, round.number, round.set, round.claimed, now, out);
    }
  }

  /** A round is over, and each end knows what it lacks. */
  private void compared(
      Partner partner,
      long number,
      Snapshot set,
      SequencedSet<TxId> claimed,
      Instant now,
      Effects out) {
    partner.compared = Optional.of(set.compared(number, partner.offeredFrom(held)));
    if (set.size() == 0 && claimed.isEmpty() && partner.base.round() != Agreement.NO_ROUND) {
      if (set.cut() > partner.base.cut()) {
        // What the peer named in the last round was stored after the end of the peer's last read.
        logs.onUncomparedRecords(partner.id, out);
      }
      // Nothing new has arrived at either end, so the agreement still holds.
      partner.confirm(set.cut());
      return;
    }
    if (partner.unreported.isPresent()) {
      // The last round never settled, which must not hold the cursor back.
      logs.onRoundEnded(partner.id, Agreement.NO_ROUND, now);
    }
    partner.propose(new Agreement(number, set.cut(), claimed));
    partner.unreported = partner.candidate;
    settle(partner, now, out);
  }

  /** Confirms to the other end that everything it named is here. */
  void settle(Partner partner, Instant now, Effects out) {
    if (!partner.told.isEmpty()) {
      return;
    }
    if (partner.unreported.isPresent()) {
      Agreement round = partner.unreported.get();
      partner.unreported = Optional.empty();
      // A claim that the peer refused to serve settles too.
      boolean holdsAll = round.theirs().stream().allMatch(held::holds);
      logs.onRoundEnded(partner.id, holdsAll ? round.round() : Agreement.NO_ROUND, now);
    }
    if (partner.candidate.isPresent() && !partner.settledHere) {
      partner.settledHere = true;
      out.send(partner.id, new Recon.Settled(partner.candidate.get().round()));
    }
  }

  /** A peer's log was read in place of a round. */
  void onLogRead(Partner partner, Instant now, Effects out) {
    if (partner.agreesAfterRead) {
      partner.agreesAfterRead = false;
      propose(partner, now, out);
    }
  }

  private void propose(Partner partner, Instant now, Effects out) {
    partner.proposed = newNumber();
    out.send(partner.id, new Recon.Agree(partner.proposed));
    agree(partner, partner.proposed, now, out);
  }

  /**
   * Agrees without a round, as the base of the next one. The newest transactions are compared
   * again, because some may have been on their way.
   */
  void agree(Partner partner, long number, Instant now, Effects out) {
    // If the proposals of both ends cross, the higher number wins.
    if (partner.hasOpenProposal() && number < partner.proposed) {
      return;
    }
    long cut = Math.max(held.first(), held.end() - OVERLAP);
    partner.propose(new Agreement(number, cut, new LinkedHashSet<>()));
    settle(partner, now, out);
  }

  void onRefused(Partner partner, long number, Recon.Refusal why, Instant now, Effects out) {
    Optional<Round> mine =
        active.filter(round -> round.partner == partner && round.number == number);
    if (mine.isEmpty()) {
      return;
    }
    RoundResult result = why == Recon.Refusal.FAR ? RoundResult.FAR : RoundResult.REFUSED;
    finish(mine.get(), result, now, out);
    switch (why) {
      case BUSY -> partner.dueAt(now.plus(SECOND_TRY));
      case BASE -> {
        partner.reset();
        partner.dueAt(now);
      }
      case FAR -> readLog(partner, now);
    }
  }

  /** The peer is gone, and its round with it. */
  void onGone(Partner partner) {
    active = active.filter(round -> round.partner != partner);
  }

  /** Ends our own round if it is stuck. */
  void expire(Instant now, Effects out) {
    Optional<Round> stuck =
        active.filter(round -> round.progress.plus(config.patience()).isBefore(now));
    stuck.ifPresent(round -> finish(round, RoundResult.EXPIRED, now, out));
  }

  /** Ends a peer's round if it is stuck. */
  void expire(Partner partner, Instant now) {
    partner.serving =
        partner.serving.filter(serving -> !serving.since().plus(config.patience()).isBefore(now));
  }
}
