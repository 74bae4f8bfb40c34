package dev.sorcha.peer.node;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Attackers with many identities, against a node with the defence and against one without.
 *
 * <p>Loopback has no net groups. {@code EclipseTest} shows an eclipse by addresses in many of them.
 */
@Tag("system")
final class SybilsIT {

  private static final int PLACES = 4;

  /** In which everything honest happens; also on a busy machine. */
  private static final Duration A_WHILE = Duration.ofSeconds(4);

  /** A node of a large network: it dials one peer. */
  private static final LinkConfig LARGE =
      LinkConfig.DEFAULT.withLinkAllUpTo(0).withLinkAllAtRestUpTo(0).withOutbound(1);

  @TempDir Path root;
  private Nodes nodes = new Nodes(Path.of(""));
  private final List<HostilePeer> sybils = new ArrayList<>();

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @AfterEach
  void end() {
    sybils.forEach(HostilePeer::close);
    nodes.close();
  }

  /**
   * Threat S1: the node's only bootstrap node belongs to the attacker when it starts again. The
   * defence is that it remembers its peers. Nobody can dial the node.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restartedNodeFindsItsOldPeer(boolean defended) throws Exception {
    PeerNode honest = nodes.start(large("honest", Duration.ZERO));
    List<PeerInfo> named = new ArrayList<>();
    List<PeerAddress> at = new ArrayList<>();
    for (int i = 0; i < PLACES; i++) {
      HostilePeer sybil =
          new HostilePeer(root.resolve("sybil-" + i), new Withholder(named), List.of());
      sybils.add(sybil);
      at.add(sybil.listen());
      named.add(HostilePeer.info(sybil.id, "127.0.0.1", at.getLast().port()));
    }
    NodeSettings settings =
        large("node", Duration.ZERO)
            .with(changes -> {
              changes.served = Set.of();
              // One for the bootstrap node.
              changes.link = LARGE.withOutbound(2);
            });
    PeerNode before = nodes.start(startingAt(settings, honest.peerAddress()));
    Nodes.awaitReachable(1, before);
    before.close();
    if (!defended) {
      Files.delete(settings.dataDir().resolve("peers.db"));
    }

    PeerNode node = nodes.start(startingAt(settings, at.getFirst()));
    await().atMost(Nodes.SOON).until(() -> sybils.stream().anyMatch(one -> one.links() > 0));

    assertArrives(defended, honest, node);
  }

  private static NodeSettings startingAt(NodeSettings settings, PeerAddress bootstrap) {
    return settings.with(
        changes -> changes.bootstrap = List.of(new BootstrapNode(bootstrap, Optional.empty())));
  }

  /** Submits a transaction, which arrives only at a defended node. */
  private static void assertArrives(boolean defended, PeerNode from, PeerNode to) {
    assertArrives(defended, from, to, Nodes.transaction(500, System.nanoTime()));
  }

  private static void assertArrives(
      boolean defended, PeerNode from, PeerNode to, Transaction body) {
    Nodes.submit(from, body);
    if (defended) {
      Nodes.awaitHeld(body, to);
    } else {
      await("the attack works")
          .during(A_WHILE)
          .atMost(A_WHILE.multipliedBy(2))
          .until(() -> Nodes.find(to, body.id()).isEmpty());
    }
  }

  /**
   * Threat S2. The defence is that a full node closes a link of the most crowded net group for a
   * peer without links.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void isolatedPeerGetsThePlaceOfASybil(boolean defended) throws Exception {
    UnaryOperator<Input> makesNoRoom =
        input ->
            input instanceof Input.FrameArrived(var link, Frame.Hello hello, var ours)
                ? new Input.FrameArrived(link, new Frame.Hello(hello.self(), hello.agent()), ours)
                : input;
    PeerNode full =
        nodes.startGullible(
            nodes
                .settings("full")
                .with(changes -> changes.link = LinkConfig.DEFAULT.withMaxInbound(PLACES)),
            Gullible.who(defended ? UnaryOperator.identity() : makesNoRoom));
    for (int i = 0; i < PLACES; i++) {
      sybils.add(
          new HostilePeer(
              root.resolve("sybil-" + i),
              new HostilePeer.Script() {},
              List.of(full.peerAddress()),
              "127.0.0.66"));
    }
    await().atMost(Nodes.SOON).until(() -> Nodes.status(full).reachable() == PLACES);

    // Nobody can dial it, like a node behind NAT.
    PeerNode newcomer =
        nodes.start(nodes.settings("newcomer", full).with(changes -> changes.served = Set.of()));

    assertArrives(defended, full, newcomer);
  }

  /**
   * Threat S3. The defence is an audit connection. The node has one link, to a peer that withholds
   * everything.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void auditConnectionFindsWithheldTransactions(boolean defended) throws Exception {
    PeerNode honest = nodes.start(large("honest", Duration.ZERO));
    HostilePeer withholder =
        new HostilePeer(
            root.resolve("withholder"),
            new Withholder(
                List.of(HostilePeer.info(honest.id(), "127.0.0.1", honest.peerAddress().port()))),
            List.of());
    sybils.add(withholder);
    PeerAddress at = withholder.listen();
    PeerNode node =
        nodes.start(
            startingAt(large("node", defended ? Duration.ofSeconds(1) : Duration.ZERO), at));
    await().atMost(Nodes.SOON).until(() -> withholder.links() == 1);

    assertArrives(defended, honest, node);
  }

  /**
   * Threat S4: four attackers for each honest node, each with another attack. One announces the
   * transaction before its submitter does. Of the defences, the control lacks the timeout of
   * requests.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void transactionsArriveAmongFourSybilsPerHonestNode(boolean defended) throws Exception {
    PeerNode first =
        nodes.start(
            nodes.settings("first").with(changes -> changes.gossip = HostileBodiesIT.USUAL));
    PeerNode second =
        nodes.start(
            nodes
                .settings("second", first)
                .with(changes ->
                    changes.gossip = defended ? HostileBodiesIT.USUAL : HostileBodiesIT.PATIENT));
    Nodes.awaitReachable(1, first, second);
    List<HostilePeer.Script> scripts = new ArrayList<>(HostileScripts.all().values());
    HostileBodiesIT.Announcer early = new HostileBodiesIT.Announcer(false);
    scripts.add(early);
    for (HostilePeer.Script script : scripts) {
      sybils.add(
          new HostilePeer(root.resolve("sybil-" + sybils.size()), List.of(first, second), script));
    }
    await()
        .atMost(Nodes.SOON)
        .until(() -> sybils.stream().allMatch(sybil -> sybil.opened.get() >= 2));

    Transaction body = Nodes.transaction(500, System.nanoTime());
    sybils
        .getLast()
        .sendAll(new Frame.Announce(List.of(new Announcement(body.id(), body.size())), false));
    await().atMost(Nodes.SOON).until(() -> early.asked.size() >= 2);

    assertArrives(defended, first, second, body);
  }

  private NodeSettings large(String name, Duration visits) {
    return nodes
        .settings(name)
        .with(changes -> {
          changes.link = LARGE;
          changes.reconcile = ReconcileConfig.DEFAULT.withVisitInterval(visits);
        });
  }

  /** Names these peers when asked, and passes on nothing. */
  private record Withholder(List<PeerInfo> named) implements HostilePeer.Script {
    @Override
    public void hears(HostilePeer self, LinkId link, Frame frame) {
      if (frame instanceof Frame.AskPeers) {
        self.send(link, new Frame.Peers(List.copyOf(named), named.size()));
      }
    }
  }
}
