package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** In an idle network, no member holds retention back for transactions that it has. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class IdleCursorTest {

  @Test
  void cursorPassesTransactionsThatARoundNamedBeforeTheyArrived() {
    Script.check(
        Scenario.small(true, 1).with(Mode.THIN_LINE),
        script -> {
          Node hub = script.start();
          script.start();
          Node branch = script.start();

          // A round falls into about one burst in five.
          for (int burst = 0; burst < 30; burst++) {
            script.submit(hub, 20, Duration.ofMillis(10));
            script.pass(Script.EXCHANGE.multipliedBy(2));

            assertThat(branch.running().orElseThrow().readers().values())
                .containsExactly(branch.history.standing().getLast().sequence);
          }
        });
  }
}
