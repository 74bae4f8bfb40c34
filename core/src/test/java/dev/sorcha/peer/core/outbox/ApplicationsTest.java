package dev.sorcha.peer.core.outbox;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An outbox with room for 40 transactions or 400 bytes. */
final class ApplicationsTest {

  private final OutboxBench bench =
      new OutboxBench(OutboxConfig.DEFAULT.withMaxEntries(40).withMaxBytes(400));
  private final Deque<Transaction> accepted = new ArrayDeque<>();
  private int numbers;

  /** Submits transactions until one is refused; returns the number of accepted ones. */
  private int fill(String application, int sizeBytes) {
    int taken = 0;
    while (submits(application, sizeBytes)) {
      taken++;
    }
    return taken;
  }

  private boolean submits(String application, int sizeBytes) {
    byte[] bytes = new byte[sizeBytes];
    bytes[0] = (byte) ++numbers;
    bytes[1] = (byte) (numbers >> 8);
    Transaction transaction = Transaction.of(bytes);
    bench.act(out ->
        bench.outbox.onSubmitted(
            new Input.Submitted(transaction, application, new ReplyTo<>(numbers)), bench.now, out));
    List<Effect> written = bench.written();
    if (only(Effect.Save.class, written).isEmpty()) {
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
}
