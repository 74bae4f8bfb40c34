package dev.sorcha.peer.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Coverage;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.Recon;
import dev.sorcha.peer.core.boundary.Held;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NeighbourLogs;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.seeds.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ReconcileTest {

  private static final PeerId A = new PeerId("a".repeat(64));
  private static final PeerId B = new PeerId("b".repeat(64));

  private final End a = new End(A, B);
  private final End b = new End(B, A);
  private Instant now = Instant.EPOCH;

  @Test
  void equalEndsNeedTwoFrames() {
    both(500);
    meet();

    assertThat(a.sent + b.sent).isEqualTo(4);
    assertThat(a.kinds).containsExactly("Open", "Settled");
    assertThat(b.kinds).containsExactly("Symbols", "Settled");
  }

  @Test
  @Tag("system")
  @Tag("random")
  void eachEndGetsItsMissingTransactions() {
    for (int seed : Seeds.range(1, 11)) {
      SplittableRandom random = new SplittableRandom(seed);
      both(random.nextInt(2_000));
      a.hold(ids("a" + seed, random.nextInt(40)));
      b.hold(ids("b" + seed, random.nextInt(400)));
      meet();
      passes(Duration.ofSeconds(30));

      assertThat(b.holding).as("seed %d", seed).allMatch(a.holding::contains);
      assertThat(a.holding).as("seed %d", seed).allMatch(b.holding::contains);
    }
  }

  @Test
  void doesNotCompareSettledTransactionsAgain() {
    both(5_000);
    meet();
    a.sizes.clear();
    both(3);
    passes(Duration.ofSeconds(60));

    assertThat(a.sizes).isNotEmpty().allMatch(size -> size <= 3);
  }

  @Test
  void equalEndsCompareRarelyUntilNextArrival() {
    both(500);
    meet();
    passes(Duration.ofSeconds(60));
    a.kinds.clear();
    b.kinds.clear();
    passes(Duration.ofMinutes(10));
    assertThat(a.opens() + b.opens()).isBetween(10L, 30L);
    // One request and one answer: the earlier agreement still holds.
    assertThat(a.kinds).containsOnly("Open", "Symbols");
    assertThat(b.kinds).containsOnly("Open", "Symbols");

    a.hold(ids("late", 1));
    passes(Duration.ofSeconds(15));
    assertThat(a.holding).allMatch(b.holding::contains);
  }

  @Test
  void repeatsLostFirstRoundOfNewLinkSoon() {
    both(500);
    meet();
    passes(Duration.ofMinutes(5));
    a.machine.onPeerDown(B);
    b.machine.onPeerDown(A);
    a.machine.onPeerUp(B, now, a.out());
    b.machine.onPeerUp(A, now, b.out());
    a.ends();
    b.incoming.clear();
    a.kinds.clear();
    b.kinds.clear();
    passes(Duration.ofSeconds(25));
    assertThat(a.opens() + b.opens()).isPositive();
  }

  /**
   * Without an agreement the interval stays short: the peer claims transactions that it does not
   * serve.
   */
  @Test
  void differingEndsCompareAtNormalInterval() {
    a.fetches = false;
    b.hold(ids("b", 5));
    meet();
    passes(Duration.ofMinutes(10));
    assertThat(a.opens() + b.opens()).isGreaterThan(90);
  }

  /** Without the bytes there is no agreement: the next round names the transaction again. */
  @Test
  void findsUnfetchedTransactionsAgain() {
    a.fetches = false;
    b.hold(ids("b", 5));
    meet();
    assertThat(a.lacked).isEqualTo(5);
    passes(Duration.ofSeconds(60));
    assertThat(a.lacked).isGreaterThan(10);
  }

  @Test
  void requestsOverdueTransactions() {
    both(5);
    meet();
    passes(Duration.ofSeconds(15));
    b.hold(ids("lost", 3));
    while (a.awaited == 0) {
      passes(Duration.ofSeconds(1));
    }
    assertThat(a.holding).hasSize(5);
    passes(Duration.ofSeconds(3));
    assertThat(a.holding).hasSize(8);
  }

  @Test
  void doesNotRequestTransactionsThatArrive() {
    both(5);
    meet();
    passes(Duration.ofSeconds(15));
    List<TxId> late = ids("late", 3);
    b.hold(late);
    while (a.awaited == 0) {
      passes(Duration.ofSeconds(1));
    }
    a.hold(late);
    passes(Duration.ofSeconds(10));
    assertThat(a.overdue).isZero();
  }

  @Test
  void bothEndsReadTheLogsWhenARoundIsNotDecoded() {
    both(100);
    a.hold(ids("a", 3_000));
    b.hold(ids("b", 3_000));

    meet();

    assertThat(List.of(a.reads, b.reads)).containsOnly(1);
    assertThat(a.holding).hasSize(6_100);
    assertThat(b.holding).allMatch(a.holding::contains);
  }

  @Test
  void roundsAfterAReadCompareOnlyTheNewestTransactions() {
    b.hold(ids("b", 15_000));
    a.hold(ids("a", 10));
    meet();
    a.sizes.clear();

    passes(Duration.ofSeconds(60));

    assertThat(List.of(a.reads, b.reads)).containsOnly(1);
    assertThat(a.sizes).isNotEmpty().allMatch(size -> size < 1_024);
  }

  @Test
  void noRoundBeginsWhileThePeersLogIsRead() {
    b.hold(ids("b", 5));
    a.fetches = false;
    a.isReading = true;

    meet();
    passes(Duration.ofSeconds(30));

    assertThat(a.kinds).containsOnly("Refused");
  }

  @Test
  void roundCoversOnlyWhatItCompared() {
    List<TxId> beforeTheWindow = ids("old", 1);
    a.hold(beforeTheWindow);
    b.hold(beforeTheWindow);
    both(ReconcileConfig.DEFAULT.window());
    meet();
    b.hold(ids("later", 1));
    long round = a.endedRounds.getLast();

    assertThat(b.machine.coverage(A, round, b.order.get(0))).isEqualTo(Coverage.UNKNOWN);
    assertThat(b.machine.coverage(A, round, b.order.get(1))).isEqualTo(Coverage.HELD);
    assertThat(b.machine.coverage(A, round, b.order.getLast())).isEqualTo(Coverage.LATER);
    assertThat(b.machine.coverage(A, round + 2, b.order.get(1))).isEqualTo(Coverage.UNKNOWN);
  }

  @Test
  void roundWithARefusedClaimCoversNothing() {
    b.hold(ids("pruned", 1));
    a.fetches = false;
    meet();

    var _ = a.machine.onNotServed(B, b.order.getFirst(), false, now, a.out());

    assertThat(a.endedRounds).containsExactly(0L);
  }

  @Test
  void ignoresFramesOutsideOfRounds() {
    both(10);
    meet();
    a.sent = 0;
    Symbol symbol = new Symbol(1, 1);
    Announcement some = new Announcement(TxId.hash(new byte[] {1}), 1);
    for (Recon stray :
        List.of(
            new Recon.Symbols(9, 0, List.of(symbol)),
            new Recon.More(9, 0, 5),
            new Recon.Found(9, List.of(some), List.of(1L), true, true),
            new Recon.Settled(9),
            new Recon.Refused(9, Recon.Refusal.FAR))) {
      assertThat(a.hears(stray)).isEmpty();
    }
    assertThat(a.sent).isZero();
  }

  @Test
  void limitsAnswersPerSecond() {
    both(10);
    meet();
    a.kinds.clear();
    for (int i = 1; i <= 1_000; i++) {
      a.hears(new Recon.Open(i, 0, i, i, 5, new Symbol(i, i)));
    }
    assertThat(a.kinds.stream().filter("Refused"::equals).count()).isGreaterThan(900);
  }

  @Test
  void seventeenthRoundOfPeersIsRefused() {
    a.hold(ids("a", 20));
    for (int i = 1; i <= 17; i++) {
      PeerId peer = new PeerId("%064x".formatted(i));
      a.machine.onPeerUp(peer, now, a.out());
      a.machine.onFrame(peer, new Recon.Open(i, 0, i, i, 5, new Symbol(i, i)), now, a.out());
    }
    a.deliver();

    assertThat(a.kinds.stream().filter("Symbols"::equals).count()).isEqualTo(16);
    assertThat(a.kinds.stream().filter("Refused"::equals).count()).isEqualTo(1);
    assertThat(a.machine.usage().used()).isEqualTo(a.machine.usage().limit());
  }

  /** The peer makes claims and stays silent; the control peer serves half of its claims. */
  @Test
  void unservedClaimsAreProtocolViolation() {
    silentToAllClaims();

    assertThat(offendersIn(Duration.ofSeconds(119))).isEmpty();
    assertThat(offendersIn(Duration.ofSeconds(2))).containsExactly(B);
  }

  /** A pause of the garbage collector or a slow disk delays a whole window at once. */
  @Test
  void lateServiceIsNoFalseClaim() {
    silentToAllClaims();
    offendersIn(Duration.ofSeconds(20));
    a.fetches = true;
    exchange();

    assertThat(b.holding).allMatch(a.holding::contains);
    assertThat(offendersIn(Duration.ofSeconds(60))).isEmpty();
  }

  private void silentToAllClaims() {
    b.hold(ids("b", 100));
    a.fetches = false;
    meet();
    for (TxId claimed : b.holding) {
      assertThat(a.machine.onNotServed(B, claimed, true, now, a.out())).isFalse();
    }
  }

  private List<PeerId> offendersIn(Duration time) {
    List<PeerId> offenders = new ArrayList<>();
    for (int second = 0; second < time.toSeconds(); second++) {
      now = now.plusSeconds(1);
      offenders.addAll(a.machine.onTick(now, a.out()));
    }
    return offenders;
  }

  private void both(int number) {
    List<TxId> ids = ids("both" + a.holding.size(), number);
    a.hold(ids);
    b.hold(ids);
  }

  private static List<TxId> ids(String name, int number) {
    List<TxId> ids = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      ids.add(TxId.hash((name + " " + i).getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }
    return ids;
  }

  private void meet() {
    a.machine.onPeerDown(B);
    b.machine.onPeerDown(A);
    a.machine.onPeerUp(B, now, a.out());
    b.machine.onPeerUp(A, now, b.out());
    exchange();
  }

  private void exchange() {
    do {
      a.ends();
      b.ends();
      while (!a.incoming.isEmpty() || !b.incoming.isEmpty()) {
        a.takes();
        b.takes();
      }
      a.fetch();
      b.fetch();
      a.ends();
      b.ends();
    } while (!a.incoming.isEmpty() || !b.incoming.isEmpty());
  }

  private void passes(Duration time) {
    for (int second = 0; second < time.toSeconds(); second++) {
      now = now.plusSeconds(1);
      a.ticks();
      b.ticks();
      exchange();
    }
  }

  /** One node: the transactions that it holds, and those on their way to it. */
  private final class End implements Held, Router, NeighbourLogs {
    final PeerId other;
    final Reconcile machine;
    final ArrayDeque<Recon> incoming = new ArrayDeque<>();
    final List<TxId> order = new ArrayList<>();
    final LinkedHashSet<TxId> holding = new LinkedHashSet<>();
    final LinkedHashSet<TxId> wanted = new LinkedHashSet<>();
    final List<String> kinds = new ArrayList<>();
    final List<Integer> sizes = new ArrayList<>();
    final List<Effects> steps = new ArrayList<>();
    final List<Long> endedRounds = new ArrayList<>();
    boolean isReading;
    int reads;
    boolean fetches = true;
    int sent;
    int lacked;
    int awaited;
    int overdue;

    End(PeerId self, PeerId other) {
      this.other = other;
      machine =
          new Reconcile(
              ReconcileConfig.DEFAULT,
              self,
              this,
              this,
              () -> false,
              new SplittableRandom(self.hex().charAt(0)));
    }

    Effects out() {
      Effects step = new Effects(this);
      steps.add(step);
      return step;
    }

    /** Number of rounds begun by this node. */
    long opens() {
      return kinds.stream().filter("Open"::equals).count();
    }

    void hold(List<TxId> ids) {
      ids.stream().filter(holding::add).forEach(order::add);
    }

    void ends() {
      machine.onBatchEnded(now, out());
      deliver();
    }

    void takes() {
      while (!incoming.isEmpty()) {
        hears(incoming.remove());
      }
    }

    List<Announcement> hears(Recon frame) {
      Reconcile.Heard heard = machine.onFrame(other, frame, now, out());
      lacked += heard.entries().size();
      if (heard.how() == Reconcile.How.AWAITED) {
        awaited += heard.entries().size();
      } else {
        heard.entries().forEach(entry -> wanted.add(entry.id()));
      }
      deliver();
      return heard.entries();
    }

    void ticks() {
      machine.onTick(now, out());
      for (List<Announcement> overdue : machine.overdue(now).values()) {
        this.overdue += overdue.size();
        overdue.forEach(entry -> wanted.add(entry.id()));
      }
      deliver();
    }

    @Override
    public boolean isBusyWith(PeerId peer, Instant at) {
      return isReading;
    }

    @Override
    public boolean leavesClaimsToRead(PeerId peer, Instant now) {
      return false;
    }

    @Override
    public void plan(PeerId peer, Instant at) {
      isReading = true;
      reads++;
    }

    @Override
    public void onRoundEnded(PeerId peer, long round, Instant at) {
      endedRounds.add(round);
    }

    @Override
    public void onUncomparedRecords(PeerId peer, Effects out) {}

    void fetch() {
      if (fetches && isReading) {
        isReading = false;
        hold((this == a ? b : a).order);
        machine.onLogRead(other, now, out());
      }
      if (fetches) {
        List<TxId> fetched = List.copyOf(wanted);
        wanted.clear();
        for (TxId id : fetched) {
          hold(List.of(id));
          machine.onKnown(id, now, out());
        }
        deliver();
      }
    }

    void deliver() {
      End to = this == a ? b : a;
      for (Effects step : steps) {
        for (Effect effect : step.written()) {
          if (effect instanceof Effect.Send(var link, var dialect, Frame frame, _)
              && frame instanceof Recon recon) {
            sent++;
            kinds.add(recon.getClass().getSimpleName());
            if (recon instanceof Recon.Open open) {
              sizes.add(open.size());
            }
            to.incoming.add(recon);
          }
        }
      }
      steps.clear();
    }

    @Override
    public Route route(PeerId peer) {
      return new Route.Stream(new LinkId(1), Dialect.OURS);
    }

    @Override
    public Instant earliestArrival() {
      return Instant.EPOCH;
    }

    @Override
    public long positionOf(TxId id) {
      return order.indexOf(id);
    }

    @Override
    public long first() {
      return 0;
    }

    @Override
    public long end() {
      return order.size();
    }

    @Override
    public Optional<Announcement> at(long position) {
      return Optional.of(new Announcement(order.get((int) position), 1));
    }

    @Override
    public boolean holds(TxId id) {
      return holding.contains(id);
    }
  }
}
