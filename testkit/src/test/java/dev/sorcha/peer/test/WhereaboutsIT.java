package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commands say where a transaction is now, whatever this node has seen or forgotten. */
@Tag("system")
final class WhereaboutsIT {

  /** The other nodes accept ten bytes, and nobody shares receive times. */
  @RegisterExtension
  static final TestNetwork network =
      TestNetwork.of(3)
          .withApi()
          .with((number, changes) -> {
            changes.outbox = OutboxConfig.DEFAULT.withAttempts(1);
            if (number > 0) {
              changes.gossip = changes.gossip.withMaxTransactionBytes(10);
            }
          });

  private static CommandRun run(int node, String... command) {
    return CommandRun.of(network.node(node), command);
  }

  private static String row(int node, String state) {
    return "(?m)^" + network.node(node).id().substring(0, 10) + " +" + state;
  }

  private static void restartAlder() {
    network.restart(0);
    network.awaitLinked();
  }

  @Test
  void holdersAreKnownAfterARestartAndAnAbsentPeerIsUnknown() {
    String hash = network.node(0).submit("short".getBytes(UTF_8));
    network.awaitEverywhere(hash);
    network.await(() -> run(0, "tx", hash).out().contains("in-custody"));
    restartAlder();

    assertThat(run(0, "tx", hash).out())
        .contains("held by 2 of 2 connected peers", "submitted here");
    assertThat(run(0, "tx", hash, "--output", "json").out()).contains("\"reached\":2");
    assertThat(run(0, "trace", hash).out())
        .containsPattern(row(1, "yes"))
        .containsPattern(row(2, "yes"));

    network.kill(2);
    network.await(() -> network.node(0).status().reachable() == 1);
    assertThat(run(0, "tx", hash).out()).containsPattern(row(2, "unknown"));
    network.restart(2);
    network.awaitLinked();
  }

  @Test
  void nodeThatLacksItNamesTheHolder() {
    String hash = buried("too long for the others");

    for (String command : new String[] {"tx", "trace"}) {
      CommandRun run = run(1, command, hash);
      // The trace has the announcement that this node has refused.
      assertThat(run.exitCode())
          .isEqualTo(command.equals("tx") ? ExitCode.NOT_FOUND : ExitCode.FAILED);
      assertThat(run.out()).containsPattern(row(0, "yes")).containsPattern(row(2, "no"));
      assertThat(run(1, command, hash, "--output", "json").out()).contains("\"here\":\"lacks\"");
    }
    assertThat(run(0, "tx", hash).out()).containsPattern(row(1, "no +.*refused it: larger"));
    run(0, "dead", "discard", hash);
  }

  @Test
  void discardedDeadLetterIsDiscardedAlsoAfterARestart() {
    String hash = buried("too long, and given up");

    CommandRun discard = run(0, "dead", "discard", hash);

    assertThat(run(0, "tx", hash).out()).containsPattern("stage +discarded");
    assertThat(run(0, "status").out()).containsPattern("\\d+\\s+discarded");
    assertThat(discard.err()).contains("can still fetch");
    restartAlder();
    assertThat(run(0, "tx", hash, "--output", "json").out()).contains("\"stage\":\"discarded\"");
  }

  @Test
  void waitForCopiesSaysHowManyExist() {
    network.kill(2);
    network.await(() -> network.node(0).status().reachable() == 1);

    CommandRun run =
        run(0, "submit", "--text", "few", "--wait", "custody", "--copies", "3", "--timeout", "3s");
    network.restart(2);
    network.awaitLinked();

    assertThat(run.exitCode()).isEqualTo(ExitCode.TIMED_OUT);
    assertThat(run.err()).containsPattern("[12] of 3 copies").contains("The node keeps");
  }

  private static String buried(String text) {
    String hash = network.node(0).submit(text.getBytes(UTF_8));
    network.await(() -> run(0, "dead", "--quiet").lines().contains(hash));
    return hash;
  }
}
