package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the monitoring commands say on a sole hub and on its leaves. */
@Tag("system")
final class LeafStatusIT {

  private final Members members = new Members(Duration.ofDays(90));

  @RegisterExtension final TestNetwork network = members.network;

  private static String run(TestNode node, String command) {
    return CommandRun.of(node, command.split(" ")).out();
  }

  private void await(TestNode node, String command, String pattern) {
    network.await(
        () -> Pattern.compile(pattern).matcher(run(node, command)).find(),
        () -> "no " + pattern + " in:\n" + run(node, command));
  }

  @Test
  void stoppedLeafLacksOnlyTheMessagesOfItsTopicsAndRaisesNoWarning() {
    TestNode hub = network.node(0);
    TestNode open = members.joinLeaf("prices", "sales");
    TestNode closed = members.joinLeaf("prices", "sales");
    hub.publish("prices", "1");
    closed.awaitMessages("prices", 1);
    await(hub, "members", "only hub; 2 of 2 leaves online");
    // A link is enough to be online, but the outbox is known only from the leaf's first summary.
    await(hub, "members", "member-2 +\\w+ +\\w+ +0 ");

    closed.peer().close();
    for (int i = 0; i < 5; i++) {
      hub.publish("wages", "1");
    }
    hub.publish("prices", "2");
    hub.publish("prices", "3");

    // The leaf may have stopped before it acknowledged the first price.
    await(hub, "members", "member-2 +\\w+ +(left|silent) +0 +[23] ");
    await(hub, "members --traffic", "member-2 +[23] msg +\\d+ s +0 +- +\\d+ KB +\\d+ KB ");
    await(hub, "status", "leaves +1 linked");
    assertThat(run(hub, "members --output json"))
        .contains("member.leaf-away")
        .doesNotContain("member.left", "member.silent");
    assertThat(run(hub, "members --certificates")).containsPattern("member-1 +leaf .* online");
    assertThat(run(open, "members"))
        .contains("This leaf reaches 1 hub")
        .doesNotContain("member-2", "no summary");
    assertThat(run(open, "netcheck")).contains("is a leaf").doesNotContain("metered");
    await(hub, "health", "only hub");

    assertThat(run(hub, "network invite --replace --name member-2")).isNotBlank();
    hub.publish("prices", "4");
    await(hub, "members --traffic", "member-2 +[34] msg ");
    // The next figure needs another health check, which has seen that the key is retired.
    hub.publish("prices", "5");
    hub.publish("prices", "6");
    await(hub, "members --traffic", "member-2 +[56] msg ");
    assertThat(run(hub, "members")).containsPattern("member-2 +\\w+ +(left|silent) +0 ");
  }
}
