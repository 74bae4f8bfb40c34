package dev.sorcha.peer.core.outbox;

import static dev.sorcha.peer.core.Samples.effects;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Applications that wait for the copies of their submissions. */
final class CopyCallersTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final PeerId A = peer(1);
  private static final PeerId B = peer(2);

  private final OutboxBench bench = new OutboxBench(OutboxConfig.DEFAULT);
  private final Transaction t = tx("t");

  private void asks(int copies) {
    bench.act(out ->
        bench.outbox.onCopiesAsked(
            new Input.CopiesAsked(t.id(), copies, SECOND, new ReplyTo<>(copies)), bench.now, out));
  }

  private List<Report.Copies> told() {
    return Samples.reports(Report.Copies.class, bench.written());
  }

  private Report.Copies copies(boolean reached, PeerId... peers) {
    return new Report.Copies(t.id(), reached, List.of(peers));
  }

  @Test
  void answersWithTheCopyThatCompletesThem() {
    bench.up(A);
    bench.up(B);
    bench.accepts(t);
    asks(2);
    asks(3);
    assertThat(told()).isEmpty();

    bench.stored(A, t);
    assertThat(told()).containsExactly(copies(true, A));
    bench.stored(B, t);
    assertThat(told()).containsExactly(copies(true, A, B));
  }

  @Test
  void callerAboveTheLimitIsAnsweredAtOnce() {
    bench.up(A);
    bench.accepts(t);
    for (int i = 0; i < CopyCallers.MAX; i++) {
      asks(1);
    }
    assertThat(told()).isEmpty();
    asks(1);

    assertThat(told()).containsExactly(copies(false));
    assertThat(bench.outbox.copyCallers().usage())
        .isEqualTo(new Usage(Usage.Resource.COPY_CALLERS, CopyCallers.MAX, CopyCallers.MAX));
  }

  @Test
  void otherApplicationWaitsAboveTheLimitWithinItsShare() {
    bench.up(A);
    bench.accepts(t);
    for (int i = 0; i < CopyCallers.MAX; i++) {
      asks(3);
    }
    var sale = new Input.CopiesAsked(t.id(), 2, false, SECOND, new ReplyTo<>(2), "till");

    for (int i = 0; i < CopyCallers.SHARE; i++) {
      bench.act(out -> bench.outbox.onCopiesAsked(sale, bench.now, out));
      assertThat(told()).isEmpty();
    }
    bench.act(out -> bench.outbox.onCopiesAsked(sale, bench.now, out));
    assertThat(told()).containsExactly(copies(false));

    bench.now = bench.now.plus(SECOND);
    bench.act(this::expires);
    assertThat(told()).hasSize(CopyCallers.MAX + CopyCallers.SHARE);
  }

  @Test
  void waitMayBeginBeforeTheFsync() {
    bench.up(A);
    bench.act(out ->
        bench
            .outbox
            .intake()
            .onSubmitted(new Input.Submitted(t, OutboxBench.CALLER), bench.now, out));
    asks(2);
    bench.act(out -> bench.outbox.onAccepted(new Input.Accepted(t.id(), 1, true), bench.now, out));
    assertThat(told()).isEmpty();
    bench.stored(A, t);
    assertThat(told()).containsExactly(copies(true, A));
  }

  @Test
  void answersWhatIsReachedWhenTheTimeIsOver() {
    bench.up(A);
    bench.up(B);
    bench.accepts(t);
    asks(3);
    bench.stored(A, t);
    assertThat(bench.written()).contains(new Effect.Schedule(SECOND, new Timer.CopiesExpired()));

    bench.now = bench.now.plusMillis(999);
    bench.act(this::expires);
    assertThat(told()).isEmpty();
    bench.now = bench.now.plusMillis(1);
    bench.act(this::expires);
    assertThat(told()).containsExactly(copies(false, A));
    bench.stored(B, t);
    assertThat(told()).isEmpty();
  }

  private void expires(Effects out) {
    bench.outbox.copyCallers().expire(bench.now, out);
  }

  @Test
  void refusedSubmissionEndsTheWait() {
    bench.act(out ->
        bench
            .outbox
            .intake()
            .onSubmitted(new Input.Submitted(t, OutboxBench.CALLER), bench.now, out));
    asks(3);
    bench.act(out ->
        bench
            .outbox
            .intake()
            .onNotSaved(t.id(), Report.Refusal.STORAGE_ERROR, "disk full", bench.now, out));
    assertThat(told()).containsExactly(copies(false));
  }

  @Test
  void answersAtOnceAfterCustody() {
    bench.up(A);
    bench.accepts(t);
    bench.stored(A, t);
    assertThat(bench.outbox.size()).isZero();
    asks(3);
    assertThat(told()).containsExactly(copies(true, A));
  }

  @Test
  void unknownTransactionHasNoCopies() {
    asks(3);
    assertThat(told()).containsExactly(copies(false));
  }

  @Test
  void urgesTwiceAsManyPeersAsNeededInTwoNetGroups() {
    for (int i = 1; i <= 20; i++) {
      bench.up(peer(i), i == 20 ? "far" : "near");
    }
    bench.act(out ->
        bench
            .outbox
            .intake()
            .onSubmitted(new Input.Submitted(t, "", true, OutboxBench.CALLER), bench.now, out));
    Effects out = effects();
    bench.outbox.onAccepted(new Input.Accepted(t.id(), 1, true), bench.now, out);
    List<Outbox.Offer> offers = bench.outbox.custody().offers(bench.now, (_, _) -> true);
    assertThat(offers).hasSize(1);
    assertThat(offers.getFirst().urged()).hasSize(4).contains(peer(20)).doesNotHaveDuplicates();
  }

  private void submitsKnownBytes() {
    bench.act(out ->
        bench
            .outbox
            .intake()
            .onSubmitted(new Input.Submitted(t, OutboxBench.CALLER), bench.now, out));
  }

  private void savesKnownBytes(boolean queued) {
    bench.act(out ->
        bench.outbox.onAccepted(new Input.Accepted(t.id(), 1, false, queued), bench.now, out));
  }

  @Test
  void bytesKnownFromAPeerWaitForCopiesLikeNewOnes() {
    submitsKnownBytes();
    asks(2);
    savesKnownBytes(true);
    assertThat(told()).isEmpty();
    bench.assertInOutbox(t);

    bench.up(A);
    bench.stored(A, t);
    assertThat(told()).containsExactly(copies(true, A));
    bench.assertInOutbox();
  }

  @Test
  void acknowledgementsOfAnEarlierSubmissionDoNotCount() {
    bench.up(A);
    bench.accepts(t);
    bench.stored(A, t);
    bench.down(A);

    submitsKnownBytes();
    asks(2);
    savesKnownBytes(true);
    bench.now = bench.now.plus(SECOND);
    bench.act(this::expires);

    assertThat(told()).containsExactly(copies(false));
    bench.assertInOutbox(t);
  }

  @Test
  void custodyDuringTheSaveOfARepeatedSubmissionAnswersItsCaller() {
    bench.up(A);
    bench.accepts(t);
    submitsKnownBytes();
    bench.stored(A, t);
    asks(3);
    savesKnownBytes(false);

    assertThat(told()).containsExactly(copies(true, A));
    bench.assertInOutbox();
  }

  @Test
  void repeatedSubmissionAsksPeersToRenewOldAcknowledgements() {
    bench.known = 2;
    bench.up(A);
    bench.accepts(t);
    bench.stored(A, t);
    bench.passes(Duration.ofHours(2));

    submitsKnownBytes();
    asks(2);
    savesKnownBytes(false);
    assertThat(told()).isEmpty();
    assertThat(bench.told).containsExactly(t.id(), t.id());

    bench.stored(A, t);
    assertThat(told()).containsExactly(copies(true, A));
    assertThat(bench.outbox.queue().copied()).isOne();
  }
}
