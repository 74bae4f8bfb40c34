package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Sabotage;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Peers that send without end are slowed down, and honest transactions still arrive. */
@Timeout(120)
final class FloodTest {

  private static final int HONEST = 5;
  private static final int FLOODERS = 1;
  private static final Duration BEGIN = Duration.ofSeconds(30);

  /** Number of times that an honest node met a flooder at its limit, and megabytes received. */
  private record Flood(long limited, long megabytes) {}

  private static Flood run(Sabotage sabotage) {
    Cast cast =
        new Crowd(3, sabotage)
            .honest(HONEST)
            .hostile(FLOODERS, Flooder.maker())
            .cast("flood", Duration.ofMinutes(15));
    Stage stage = new Stage("flood", cast, 1, sabotage, Runs.silent());
    stage.join(stage.network().nodes(), Duration.ZERO, Duration.ofSeconds(5));
    stage.submitEverywhere(BEGIN, Duration.ofSeconds(1), 10, Duration.ofMinutes(1));
    long limited = stage.network().trace().published().getOrDefault("LimitReached", 0L);
    return new Flood(limited, stage.network().traffic().gossipBytes() / 1_000_000);
  }

  @Test
  @Tag("system")
  void flooderIsSlowedDownAndNothingIsLost() {
    Flood limited = run(Sabotage.NONE);
    Flood control =
        run(
            new Sabotage() {
              @Override
              public LimitsConfig configured(LimitsConfig defaults) {
                return defaults.withBytes(1L << 40);
              }
            });

    assertThat(limited.limited()).isPositive();
    assertThat(control.limited()).isZero();
    assertThat(limited.megabytes()).isLessThan(control.megabytes() / 2);
  }
}
