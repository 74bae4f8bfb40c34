package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lives in which only a shop still has what the office has published. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class ReceivedRecoveryTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @Test
  void recallOfALostHubReachesTheSurvivorAndTheOtherShop() {
    Chain.check((script, chain) -> {
      Member survivor = chain.addHub("second");
      Node informed = chain.addShop("informed").host;
      Node other = chain.addShop("other").host;
      script.pass(MINUTE);
      script.stop(survivor.host);
      script.stop(other);
      script.publish(chain.office.host, 1);
      script.awaitAll(informed, script.envelopes());
      script.lifetime.faults.loseForGood(chain.office.host);

      script.restart(survivor.host);
      script.restart(other);

      script.awaitAll(survivor.host, script.envelopes());
      script.awaitAll(other, script.envelopes());
      chain.operators.takeOver(survivor);
      chain.operators.remove(survivor, "founder");
    });
  }

  /** The office publishes again before the shop returns, so the two streams have the same head. */
  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "1, true"})
  void restoredSoleHubGetsItsOwnMessagesBack(int messagesInBackup, boolean isUnnoticed) {
    Chain.check((script, chain) -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      Node office = chain.office.host;
      Node shop = chain.addShop("shop").host;
      script.publish(office, "orders", 0);
      script.publish(office, messagesInBackup);
      script.pass(Script.EXCHANGE);
      script.takeSnapshot(office);
      script.publish(office, 2);
      script.restart(office);
      script.publish(office, 1);
      script.awaitAll(shop, List.of(script.envelopes().getLast()));
      script.stop(shop);
      if (isUnnoticed) {
        script.rollBack(office);
      } else {
        script.lifetime.faults.restore(office);
      }
      script.pass(Script.EXCHANGE);
      script.publish(office, 1);

      script.restart(shop);
      script.pass(MINUTE);

      assertThat(script.envelopes()).allMatch(it -> office.holds(it.id()));
      assertThat(office.running().orElseThrow().topics.facts().unrecovered()).isEmpty();
      // The audit needs a second member that takes the hub's transactions into custody.
      chain.addHub("second");
    });
  }

  @Test
  void shopThatWasAwayForAWeekIsAskedOnlyAboutItsHubAndAnAbsentOneAndOffersNothing() {
    Chain.check((script, chain) -> {
      Node second = chain.addHub("second").host;
      Node shop = chain.addShop("shop").host;
      script.publish(chain.office.host, 1);
      script.publish(second, 1);
      script.pass(MINUTE);
      script.stop(shop);
      script.skip(Duration.ofDays(7));
      script.publish(second, 2);
      List<Comparison.Question> questions = new ArrayList<>();
      script.lifetime.world.network.onLinksOfLeaves =
          frame -> {
            if (frame instanceof Frame.History.Compare(_, var question)
                && !(question instanceof Comparison.AskEnds ends && ends.origin().isEmpty())) {
              questions.add(question);
            }
            return frame;
          };

      script.restart(shop);
      script.pass(MINUTE);
      assertThat(questions).hasSizeBetween(1, 2).allMatch(Comparison.AskEnds.class::isInstance);
      questions.clear();

      script.stop(second);
      script.pass(Script.EVICTION);
      assertThat(questions).hasSizeBetween(1, 2).allMatch(Comparison.AskEnds.class::isInstance);
      script.restart(second);
    });
  }
}
