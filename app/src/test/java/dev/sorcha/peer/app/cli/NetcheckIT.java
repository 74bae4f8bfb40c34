package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.node.PeerNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output of netcheck. {@code AddressLabIT} tests it behind real NATs. */
@Tag("system")
final class NetcheckIT {

  @TempDir private Path root = Path.of("");
  @AutoClose private LocalNodes nodes = new LocalNodes(root);

  @BeforeEach
  void begin() {
    nodes = new LocalNodes(root);
  }

  @Test
  void loopbackNodeGetsReasonAndRemedy() throws Exception {
    nodes.start("alder", changes -> {});

    CommandRun told = nodes.run("alder", "netcheck");

    assertThat(told.exitCode()).isEqualTo(1);
    assertThat(told.out())
        .containsPattern("Interface +127\\.0\\.0\\.1")
        .containsPattern("VERDICT +This machine only")
        .containsPattern("FIX +listen beyond it: remove ListenAddress, .* Security.Trust: open\n$");
  }

  @Test
  void linkedBranchPassesUnlessTheInboundCheckIsRequested() throws Exception {
    int hub = nodes.start("hub", changes -> {}).peerAddress().port();
    CommandRun alone = nodes.run("hub", "netcheck", "--outbound", "--timeout", "1");
    nodes.start("branch", changes -> changes.bootstrap = LocalNodes.at(hub));

    CommandRun outbound = nodes.run("branch", "netcheck", "--outbound");
    CommandRun plain = nodes.run("branch", "netcheck", "--timeout", "1");
    CommandRun inbound = nodes.run("branch", "netcheck", "--inbound", "--timeout", "1");

    assertThat(alone.exitCode()).isEqualTo(1);
    assertThat(alone.out())
        .contains("has opened no stream")
        .containsPattern("FIX +check that it has a hub");
    assertThat(outbound.exitCode()).isZero();
    assertThat(outbound.out()).contains("has opened a stream").doesNotContain("FIX");
    assertThat(plain.exitCode()).as(plain.out()).isZero();
    assertThat(plain.out()).contains("all that a branch needs", "--inbound").doesNotContain("FIX");
    assertThat(inbound.exitCode()).isEqualTo(1);
    assertThat(inbound.out()).contains("check it with --outbound");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void linkedNodeThatPeersShouldDialFailsIfTheyCannot(boolean isAuthority) throws Exception {
    if (isAuthority) {
      assertThat(nodes.run("second", "network", "create", "acme", "--open").exitCode()).isZero();
    }
    int hub = nodes.start("hub", changes -> {}).peerAddress().port();
    nodes.start(
        "second",
        changes -> {
          changes.bootstrap = LocalNodes.at(hub);
          changes.externalHost = isAuthority ? "" : "127.0.0.1";
        });
    assertThat(nodes.run("second", "netcheck", "--outbound").exitCode()).isZero();

    CommandRun told = nodes.run("second", "netcheck", "--timeout", "1");

    assertThat(told.exitCode()).as(told.out()).isEqualTo(1);
    assertThat(told.out()).containsPattern("FIX +listen beyond it");
  }

  @Test
  void invitedMemberPassesOnlyWhileItReachesItsHub() throws Exception {
    nodes.run("hub", "network", "create", "acme");
    PeerNode hub = nodes.start("hub", changes -> {});
    String invitation = nodes.run("hub", "network", "invite", "--name", "shop").out().strip();
    nodes.run("shop", "network", "join", invitation);
    nodes.start("shop", changes -> {});
    Callable<Integer> check = () -> nodes.run("shop", "netcheck", "--timeout", "1").exitCode();

    await().atMost(Duration.ofMinutes(1)).until(check, code -> code == 0);
    hub.close();
    await().atMost(Duration.ofMinutes(1)).until(check, code -> code == 1);
  }

  private void startBranchOnRest(Transport... servedByHub) throws Exception {
    int hub =
        nodes.start("hub", changes -> changes.served = Set.of(servedByHub)).peerAddress().port();
    nodes.start(
        "branch",
        changes -> {
          changes.bootstrap = LocalNodes.at(hub);
          changes.served = Set.of(Transport.REST);
          changes.link =
              changes.link.withLadder(LadderConfig.DEFAULT.withPreferred(Transport.REST));
        });
  }

  @Test
  void branchWithAStreamOverRestPassesTheOutboundCheck() throws Exception {
    startBranchOnRest(Transport.values());

    CommandRun told = nodes.run("branch", "netcheck", "--outbound");

    assertThat(told.exitCode()).isZero();
    assertThat(told.out()).contains("by a stream over REST on").doesNotContain("FIX");
  }

  @Test
  void branchWithoutAStreamFailsTheOutboundCheck() throws Exception {
    startBranchOnRest(Transport.REST);

    CommandRun told =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(
                () -> nodes.run("branch", "netcheck", "--outbound", "--timeout", "1"),
                run -> run.out().contains("by REST on"));

    assertThat(told.exitCode()).isEqualTo(1);
    assertThat(told.out()).containsPattern("FIX +remove Communication.PreferredProtocol");
    assertThat(nodes.run("branch", "netcheck", "--timeout", "1").exitCode()).isEqualTo(1);
  }
}
