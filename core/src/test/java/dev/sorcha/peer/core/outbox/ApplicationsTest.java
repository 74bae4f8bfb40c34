package dev.sorcha.peer.core.outbox;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An outbox with room for 40 transactions or 400 bytes, or a larger one with reserves. */
final class ApplicationsTest {

  private static final OutboxConfig LARGER = OutboxConfig.DEFAULT.withBounds(128, 12_800);

  private OutboxBench bench =
      new OutboxBench(OutboxConfig.DEFAULT.withMaxEntries(40).withMaxBytes(400));
  private final Deque<Transaction> accepted = new ArrayDeque<>();
  private int numbers;

  /** Submits transactions until one is refused; returns the number of accepted ones. */
  private int fill(String application, int sizeBytes) {
    return fill(application, sizeBytes, false);
  }

  private int fill(String application, int sizeBytes, boolean hasPriority) {
    int taken = 0;
    while (submits(application, sizeBytes, hasPriority)) {
      taken++;
    }
    return taken;
  }

  private boolean submits(String application, int sizeBytes) {
    return submits(application, sizeBytes, false);
  }

  private boolean submits(String application, int sizeBytes, boolean hasPriority) {
    byte[] bytes = new byte[sizeBytes];
    bytes[0] = (byte) ++numbers;
    bytes[1] = (byte) (numbers >> 8);
    Transaction transaction = Transaction.of(bytes);
    bench.act(out ->
        bench
            .outbox
            .intake()
            .onSubmitted(
                new Input.Submitted(
                    transaction, application, false, true, new ReplyTo<>(numbers), hasPriority),
                bench.now,
                out));
    List<Effect> written = bench.written();
    if (only(Effect.Save.class, written).stream()
        .noneMatch(it -> it.change() instanceof Change.Accept)) {
      assertThat(only(Effect.Tell.class, written))
          .singleElement()
          .extracting(tell -> ((Report.Refused) tell.report()).code())
          .isEqualTo(Report.Refusal.QUEUE_FULL);
      return false;
    }
    bench.act(out ->
        bench.outbox.onAccepted(
            new Input.Accepted(transaction.id(), numbers, true), bench.now, out));
    bench.written();
    accepted.add(transaction);
    return true;
  }

  /** The oldest transactions reach enough peers. */
  private void leaves(int count) {
    bench.up(peer(1));
    for (int i = 0; i < count; i++) {
      bench.stored(peer(1), accepted.remove());
    }
    bench.written();
  }

  @Test
  void loneApplicationMayUseTheWholeOutbox() {
    assertThat(fill("billing", 2)).isEqualTo(40);
  }

  @Test
  void lastQuarterIsForApplicationsBelowTheirShare() {
    assertThat(submits("small", 2)).isTrue();

    assertThat(fill("billing", 2)).isEqualTo(29);
    assertThat(fill("small", 2)).isEqualTo(10);
  }

  @Test
  void bytesAreDividedLikeEntries() {
    assertThat(submits("small", 10)).isTrue();

    assertThat(fill("billing", 100)).isEqualTo(2);
    assertThat(submits("small", 100)).isTrue();
  }

  @Test
  void refusedApplicationGetsTheRoomThatBecomesFree() {
    fill("billing", 2);
    assertThat(submits("small", 2)).isFalse();

    leaves(5);

    assertThat(submits("billing", 2)).isFalse();
    assertThat(fill("small", 2)).isEqualTo(5);
  }

  @Test
  void applicationThatGaveUpReservesNothing() {
    fill("billing", 2);
    assertThat(submits("small", 2)).isFalse();
    leaves(5);

    bench.now = bench.now.plus(Duration.ofMinutes(2));

    assertThat(fill("billing", 2)).isEqualTo(5);
  }

  @Test
  void submissionsWithoutANameAreNotDivided() {
    assertThat(submits("small", 2)).isTrue();

    assertThat(fill("", 2)).isEqualTo(39);
  }

  @Test
  void accountsKeepTheNumbersThatLogsStore() {
    assertThat(OutboxAccount.of("till").withPriority(true).number()).isEqualTo(0xffd7959189028c5fL);
  }

  @Test
  void storedEntriesAndTheBacklogCountAfterAStart() {
    List<StoredState.OutboxRow> rows = new ArrayList<>();
    while (++numbers <= 30) {
      rows.add(
          new StoredState.OutboxRow(new TxId(numbers, 0, 0, 0), 2, numbers, bench.now)
              .chargedTo(OutboxAccount.of(numbers == 30 ? "till" : "photos")));
    }
    rows.subList(15, 30).forEach(row -> bench.disk.rows.put(row.sequence(), row));
    StoredState stored =
        new StoredState(
                rows.subList(0, 15), List.of(), List.of(), List.of(), List.of(), Optional.empty())
            .withSpill(bench.disk.groups());
    bench.act(out -> bench.outbox.onStarted(stored, bench.now, out));
    bench.written();

    assertThat(fill("photos", 2)).isZero();
    assertThat(fill("till", 2)).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"2, 128, 2", "200, 64, 1"})
  void fourRareApplicationsFindRoomBeyondAFullOutbox(int sizeBytes, int all, int small) {
    bench = new OutboxBench(LARGER);
    assertThat(fill("readings", sizeBytes)).isEqualTo(all);

    assertThat(Stream.of("a", "b", "c", "d", "e").map(name -> fill(name, sizeBytes)))
        .containsExactly(small, small, small, small, 0);
  }

  @ParameterizedTest
  @CsvSource({"ship, 2, 120, 8", "ship, 200, 60, 4", "'', 2, 120, 8"})
  void lastSixteenthIsForPriorityTopics(
      String application, int sizeBytes, int ordinary, int reserve) {
    bench = new OutboxBench(LARGER, true);

    assertThat(fill(application, sizeBytes)).isEqualTo(ordinary);
    assertThat(bench.outbox.queue().capacity()).isEqualTo(120);
    assertThat(fill("other", sizeBytes)).isZero();
    assertThat(fill(application, sizeBytes, true)).isEqualTo(reserve);
  }

  @Test
  void applicationOverItsShareMayRaiseAlarmsButNotCrowdOutAnother() {
    bench = new OutboxBench(LARGER, true);
    assertThat(submits("till", 2)).isTrue();
    assertThat(fill("ship", 2)).isEqualTo(89);

    assertThat(fill("ship", 2, true)).isEqualTo(8);
    assertThat(fill("till", 2)).isEqualTo(22);
  }

  @Test
  void floodOfAlarmsLeavesRoomForThoseOfAnotherApplication() {
    bench = new OutboxBench(LARGER, true);

    assertThat(fill("faulty", 2, true)).isEqualTo(128);
    assertThat(fill("fire", 2, true)).isEqualTo(2);
  }
}
