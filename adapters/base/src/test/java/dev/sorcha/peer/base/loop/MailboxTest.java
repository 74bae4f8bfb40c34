package dev.sorcha.peer.base.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.model.TxId;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The loop under test sleeps for an hour, so an input that it takes must have woken it. */
@Timeout(60)
final class MailboxTest {

  private static final long HOUR = TimeUnit.HOURS.toNanos(1);
  private static final Input INPUT = new Input.NetworkChanged();
  private static final Input QUIET_INPUT = new Input.Kept(TxId.hash(new byte[] {1}), false, false);

  private final Mailbox mailbox = new Mailbox();
  private final BlockingQueue<Input> taken = new LinkedBlockingQueue<>();

  /** Starts a loop that takes all waiting inputs and then sleeps this long. */
  private void loop(long nanos) throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    WorkerThread.own("loop", true)
        .begin(
            mailbox.turns(),
            () -> {
              for (Mailbox.Mail mail = mailbox.poll(); mail != null; mail = mailbox.poll()) {
                taken.add(mail.input());
              }
              begun.countDown();
              return nanos;
            });
    begun.await();
  }

  @Test
  void inputWakesTheLoop() throws Exception {
    loop(HOUR);
    mailbox.put(INPUT);
    assertThat(taken.take()).isEqualTo(INPUT);
  }

  @Test
  void withdrawsOnlyTheFramesOfOneLink() {
    Input other = new Input.FrameArrived(new LinkId(2), new Frame.Ping(1), true);
    Input end = new Input.LinkDown(new LinkId(1), "gave way");
    mailbox.put(new Input.FrameArrived(new LinkId(1), new Frame.Ping(1), true));
    mailbox.put(other);
    mailbox.put(new Input.FrameArrived(new LinkId(1), new Frame.Ping(2), true));
    mailbox.put(end);

    mailbox.withdraw(new LinkId(1));

    assertThat(mailbox.waiting()).isEqualTo(2);
    assertThat(Stream.generate(mailbox::poll).limit(2))
        .extracting(Mailbox.Mail::input)
        .containsExactly(other, end);
  }

  @Test
  void quietInputWakesALongSleep() throws Exception {
    loop(HOUR);
    mailbox.putQuietly(QUIET_INPUT);
    assertThat(taken.take()).isEqualTo(QUIET_INPUT);
  }

  @Test
  void quietInputWaitsForAShortSleepToEnd() throws Exception {
    loop(Mailbox.LATER.toNanos());
    mailbox.putQuietly(QUIET_INPUT);
    assertThat(taken.take()).isEqualTo(QUIET_INPUT);
  }

  @Test
  void keepsOrderOfInputsFromBeforeTheLoopBegins() throws Exception {
    mailbox.putQuietly(QUIET_INPUT);
    mailbox.put(INPUT);
    loop(HOUR);
    assertThat(taken).containsExactly(QUIET_INPUT, INPUT);
    assertThat(mailbox.isEmpty()).isTrue();
  }

  @Test
  void losesNoInputWhileTheLoopFallsAsleep() throws Exception {
    int each = 20_000;
    loop(HOUR);
    for (int sender = 0; sender < 2; sender++) {
      Thread.ofPlatform().daemon().start(() -> send(each));
    }
    for (int i = 0; i < 2 * each; i++) {
      assertThat(taken.take()).isNotNull();
    }
  }

  private void send(int count) {
    for (int i = 0; i < count; i++) {
      if (i % 2 == 0) {
        mailbox.put(INPUT);
      } else {
        mailbox.putQuietly(QUIET_INPUT);
      }
    }
  }

  @Test
  void questionOfABusyNodeIsRefused() {
    while (mailbox.waiting() < Mailbox.MAX_WAITING) {
      mailbox.put(INPUT);
    }

    assertThatThrownBy(mailbox.ask(Input.NodeAsked::new)::get)
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("the node is busy")
        .cause()
        .satisfies(refusal -> assertThat(refusal.getStackTrace()).isEmpty());

    mailbox.poll();
    assertThat(mailbox.ask(Input.NodeAsked::new)).isNotDone();
  }

  @Test
  void requestAfterTheEndFails() {
    mailbox.close();
    assertThatThrownBy(mailbox.ask(Input.NodeAsked::new)::get)
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("the node has stopped");
  }
}
