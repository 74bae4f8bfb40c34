package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A founder and a branch that nobody can dial, and one hub. They listen on another loopback address
 * than the one that their peers see, which needs Linux.
 */
@Tag("system")
final class RelayIT {

  private static final int FOUNDER = 0;
  private static final int HUB = 1;
  private static final int BRANCH = 2;
  private static final JsonMapper JSON = JsonMapper.shared();

  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi().with(this::prepare);

  /** The founder can be dialled only until the hub has joined. */
  private void prepare(int number, NodeSettings.Changes changes) {
    boolean isMember = Files.exists(changes.dataDir.resolve("network"));
    if (number == BRANCH || (number == FOUNDER && isMember)) {
      changes.listenHost = "127.0.0.2";
      changes.externalHost = "127.0.0.1";
    }
    try {
      if (!isMember && number == FOUNDER) {
        Networks.create(
            changes.dataDir, "acme", "founder", List.of(), false, "", Duration.ofDays(1));
      } else if (!isMember) {
        String line = number == HUB ? invite("hub", FOUNDER) : invite("branch", HUB);
        Networks.tryToJoin(changes.dataDir, changes.security, line);
      }
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException("node " + number + " did not join", failed);
    }
  }

  private String invite(String name, int at) throws IOException, InterruptedException {
    String terms =
        "{\"name\":\"%s\",\"addresses\":[\"%s\"]}".formatted(name, network.node(at).address());
    return post(FOUNDER, "/network/invitations", terms).path("invitation").asString();
  }

  private JsonNode post(int node, String path, String body)
      throws IOException, InterruptedException {
    String response = LocalApi.call(network.node(node), "POST", path, body);
    assertThat(response).startsWith("20");
    return JSON.readTree(response.substring("200 ".length()));
  }

  private List<String> linked(int node) {
    return network.node(node).status().peers().stream()
        .filter(peer -> !peer.path().isEmpty())
        .map(peer -> peer.info().id().hex())
        .toList();
  }

  private Instant certificateEnd(int node) {
    try {
      return Members.certificateEnd(network.node(node));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Starts the hub and then the branch, and returns the branch once it is linked. */
  private TestNode joinBranch() {
    network.join();
    network.restart(FOUNDER);
    network.await(() ->
        CommandRun.of(network.node(HUB), "ping", "founder", "--require", "stream").exitCode() == 0);
    TestNode branch = network.join();
    network.await(() -> !linked(BRANCH).isEmpty());
    return branch;
  }

  @Test
  void expiredBranchRenewsThroughTheHub() throws Exception {
    TestNode branch = joinBranch();
    Instant end = Instant.now().minus(Duration.ofDays(3));
    Members.certify(network.node(FOUNDER), branch, Duration.ofDays(1), end);
    String missed = network.node(FOUNDER).submit(RandomBytes.of(500, 1));

    network.restart(BRANCH);

    network.awaitEverywhere(missed);
    assertThat(certificateEnd(BRANCH)).isAfter(Instant.now());
    assertThat(linked(BRANCH)).containsExactly(network.node(HUB).id());
  }

  @Test
  void strictWaitOfTheCommandNeverSettlesForFewerCopies(@TempDir Path folder) throws Exception {
    network.join();
    network.awaitLinked();
    TestNode hub = network.node(HUB);
    String file = Files.writeString(folder.resolve("body"), "two members").toString();

    assertThat(CommandRun.of(hub, "submit", file, "--wait", "custody").exitCode()).isZero();
    assertThat(CommandRun.of(hub, "submit", file, "--wait", "strict", "--timeout", "1s").exitCode())
        .isEqualTo(ExitCode.TIMED_OUT);
    assertThat(
            CommandRun.of(hub, "submit", file, "--wait=custody", "--copies=3", "--timeout=1s")
                .exitCode())
        .isEqualTo(ExitCode.TIMED_OUT);
    assertThat(CommandRun.of(hub, "submit", file, "--wait", "strict", "--copies", "2").exitCode())
        .isZero();
  }

  @Test
  void membersThatCannotDialEachOtherJoinConfirmPingAndRenew(@TempDir Path late) throws Exception {
    TestNode branch = joinBranch();

    JsonNode receipt = post(BRANCH, "/transactions?wait=strict", "from the branch");
    assertThat(receipt.get("reached").asBoolean()).isTrue();
    assertThat(receipt.get("nodes"))
        .extracting(JsonNode::asString)
        .containsExactly(branch.id(), network.node(HUB).id(), network.node(FOUNDER).id());
    assertThat(post(FOUNDER, "/transactions?wait=custody", "from the founder").get("nodes"))
        .hasSize(3);
    String file = Files.writeString(late.resolve("body"), "from a command").toString();
    assertThat(CommandRun.of(branch, "submit", file, "--wait", "strict").exitCode()).isZero();

    CommandRun ping = CommandRun.of(branch, "ping", "founder", "--require", "relay");
    assertThat(ping.out()).contains("reply from founder", "by relay", "hub");
    assertThat(ping.exitCode()).isZero();

    assertThat(linked(BRANCH)).containsExactly(network.node(HUB).id());

    post(BRANCH, "/network/key", "{}");
    branch.peer().awaitStop();
    assertThat(CommandRun.of(network.node(FOUNDER), "ping", "branch").out())
        .contains("no reply from branch");
    String unused = invite("late", HUB);

    // The only hub cannot be a guest. After the failure it renews at once, over its link.
    Instant firstEnd = certificateEnd(HUB);
    assertThat(LocalApi.call(network.node(HUB), "POST", "/network/key", "{}")).startsWith("409");
    network.await(() -> certificateEnd(HUB).isAfter(firstEnd));

    network.kill(FOUNDER);
    network.await(() -> linked(HUB).isEmpty());
    assertThatThrownBy(() -> Networks.tryToJoin(late, SecuritySettings.DEFAULT, unused))
        .hasMessageContaining("no relay has a link to it");
  }
}
