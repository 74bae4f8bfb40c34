package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Transactions expire after ten minutes of uptime, however many runs that takes. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class ExpiryTest {
  @Test
  void memberThatRestartsEverySevenMinutesExpiresTransactionsInItsSecondRun() {
    Script.check(script -> {
      Node steady = script.start();
      Node till = script.start();
      List<Tracked> sales = script.submit(till, 3);
      List<Tracked> prices = script.submit(steady, 3);

      script.pass(Duration.ofMinutes(7));
      script.restart(till);
      script.pass(Duration.ofMinutes(2));
      assertThat(sales).allMatch(it -> till.holds(it.id()));
      assertThat(prices).allMatch(it -> till.holds(it.id()));

      script.pass(Duration.ofMinutes(2));
      assertThat(sales).noneMatch(it -> till.holds(it.id()) || steady.holds(it.id()));
      assertThat(prices).noneMatch(it -> till.holds(it.id()) || steady.holds(it.id()));
    });
  }
}
