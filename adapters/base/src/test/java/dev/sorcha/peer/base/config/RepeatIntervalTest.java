package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RepeatIntervalTest {

  @ParameterizedTest
  @CsvSource({"PT1H, PT30M", "P7D, P1D", "PT1S, PT1S"})
  void defaultIsHalfOfTheRetentionAndAtMostADay(Duration retention, Duration interval) {
    assertThat(TopicSettings.DEFAULT.valuesRepeat().with(retention)).contains(interval);
  }

  @Test
  void intervalThatIsSetIsObeyed() {
    Duration hour = Duration.ofHours(1);

    assertThat(RepeatInterval.of(Duration.ofDays(1)).with(hour)).contains(Duration.ofDays(1));
    assertThat(RepeatInterval.NEVER.with(hour)).isEmpty();
  }
}
