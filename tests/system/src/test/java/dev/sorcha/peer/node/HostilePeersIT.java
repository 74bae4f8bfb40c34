package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three honest nodes and two hostile peers, each linked to all of them: every honest transaction
 * arrives, and the events of a node name the peers with provable faults.
 */
@Tag("system")
final class HostilePeersIT {

  @TempDir static Path root;

  private static Nodes nodes;
  private static List<PeerNode> honest = List.of();

  @BeforeAll
  static void start() throws Exception {
    nodes = new Nodes(root);
    PeerNode first = nodes.start(settings("alder", GossipConfig.DEFAULT));
    PeerNode second = nodes.start(settings("birch", GossipConfig.DEFAULT, first));
    PeerNode third = nodes.start(settings("cedar", GossipConfig.DEFAULT, first));
    Nodes.awaitReachable(2, first, second, third);
    honest = List.of(first, second, third);
  }

  @AfterAll
  static void end() {
    nodes.close();
  }

  static Set<String> attacks() {
    return HostileScripts.all().keySet();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("attacks")
  void honestTransactionsArrive(String attack) throws Exception {
    HostilePeer.Script script = HostileScripts.of(attack);
    try (HostilePeer one = hostile(attack + "-one", honest, script);
        HostilePeer two = hostile(attack + "-two", honest, script)) {
      exchange();
      if (HostileScripts.PROVABLE.contains(attack)) {
        awaitNamed(one.id);
        awaitNamed(two.id);
      }
    }
    assertThat(accused()).as("honest peers").isEmpty();
  }

  @Test
  void honestTransactionsArriveDuringAllAttacks() throws Exception {
    List<HostilePeer> hostile = new ArrayList<>();
    try {
      for (String attack : attacks()) {
        hostile.add(hostile(attack + "-of-all", honest, HostileScripts.of(attack)));
      }
      exchange();
    } finally {
      hostile.forEach(HostilePeer::close);
    }
    assertThat(accused()).as("honest peers").isEmpty();
  }

  /** The control: without their limits, announcements fill the memory. */
  @Test
  void floodOfAnnouncementsStaysBelowItsLimitOnlyWithOne() throws Exception {
    GossipConfig unlimited =
        GossipConfig.DEFAULT.withAnnouncedTotal(10_000_000).withAnnouncedPerPeer(10_000_000);
    try (PeerNode open = nodes.start(settings("open", unlimited));
        PeerNode limited = nodes.start(settings("limited", GossipConfig.DEFAULT))) {
      try (HostilePeer attacker = hostile("flood", List.of(open, limited), HostileScripts.FLOOD)) {
        await()
            .atMost(Nodes.SOON)
            .until(
                () -> Nodes.status(open).pulling() > 2 * GossipConfig.DEFAULT.announcedPerPeer());
        assertThat(attacker.links()).isPositive();
        assertThat(Nodes.status(limited).pulling())
            .isBetween(1, GossipConfig.DEFAULT.announcedPerPeer());
      }
    }
  }

  /** The control: if one copy sufficed, a false ack would end the care for a transaction. */
  @Test
  void falseAckIsEnoughOnlyIfOneCopySuffices() throws Exception {
    OutboxConfig oneCopy = OutboxConfig.DEFAULT.withCustodyPeers(1);
    try (PeerNode open =
            nodes.start(nodes.settings("one-copy").with(changes -> changes.outbox = oneCopy));
        PeerNode careful = nodes.start("two-copies");
        HostilePeer liar = hostile("liar", List.of(open, careful), HostileScripts.FALSE_ACKS);
        HostilePeer silent =
            hostile("silent", List.of(open, careful), new HostilePeer.Script() {})) {
      Nodes.awaitReachable(2, open, careful);
      Transaction body = Nodes.transaction(300, System.nanoTime());
      Nodes.submit(careful, body);
      Nodes.submit(open, body);

      await().atMost(Nodes.SOON).until(() -> Nodes.status(open).outbox() == 0);

      assertThat(Nodes.status(careful).outbox()).isEqualTo(1);
      assertThat(liar.links() + silent.links()).isEqualTo(4);
    }
  }

  /**
   * Asks for this number of symbols in a round of reconciliation.
   *
   * @param sent how often it asked
   */
  private record Asker(int symbols, AtomicInteger sent) implements HostilePeer.Script {
    @Override
    public void attacks(HostilePeer self, LinkId link) {
      self.send(link, new Frame.Recon.Open(1, 0, 2, 3, 5, new Symbol(6, 7)));
    }

    @Override
    public void hears(HostilePeer self, LinkId link, Frame frame) {
      if (frame instanceof Frame.Recon.Open open) {
        // Otherwise the node's own round would come first.
        self.send(link, new Frame.Recon.Refused(open.round(), Frame.Recon.Refusal.BUSY));
      } else if (frame instanceof Frame.Recon.Symbols first && first.round() == 1) {
        self.send(link, new Frame.Recon.More(1, first.symbols().size(), symbols));
        sent.incrementAndGet();
      }
    }
  }

  /**
   * Threat A11. The control gets a negative number of symbols, as if the parser had not refused it.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void impossibleNumberStopsOnlyNodeWithoutCheck(boolean defended) throws Exception {
    UnaryOperator<Input> believes =
        input ->
            input instanceof Input.FrameArrived(var link, Frame.Recon.More more, var ours)
                ? new Input.FrameArrived(
                    link, new Frame.Recon.More(more.round(), more.from(), -3), ours)
                : input;
    Asker script = new Asker(defended ? -3 : 3, new AtomicInteger());
    try (PeerNode node =
            nodes.startGullible(
                nodes.settings("number-" + defended),
                Gullible.who(defended ? UnaryOperator.identity() : believes));
        HostilePeer attacker = hostile("number-" + defended, List.of(node), script)) {
      if (defended) {
        await().atMost(Nodes.SOON).until(() -> script.sent.get() > 5);
        Nodes.awaitReachable(1, node);
        assertThat(attacker.ended).hasValue(0);
      } else {
        await("the attack works").atMost(Nodes.SOON).until(() -> !node.isAlive());
      }
      assertThat(node.failure().isEmpty()).isEqualTo(defended);
    }
  }

  private static HostilePeer hostile(String name, List<PeerNode> targets, HostilePeer.Script script)
      throws Exception {
    HostilePeer peer = new HostilePeer(root.resolve("hostile-" + name), targets, script);
    await().atMost(Nodes.SOON).until(() -> peer.opened.get() >= targets.size());
    return peer;
  }

  private static NodeSettings settings(String name, GossipConfig gossip, PeerNode... bootstrap) {
    return nodes
        .settings(name, bootstrap)
        .with(changes -> {
          changes.localListeners = true;
          changes.gossip = gossip;
        });
  }

  private static int exchanges;

  /** Submits small, medium and large transactions at each node, and waits until all have them. */
  private static void exchange() {
    // Each exchange needs transactions that the nodes have not seen.
    long seed = 1_000L * ++exchanges;
    List<Transaction> sent = new ArrayList<>();
    for (int round = 0; round < 10; round++) {
      for (PeerNode node : honest) {
        Transaction body = Nodes.transaction(round == 5 ? 100_000 : 300, seed + sent.size());
        Nodes.submit(node, body);
        sent.add(body);
      }
    }
    Transaction large = Nodes.transaction(2 << 20, seed);
    Nodes.submit(honest.getFirst(), large);
    sent.add(large);
    sent.forEach(body -> Nodes.awaitHeld(body, honest.toArray(PeerNode[]::new)));
    assertThat(sent.stream().map(Transaction::id).distinct().map(TxId::hex)).hasSize(31);
  }

  /** Honest nodes that another one counts as faulty or limits. */
  private static List<PeerId> accused() {
    List<PeerId> ids = honest.stream().map(PeerNode::id).toList();
    List<PeerId> accused = new ArrayList<>();
    for (PeerNode node : honest) {
      NodeStatus status = Nodes.status(node);
      status.peers().stream()
          .filter(peer -> peer.score() < 0)
          .map(peer -> peer.info().id())
          .forEach(accused::add);
      accused.addAll(status.limited().keySet());
    }
    accused.retainAll(ids);
    return accused;
  }

  private static void awaitNamed(PeerId attacker) {
    PeerNode node = honest.getFirst();
    await()
        .alias("the events of " + node.name() + " name the attacker")
        .atMost(Nodes.SOON)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> names(nodes.read(node, "events?limit=1000"), attacker));
  }

  /** Whether an event about a violation or a limit names the peer. */
  private static boolean names(String events, PeerId peer) {
    return Arrays.stream(events.split("\"sequence\"", -1))
        .filter(event -> event.contains(peer.hex()))
        .anyMatch(event -> event.contains("peer-offended") || event.contains("limit-reached"));
  }
}
