package dev.sorcha.peer.sim.scenario;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An attempt to surround one node of 100 (threat S1). {@link LongMembershipTest} has more. */
@Tag("system")
class EclipseTest {

  @Test
  void keepsAnHonestLinkAgainstSevenNetGroupsAndTwoHostileBootstrapNodes() {
    Runs.run(new Eclipse(100, 1, 7, 112, 5, 2, Duration.ofMinutes(2)));
  }
}
