package dev.sorcha.peer.core.outbox;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** An outbox that is longer than its window in memory. */
final class PagingTest {

  private static final OutboxConfig CONFIG = OutboxConfig.DEFAULT.withMaxInFlight(16);
  private static final int WINDOW = CONFIG.window();
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final PeerId A = peer(1);
  private static final PeerId B = peer(2);

  private final List<Transaction> all = IntStream.range(0, 300).mapToObj(i -> tx("t" + i)).toList();
  private final List<TxId> ids = all.stream().map(Transaction::id).toList();
  private OutboxBench bench = new OutboxBench(CONFIG);
  private int maxInMemory;

  private int inMemory() {
    return bench.outbox.size() - bench.disk.rows.size();
  }

  /** The peer acknowledges all that it is offered, until no further offer comes. */
  private void acknowledgeOffers(PeerId peer) {
    for (int i = 0; i < bench.told.size(); i++) {
      bench.stored(peer, all.get(ids.indexOf(bench.told.get(i))));
      maxInMemory = Math.max(maxInMemory, inMemory());
    }
  }

  private void acceptWithOneCopy() {
    bench.known = 2;
    bench.up(A);
    for (Transaction it : all) {
      bench.accepts(it);
      bench.stored(A, it);
      maxInMemory = Math.max(maxInMemory, inMemory());
    }
  }

  private List<Report> reports() {
    return only(Effect.Tell.class, bench.written()).stream().map(Effect.Tell::report).toList();
  }

  @Test
  void offlineNodeKeepsAWindowInMemoryAndLaterOffersEverythingInOrder() {
    Instant first = bench.now;
    all.forEach(bench::accepts);
    assertThat(inMemory()).isEqualTo(WINDOW);
    assertThat(bench.outbox.queue().counted()).isEqualTo(all.size());
    assertThat(bench.outbox.queue().waitingBytes())
        .isEqualTo(all.stream().mapToLong(Transaction::size).sum());
    assertThat(bench.outbox.queue().oldest()).contains(first);

    bench.up(A);
    acknowledgeOffers(A);

    assertThat(bench.told).isEqualTo(ids);
    assertThat(maxInMemory).isLessThanOrEqualTo(WINDOW);
    assertThat(bench.outbox.size()).isZero();
  }

  @Test
  void newSubmissionsWaitBehindTheSpill() {
    all.subList(0, 200).forEach(bench::accepts);
    bench.up(A);
    for (int i = 0; i < 100; i++) {
      bench.stored(A, all.get(i));
      bench.accepts(all.get(200 + i));
    }
    acknowledgeOffers(A);

    assertThat(bench.told).isEqualTo(ids);
  }

  @Test
  void moreDamagedEntriesThanTheWindowHoldsDoNotBlockTheOthers() {
    all.forEach(bench::accepts);
    bench.up(A);

    for (int i = 0; i < bench.told.size(); i++) {
      TxId id = bench.told.get(i);
      if (i < 2 * WINDOW) {
        bench.act(out -> bench.outbox.custody().onDamaged(id, bench.now, out));
      } else {
        bench.stored(A, all.get(ids.indexOf(id)));
      }
    }

    assertThat(bench.told).isEqualTo(ids);
    assertThat(bench.outbox.size()).isEqualTo(2 * WINDOW);
  }

  @Test
  void retriesOfDamagedEntriesLeaveRoomForANewOne() {
    bench.up(A);
    for (Transaction it : all.subList(0, CONFIG.maxInFlight())) {
      bench.accepts(it);
      bench.act(out -> bench.outbox.custody().onDamaged(it.id(), bench.now, out));
    }
    bench.act(_ -> bench.outbox.custody().cancelBackoff());
    assertThat(bench.outbox.queue().inFlight()).isEqualTo(CONFIG.maxInFlight());

    bench.accepts(all.getLast());

    assertThat(bench.told).contains(ids.getLast());
  }

  @Test
  void entriesOnDiskCountAgainstTheLimit() {
    bench = new OutboxBench(CONFIG.withMaxEntries(all.size()));
    all.forEach(bench::accepts);

    assertThat(bench.outbox.queue().full()).isTrue();
    assertThat(bench.submits(tx("one more"))).isInstanceOf(Report.Refused.class);
  }

  @Test
  void entriesOnDiskCountTowardsTheShareOfTheirApplication() {
    bench = new OutboxBench(CONFIG.withMaxEntries(400));
    long sequence = 0;
    for (Transaction it : all) {
      submitAs("busy", it);
      var accepted = new Input.Accepted(it.id(), ++sequence, true);
      bench.act(out -> bench.outbox.onAccepted(accepted, bench.now, out));
    }
    bench.written();
    submitAs("quiet", tx("of the quiet one"));
    assertThat(reports()).isEmpty();

    submitAs("busy", tx("of the busy one"));
    assertThat(reports()).singleElement().isInstanceOf(Report.Refused.class);
  }

  private void submitAs(String application, Transaction body) {
    var submitted = new Input.Submitted(body, application, false, OutboxBench.CALLER);
    bench.act(out -> bench.outbox.intake().onSubmitted(submitted, bench.now, out));
  }

  @Test
  void restartedNodeOffersItsSpillWithoutAnyEntryInMemory() {
    all.forEach(bench::accepts);
    SpillDisk disk = bench.disk;
    bench = new OutboxBench(CONFIG);
    bench.disk.rows.putAll(disk.rows);
    bench.starts(StoredState.EMPTY.withSpill(disk.groups()));
    assertThat(bench.outbox.size()).isEqualTo(all.size() - WINDOW);

    bench.up(A);
    acknowledgeOffers(A);

    assertThat(bench.told).isEqualTo(ids.subList(WINDOW, ids.size()));
  }

  @Test
  void pagesListEveryEntryOnce() {
    all.forEach(bench::accepts);

    Report.Waiting page = bench.waiting(WINDOW - 2, 5);
    assertThat(page.rows())
        .extracting(Report.WaitingRow::sequence)
        .isEqualTo(LongStream.rangeClosed(WINDOW - 1, WINDOW + 3).boxed().toList());
    assertThat(page.more()).isTrue();
    assertThat(bench.waiting(all.size() - 5, 5).more()).isFalse();
    bench.assertInOutbox(all.toArray(Transaction[]::new));
  }

  @Test
  void queryAboutAnEntryOnDiskFindsItAndKeepsTheOrder() {
    all.forEach(bench::accepts);

    assertThat(bench.status(all.get(200)).stage()).isEqualTo(Report.Stage.QUEUED);
    assertThat(bench.status(tx("unknown")).stage()).isEqualTo(Report.Stage.NOT_OURS);
    assertThat(inMemory()).isEqualTo(WINDOW);

    bench.up(A);
    acknowledgeOffers(A);
    assertThat(bench.told).isEqualTo(ids);
  }

  @Test
  void callerWaitsForTheCopiesOfAnEntryOnDisk() {
    all.forEach(bench::accepts);
    bench.written();
    var asked = new Input.CopiesAsked(ids.getLast(), 2, SECOND, new ReplyTo<>(2));
    bench.act(out -> bench.outbox.onCopiesAsked(asked, bench.now, out));
    assertThat(reports()).isEmpty();

    bench.up(A);
    acknowledgeOffers(A);

    assertThat(reports()).containsExactly(new Report.Copies(ids.getLast(), true, List.of(A)));
    assertThat(bench.told).isEqualTo(ids);
  }

  @Test
  void entriesThatTheStoreRefusesStayInMemoryAndKeepTheirPlace() {
    bench.disk.refuses = row -> row.sequence() % 10 == 0;
    all.forEach(bench::accepts);
    assertThat(bench.disk.rows).hasSizeGreaterThan(200);

    bench.up(A);
    acknowledgeOffers(A);

    assertThat(bench.outbox.size()).isZero();
    assertThat(bench.told).isEqualTo(ids);
  }

  @Test
  void failedReadIsRepeatedOnceASecond() {
    all.forEach(bench::accepts);
    bench.disk.isBroken = true;
    bench.disk.answered = 0;
    bench.up(A);
    acknowledgeOffers(A);
    bench.passes(SECOND.multipliedBy(3));
    assertThat(bench.disk.answered).isEqualTo(4);

    bench.disk.isBroken = false;
    bench.passes(SECOND);
    acknowledgeOffers(A);
    assertThat(bench.told).isEqualTo(ids);
  }

  @Test
  void entriesOnTheirWayToTheDiskStillCount() {
    bench.disk.isStalled = true;
    all.forEach(bench::accepts);

    assertThat(bench.disk.rows).isEmpty();
    assertThat(bench.outbox.size()).isEqualTo(all.size());
  }

  @Test
  void drainEndsOnlyWhenTheSpillIsEmpty() {
    acceptWithOneCopy();
    bench.written();
    bench.act(out -> bench.outbox.onDrainAsked(SECOND, new ReplyTo<>(3), bench.now, out));
    assertThat(reports()).isEmpty();

    bench.now = bench.now.plus(SECOND);
    bench.act(out -> bench.outbox.onDrainExpired(bench.now, out));

    assertThat(reports())
        .singleElement()
        .isInstanceOfSatisfying(
            Report.Waiting.class, left -> assertThat(left.rows()).hasSize(Drain.ROWS));
  }

  @Test
  void entriesWaitForAMissingPeerOnDiskAndOutsideTheLimit() {
    bench = new OutboxBench(CONFIG.withMaxEntries(3));
    acceptWithOneCopy();
    bench.disk.answered = 0;
    bench.passes(Duration.ofMinutes(1));

    assertThat(maxInMemory).isLessThan(3);
    assertThat(bench.disk.answered).as("reads that nobody could use").isZero();
    assertThat(bench.outbox.queue().copied()).isEqualTo(all.size());
    assertThat(bench.outbox.queue().full()).isFalse();
    assertThat(bench.outbox.queue().peerMissing()).isTrue();
    assertThat(bench.waiting(0, 1).rows().getFirst().lastReason())
        .isEqualTo("stored by 1 peer; waiting for a missing peer");
  }

  @Test
  void returningPeerGetsTheEntriesThatWaitedForIt() {
    acceptWithOneCopy();
    bench.told.clear();
    bench.up(B);
    acknowledgeOffers(B);

    assertThat(bench.told).containsExactlyInAnyOrderElementsOf(ids);
    assertThat(bench.outbox.size()).isZero();
    assertThat(bench.events(NodeEvent.InCustody.class)).hasSameSizeAs(all);
  }

  @Test
  void silentPeerMakesTheNewestEntriesGoToDisk() {
    bench.up(B);
    acceptWithOneCopy();
    assertThat(maxInMemory).isLessThanOrEqualTo(WINDOW);
    assertThat(bench.outbox.contains(ids.getFirst())).isTrue();

    acknowledgeOffers(B);
    bench.passes(SECOND);
    acknowledgeOffers(B);
    assertThat(bench.outbox.size()).isZero();
  }

  @Test
  void evictionReleasesAboutAWindowEachSecond() {
    acceptWithOneCopy();
    bench.known = 1;
    bench.passes(SECOND);
    assertThat(all.size() - bench.outbox.size()).isBetween(WINDOW, WINDOW + 2);

    bench.passes(SECOND.multipliedBy(all.size() / WINDOW));
    assertThat(bench.outbox.size()).isZero();
  }

  @Test
  void copyOfARemovedMemberDoesNotCountForEntriesOnDisk() {
    acceptWithOneCopy();
    bench.removed(A);
    bench.known = 1;
    bench.passes(SECOND.multipliedBy(20));
    assertThat(bench.outbox.size()).isEqualTo(all.size());

    bench.told.clear();
    bench.up(B);
    acknowledgeOffers(B);
    assertThat(bench.told).containsExactlyInAnyOrderElementsOf(ids);
    assertThat(bench.outbox.size()).isZero();
  }

  @Test
  void resubmittedEntryOnDiskNeedsNewAcknowledgements() {
    acceptWithOneCopy();
    bench.submits(all.getFirst());
    var taken =
        new Input.SpillAnswered(
            Input.SpillAnswered.UNASKED,
            List.of(bench.disk.rows.pollFirstEntry().getValue()),
            Optional.of(bench.disk.groups()));
    bench.told.clear();
    bench.act(out -> bench.outbox.onSpillAnswered(taken, bench.now, out));

    assertThat(bench.told).containsExactly(ids.getFirst());
    assertThat(bench.outbox.queue().counted()).isOne();
    assertThat(bench.outbox.size()).isEqualTo(all.size());
  }
}
