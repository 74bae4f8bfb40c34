package dev.sorcha.peer.api.listener;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class OpenStreamsTest {

  @Test
  void aFailedReadIsAnErrorUnlessTheStreamWasInterrupted() {
    IllegalStateException failure = new IllegalStateException("the read failed");
    OpenStreams.Writer writer =
        () -> {
          throw failure;
        };
    assertThatThrownBy(() -> OpenStreams.writeInterruptibly(writer)).isSameAs(failure);

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> OpenStreams.writeInterruptibly(writer))
        .isInstanceOf(InterruptedException.class);
  }
}
