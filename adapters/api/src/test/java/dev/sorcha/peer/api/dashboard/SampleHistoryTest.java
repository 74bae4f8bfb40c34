package dev.sorcha.peer.api.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the samples for charts. */
final class SampleHistoryTest {

  private final SampleHistory history = new SampleHistory();

  @Test
  void keepsTenMinutesOfSecondsAndADayOfMinutes() {
    int seconds = (SampleHistory.MINUTES + 10) * 60;
    for (int i = 0; i < seconds; i++) {
      history.add(new SampleHistory.Sample(i * 1_000L, i, 0, 0, 0, 0, 0));
    }

    assertThat(history.seconds()).hasSize(SampleHistory.SECONDS);
    assertThat(history.seconds().getLast().at()).isEqualTo((seconds - 1) * 1_000L);
    assertThat(history.minutes()).hasSize(SampleHistory.MINUTES);
    assertThat(history.minutes())
        .allMatch(sample -> sample.at() % 60_000 == 0)
        .isSortedAccordingTo((a, b) -> Long.compare(a.at(), b.at()));
  }
}
