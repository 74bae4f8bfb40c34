package dev.sorcha.peer.app.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class JvmProfileTest {

  @Test
  void leafThatTheLauncherHasMissedNamesTheSetting() {
    assertThat(JvmProfile.advice("full", true, Map.of()).orElseThrow())
        .endsWith("SORCHA_PEER_RUNTIME=leaf");
  }

  @Test
  void suitableFlagsAnOperatorsChoiceAndAnotherLauncherGetNoAdvice() {
    assertThat(JvmProfile.advice("leaf", true, Map.of())).isEmpty();
    assertThat(JvmProfile.advice("full", true, Map.of("SORCHA_PEER_RUNTIME", "full"))).isEmpty();
    assertThat(JvmProfile.advice("", true, Map.of())).isEmpty();
  }
}
