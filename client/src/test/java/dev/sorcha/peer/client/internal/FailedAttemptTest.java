package dev.sorcha.peer.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FailedAttemptTest {

  @Test
  void requestToRetryAtOnceCausesNoBusyLoop() {
    assertThat(new FailedAttempt(503, "HTTP_503", 0).pauseMillis(3)).isEqualTo(800);
  }
}
