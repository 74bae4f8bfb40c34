package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Reloaded;
import dev.sorcha.peer.base.facts.Setting;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReloadedTest {

  @Test
  void changeStartsFromTheDefaultThatWasInForce() {
    var usual = new Reloaded.Change("Age", "1h", "2d", "peer.yaml:1");

    Reloaded shown =
        new Reloaded(List.of(usual), List.of(), List.of())
            .withDefaultsOf(
                List.of(new Setting("Age", "7d", "default", "7d")),
                List.of(new Setting("Age", "2d", "peer.yaml:1", "7d")));

    assertThat(shown.changed())
        .containsExactly(new Reloaded.Change("Age", "7d", "2d", "peer.yaml:1"));
  }
}
