package dev.sorcha.peer.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StoreConfigTest {

  @Test
  void errorNamesValueAndExpectedRange() {
    StoreConfig config = StoreConfig.DEFAULT;
    assertThatThrownBy(() -> config.withMaxBytes(1)).hasMessage("maxBytes: 1 (expected: >= 2)");
    assertThatThrownBy(() -> config.withMaxRows(0)).hasMessage("maxRows: 0 (expected: >= 1)");
    assertThatThrownBy(() -> config.withMaxBytes(Long.MAX_VALUE))
        .hasMessageContaining("expected: at most 4 TiB");
    RetentionLimits second = new RetentionLimits(Duration.ofSeconds(1), 1, 1);
    assertThatThrownBy(() -> config.withOwn(second))
        .hasMessage("own.age: PT1S (expected: >= peers.age, PT1H)");
  }

  @Test
  void outboxAndStoreHaveTheSameLimit() {
    assertThat(OutboxConfig.DEFAULT.maxBytes()).isEqualTo(StoreConfig.DEFAULT.maxQueuedBytes());
  }
}
