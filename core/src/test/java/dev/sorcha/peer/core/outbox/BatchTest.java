package dev.sorcha.peer.core.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Batches of submissions, their wait for room, and offers before the fsync. */
final class BatchTest {

  private static final PeerId A = new PeerId("a".repeat(64));
  private static final PeerId B = new PeerId("b".repeat(64));
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Transaction one = Transaction.of(new byte[] {1});
  private final Transaction two = Transaction.of(new byte[] {2});
  private final Transaction three = Transaction.of(new byte[] {3});
  private OutboxBench bench = new OutboxBench(OutboxConfig.DEFAULT);
  private long sequence = 100;

  private void submit(int copies, boolean waitsForRoom, Transaction... transactions) {
    var batch =
        new Input.SubmittedBatch(
            List.of(transactions),
            "app",
            copies,
            false,
            TIMEOUT,
            waitsForRoom,
            Optional.empty(),
            new ReplyTo<>(7));
    bench.act(
        out -> bench.outbox.intake().onSubmitted(batch, _ -> Optional.empty(), bench.now, out));
  }

  private void append(Transaction transaction) {
    bench.act(out -> bench.outbox.intake().onAppended(transaction.id(), bench.now, out));
  }

  private void commit(Transaction... transactions) {
    for (Transaction it : transactions) {
      var accepted = new Input.Accepted(it.id(), ++sequence, true);
      bench.act(out -> bench.outbox.onAccepted(accepted, bench.now, out));
    }
  }

  private List<Report.Batch> answers() {
    return Samples.reports(Report.Batch.class, bench.written());
  }

  private Report.Batch answer() {
    List<Report.Batch> all = answers();
    assertThat(all).hasSize(1);
    return all.getFirst();
  }

  private static List<String> outcomes(Report.Batch batch) {
    return batch.outcomes().stream()
        .map(it -> it instanceof Report.Refused refused ? refused.code().name() : "accepted")
        .toList();
  }

  @Test
  void batchIsAnsweredOnceAfterItsLastFsync() {
    submit(0, false, one, two, one);
    commit(one);
    assertThat(answers()).isEmpty();

    commit(two);

    assertThat(answer().outcomes())
        .containsExactly(
            new Report.Accepted(one.id(), 101, false),
            new Report.Accepted(two.id(), 102, false),
            new Report.Accepted(one.id(), 101, true));
  }

  @Test
  void batchWaitsForTheCopiesOfEachTransactionInAnyOrder() {
    bench.up(A);
    bench.up(B);
    submit(2, false, one, two, three);
    commit(one, two, three);
    bench.stored(A, three);
    bench.stored(B, one);
    assertThat(answers()).isEmpty();

    bench.stored(A, two);

    assertThat(answer().copies())
        .containsExactly(
            new Report.Copies(one.id(), true, List.of(B)),
            new Report.Copies(two.id(), true, List.of(A)),
            new Report.Copies(three.id(), true, List.of(A)));
  }

  @Test
  void callerCanLearnOfTheLastFsyncBeforeTheCopies() {
    bench.up(A);
    var batch =
        new Input.SubmittedBatch(
            List.of(one, two),
            "app",
            2,
            true,
            TIMEOUT,
            false,
            Optional.of(new ReplyTo<>(6)),
            new ReplyTo<>(7));
    bench.act(
        out -> bench.outbox.intake().onSubmitted(batch, _ -> Optional.empty(), bench.now, out));
    commit(one);
    assertThat(Samples.reports(Report.BatchStored.class, bench.written())).isEmpty();

    commit(two);

    assertThat(Samples.reports(Report.BatchStored.class, bench.written()))
        .containsExactly(new Report.BatchStored(List.of()));
    assertThat(answers()).as("the answers, each of which the metrics count").isEmpty();
  }

  @Test
  void timeoutReportsCopiesEvenIfTheirReceiptsAreForgotten() {
    bench = new OutboxBench(OutboxConfig.DEFAULT.withReceipts(0));
    bench.up(A);
    submit(3, false, one, two);
    commit(one, two);
    bench.stored(A, one);

    bench.act(out -> bench.outbox.copyCallers().expire(bench.now.plus(TIMEOUT), out));

    assertThat(answer().copies()).extracting(Report.Copies::reached).containsExactly(true, false);
  }

  private void fillOutboxThatPeersAreEmptying() {
    bench = new OutboxBench(OutboxConfig.DEFAULT.withMaxEntries(1));
    bench.up(A);
    Transaction earlier = Transaction.of(new byte[] {9});
    bench.accepts(earlier);
    bench.stored(A, earlier);
    bench.accepts(one);
    bench.written();
  }

  @Test
  void streamWaitsForRoomWhilePeersEmptyTheOutbox() {
    fillOutboxThatPeersAreEmptying();
    submit(0, true, two);
    submit(0, true, three);
    assertThat(bench.written()).isEmpty();

    bench.stored(A, one);

    assertThat(bench.saved()).contains(saveOf(two, "app")).doesNotContain(saveOf(three, "app"));
  }

  @Test
  void streamLeavesMostOfTheOutboxFreeUntilPeersStopAcknowledging() {
    bench = new OutboxBench(OutboxConfig.DEFAULT.withMaxEntries(16).withMaxInFlight(2));
    bench.up(A);
    Transaction earlier = Transaction.of(new byte[] {9});
    bench.accepts(earlier);
    bench.stored(A, earlier);
    bench.written();

    submit(0, true, one, two, three);
    assertThat(bench.saved()).containsExactly(saveOf(one, "app"), saveOf(two, "app"));

    bench.passes(Duration.ofSeconds(2));
    assertThat(bench.saved()).containsExactly(saveOf(three, "app"));
  }

  @Test
  void burstAfterAQuietTimeWaitsForTheFirstAcknowledgement() {
    bench = new OutboxBench(OutboxConfig.DEFAULT.withMaxEntries(1));
    bench.up(A);
    submit(0, true, one, two);
    commit(one);

    bench.stored(A, one);
    commit(two);

    assertThat(outcomes(answer())).containsExactly("accepted", "accepted");
  }

  @Test
  void burstDoesNotWaitWithoutAPeer() {
    bench = new OutboxBench(OutboxConfig.DEFAULT.withMaxEntries(1));
    submit(0, true, one, two);
    commit(one);

    assertThat(outcomes(answer())).containsExactly("accepted", "QUEUE_FULL");
  }

  @Test
  void burstIsRefusedIfNoPeerAcknowledges() {
    bench = new OutboxBench(OutboxConfig.DEFAULT.withMaxEntries(1));
    bench.up(A);
    submit(0, true, one, two, three);
    commit(one);

    bench.passes(Duration.ofSeconds(2));

    assertThat(outcomes(answer())).containsExactly("accepted", "QUEUE_FULL", "QUEUE_FULL");
  }

  @Test
  void applicationsTakeTurnsAtTheRoom() {
    fillOutboxThatPeersAreEmptying();
    Transaction other = Transaction.of(new byte[] {4});
    submit(0, true, two, three);
    var batch =
        new Input.SubmittedBatch(
            List.of(other), "other", 0, false, TIMEOUT, true, Optional.empty(), new ReplyTo<>(8));
    bench.act(
        out -> bench.outbox.intake().onSubmitted(batch, _ -> Optional.empty(), bench.now, out));
    bench.stored(A, one);
    commit(two);

    bench.stored(A, two);

    assertThat(bench.saved())
        .containsSubsequence(saveOf(two, "app"), saveOf(other, "other"))
        .doesNotContain(saveOf(three, "app"));
  }

  @Test
  void peersMustFlushAtOnceWhenAStreamHasFilledHalfOfTheOutbox() {
    bench = new OutboxBench(OutboxConfig.DEFAULT.withMaxEntries(4));
    bench.up(A);
    submit(0, true, one, two, three);

    Effects out = Samples.effects();
    for (Transaction it : List.of(one, two, three)) {
      bench.outbox.onAccepted(new Input.Accepted(it.id(), ++sequence, true), bench.now, out);
    }

    assertThat(bench.outbox.custody().offers(bench.now, (_, _) -> true))
        .extracting(Outbox.Offer::urged)
        .containsExactly(List.of(), List.of(A), List.of(A));
  }

  @Test
  void otherSubmittersAreRefusedAtOnce() {
    fillOutboxThatPeersAreEmptying();

    submit(0, false, two);

    assertThat(outcomes(answer())).containsExactly("QUEUE_FULL");
  }

  @Test
  void waitForRoomEndsWhenPeersStopAcknowledging() {
    fillOutboxThatPeersAreEmptying();
    submit(0, true, two, three);

    bench.passes(Duration.ofSeconds(2));

    assertThat(outcomes(answer())).containsExactly("QUEUE_FULL", "QUEUE_FULL");
  }

  @Test
  void copiesBeforeTheOwnFsyncNeitherConfirmNorRelease() {
    bench.up(A);
    submit(3, false, one);
    append(one);
    assertThat(bench.told).containsExactly(one.id());
    bench.written();

    bench.stored(A, one);
    assertThat(bench.written()).isEmpty();
    assertThat(bench.status(one).stage()).isEqualTo(Report.Stage.NOT_OURS);
    bench.assertInOutbox();

    commit(one);
    assertThat(answer().copies()).containsExactly(new Report.Copies(one.id(), true, List.of(A)));
    assertThat(bench.status(one).stage()).isEqualTo(Report.Stage.IN_CUSTODY);
  }

  @Test
  void refusalAfterPeersGotTheBytesSaysThatTheOutcomeIsUnknown() {
    bench.up(A);
    submit(2, false, one, two);
    append(one);

    for (Transaction it : List.of(one, two)) {
      bench.act(out ->
          bench
              .outbox
              .intake()
              .onNotSaved(it.id(), Report.Refusal.DISK_LOW, "low", bench.now, out));
    }

    assertThat(outcomes(answer())).containsExactly("STORAGE_ERROR", "DISK_LOW");
    assertThat(bench.outbox.size()).isZero();
    assertThat(bench.status(one).stage()).isEqualTo(Report.Stage.NOT_OURS);
  }

  private static Change saveOf(Transaction body, String application) {
    return new Change.Accept(body, false, OutboxAccount.of(application));
  }
}
