package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the others treat a member between the end of its old key and its start with the new one. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class KeyChangeTest {

  /** Behind a proxy that rejects HTTP/2, the member's address is never verified. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void custodyWaitsForAMemberThatChangesItsKey(boolean isBehindAProxy) {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script ->
                assertThatCode(() -> submitDuringChange(script, isBehindAProxy))
                    .doesNotThrowAnyException());
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  private static void submitDuringChange(Script script, boolean isBehindAProxy) throws Exception {
    World world = script.lifetime.world;
    world.middlebox = Optional.of(Middlebox.rejectingHttp2(world)).filter(_ -> isBehindAProxy);
    var members = new Members(script.lifetime, () -> world.add(false, 1));
    var operators = new Operators(members);
    Member founder = members.machines.getFirst();
    Member changing = operators.join(operators.invite(founder, "second", 1));
    operators.join(operators.invite(founder, "third", 1));
    script.pass(Script.EXCHANGE);

    operators.changeKey(changing, false);
    script.stop(changing.host);
    script.submit(founder.host, 1, Duration.ofSeconds(10));
    Tracked submitted = world.ledger.all.getLast();
    assertThat(submitted.pending).containsKey(founder.host);

    script.restart(changing.host);
    script.pass(Script.EXCHANGE);
    assertThat(submitted.pending).isEmpty();
  }
}
