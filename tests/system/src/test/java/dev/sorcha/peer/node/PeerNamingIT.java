package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.support.OpenSsl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sorcha.peer.discovery.OriginalPeerDiscovery.PeerInfo;
import sorcha.peer.discovery.OriginalPeerDiscovery.RegisterPeerRequest;

/** Peers have names outside private networks, and only a certified name selects a peer. */
@Tag("system")
final class PeerNamingIT {

  @TempDir private Path root;
  @AutoClose private Nodes nodes;

  @BeforeEach
  void open() {
    nodes = new Nodes(root);
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void bothEndsOfEveryTransportLearnAClaimedName(Transport transport) throws Exception {
    PeerNode alder = nodes.start(using(transport, settings("alder", "alder")));
    PeerNode birch = nodes.start(using(transport, settings("birch", "Björk 東京", alder)));

    awaitPeer("alder", birch.id().shortHex() + "  \"Björk_東京\"?");
    awaitPeer("birch", alder.id().shortHex() + "  \"alder\"?");

    CommandRun refused = run("birch", "ping alder");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).contains("is not a certified name", alder.id().hex());
  }

  @Test
  void certifiedNameSelectsItsHolderWhateverOthersClaim() throws Exception {
    assumeTrue(OpenSsl.isThere(), "needs openssl");
    request("ca", "-subj /CN=Company");
    PeerNode alder = nodes.start(certified("/CN=alder", settings("alder", "alder")));
    PeerNode birch =
        nodes.start(certified("/O=Acme,Inc./CN=birch", settings("birch", "host-7", alder)));
    PeerNode namesake = nodes.start(settings("namesake", "birch", alder));

    awaitPeer("alder", birch.id().shortHex() + "  birch ");
    awaitPeer("alder", namesake.id().shortHex() + "  \"birch\"?");
    awaitPeer("birch", alder.id().shortHex() + "  alder ");

    // In a pipe, the name adds no field to a line that had only the ID.
    assertThat(run("alder", "ping birch").out()).startsWith("reply from " + birch.id().shortHex());
    assertThat(run("alder", "events").out())
        .contains("peer=" + birch.id().shortHex())
        .doesNotContain("birch\"?");
    assertThat(nodes.read(alder, "events")).contains("Connected to birch ");
    assertThat(run("alder", "peers rm --dry-run birch").out()).contains(birch.id().hex());
    assertThat(run("alder", "ping host-7").exitCode()).isEqualTo(2);
    assertThat(run("alder", "status").out()).doesNotContain("(private)");
  }

  @Test
  void nameOfALegacyPeerIsShortenedAndStaysText() throws Exception {
    assumeTrue(OpenSsl.isThere(), "needs openssl");
    PeerNode alder = nodes.start(settings("alder", "alder"));
    try (LegacyPeer peer = new LegacyPeer(root.resolve("legacy"), alder.peerAddress())) {
      PeerInfo.Builder info =
          PeerInfo.newBuilder()
              .setPeerId("=a\u001b[2J\n\u202e<b>" + "x".repeat(5_000))
              .setAddress("127.0.0.1")
              .setPort(peer.port());
      var _ =
          peer.discovery.registerPeer(RegisterPeerRequest.newBuilder().setPeerInfo(info).build());

      String name = "=a?[2J??<b>" + "x".repeat(53);
      awaitPeer("alder", "\"=a?[2J??<b>x");
      assertThat(nodes.read(alder, "names")).contains('"' + name + "\",\"certified\":false");
      assertThat(run("alder", "peers --output csv").out()).contains(",'" + name + ",false");
    }
  }

  private NodeSettings settings(String folder, String name, PeerNode... bootstrap) {
    return nodes
        .settings(folder, bootstrap)
        .with(changes -> {
          changes.name = name;
          changes.localListeners = true;
        });
  }

  private static NodeSettings using(Transport transport, NodeSettings settings) {
    return settings.with(changes -> {
      changes.served = transport == Transport.REST ? Set.of(transport) : changes.served;
      changes.link = changes.link.withLadder(changes.link.ladder().withPreferred(transport));
    });
  }

  /** Gives a node a certificate of the authority. The network stays open to other peers. */
  private NodeSettings certified(String subject, NodeSettings settings) throws Exception {
    String file = settings.dataDir().getFileName().toString();
    Path authority = root.resolve("ca.pem");
    request(
        file,
        "-subj %s -CA %s -CAkey %s -addext basicConstraints=CA:FALSE"
            .formatted(subject, authority, root.resolve("ca.key")));
    Path own = root.resolve(file + ".key");
    Files.writeString(own, Files.readString(own) + Files.readString(root.resolve(file + ".pem")));
    return settings.with(changes ->
        changes.security =
            new SecuritySettings(
                "",
                Optional.of(SecuritySettings.Trust.OPEN),
                Optional.empty(),
                Optional.of(own),
                "",
                Optional.of(authority),
                Optional.empty(),
                ""));
  }

  private void request(String file, String options) throws Exception {
    String common = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2";
    OpenSsl.run(
        "%s -keyout %s.key -out %2$s.pem %s"
            .formatted(common, root.resolve(file), options)
            .split(" ", -1));
  }

  private void awaitPeer(String folder, String cells) {
    await()
        .atMost(Nodes.SOON)
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(run(folder, "peers --wide").out()).contains(cells));
  }

  private CommandRun run(String folder, String command) {
    return CommandRun.of((command + " --data-dir " + root.resolve(folder)).split(" ", -1));
  }
}
