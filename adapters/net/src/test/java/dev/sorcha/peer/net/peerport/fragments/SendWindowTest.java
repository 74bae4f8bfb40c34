package dev.sorcha.peer.net.peerport.fragments;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SendWindowTest {

  private final SendWindow window = new SendWindow();
  private long nanos;

  private void deliver(int bytes, long millis) {
    window.onSent(bytes, nanos);
    nanos += Duration.ofMillis(millis).toNanos();
    window.onReceipt(0, nanos);
  }

  @Test
  void lineIsFastAfterALargeFragmentHasArrivedQuicklyAndUntilAQueueShows() {
    deliver(16 << 10, 1);
    deliver(100_000, 20);
    assertThat(window.isFast()).isFalse();

    deliver(100_000, 5);
    deliver(100_000, 200);
    assertThat(window.isFast()).isTrue();

    deliver(100_000, 2_000);
    assertThat(window.isFast()).isFalse();
  }
}
