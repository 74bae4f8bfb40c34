package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.gossip.PushConfig;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Attacks that keep a transaction from a node: the attacker announces it before its submitter does.
 * Each runs against a node with the defence, and against one without.
 *
 * <p>The nodes push nothing, because a pushed body needs no request.
 */
@Tag("system")
final class HostileBodiesIT {

  private static final PushConfig NO_PUSHES =
      PushConfig.DEFAULT
          .withProviders(0)
          .withWindow(0)
          .withProviderWindow(0)
          .withCreditShared(0)
          .withSmallBytes(0)
          .withPushBytes(0)
          .withEarlyMost(0);

  static final GossipConfig USUAL = GossipConfig.DEFAULT.withPush(NO_PUSHES);

  /** Without timeouts of requests. */
  static final GossipConfig PATIENT =
      USUAL
          .withPullTimeout(Duration.ofDays(1))
          .withPush(NO_PUSHES.withLeastPatience(Duration.ofDays(1)));

  /** In which everything honest arrives; also on a busy machine. */
  private static final Duration A_WHILE = Duration.ofSeconds(3);

  private final Transaction wanted = Nodes.transaction(500, System.nanoTime());

  @TempDir Path root;
  @AutoClose private Nodes nodes = new Nodes(Path.of(""));

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  /** Answers each request in the same way, and remembers it. */
  static final class Announcer implements HostilePeer.Script {
    final Queue<TxId> asked = new ConcurrentLinkedQueue<>();
    private final boolean answers;

    Announcer(boolean answers) {
      this.answers = answers;
    }

    @Override
    public void hears(HostilePeer self, LinkId link, Frame frame) {
      if (frame instanceof Frame.Get(var ids)) {
        asked.addAll(ids);
        if (answers) {
          ids.forEach(id -> self.send(link, new Frame.Body(id, Transaction.of(new byte[] {1}))));
        }
      }
    }
  }

  /**
   * An attacker announces transactions, the last of which is wanted. When the node has asked for
   * one, an honest peer submits the wanted one.
   */
  private void attack(PeerNode victim, List<TxId> announced, Announcer script) throws Exception {
    PeerNode honest =
        nodes.start(nodes.settings("honest", victim).with(changes -> changes.gossip = USUAL));
    Nodes.awaitReachable(1, honest);
    try (HostilePeer attacker =
        new HostilePeer(root.resolve("attacker"), List.of(victim), script)) {
      await().atMost(Nodes.SOON).until(() -> attacker.links() == 1);
      for (int from = 0; from < announced.size(); from += Frame.MAX_ANNOUNCED) {
        int to = Math.min(announced.size(), from + Frame.MAX_ANNOUNCED);
        attacker.sendAll(
            new Frame.Announce(
                announced.subList(from, to).stream().map(id -> new Announcement(id, 500)).toList(),
                false));
      }
      await().atMost(Nodes.SOON).until(() -> !script.asked.isEmpty());
      Nodes.submit(honest, wanted);
      awaitOutcome(victim);
    }
  }

  /** Set by each test. */
  private boolean defended;

  private void awaitOutcome(PeerNode victim) {
    if (defended) {
      Nodes.awaitHeld(wanted, victim);
    } else {
      await("the attack works")
          .during(A_WHILE)
          .atMost(A_WHILE.multipliedBy(2))
          .until(() ->
              Nodes.find(victim, wanted.id())
                  .filter(found -> Arrays.equals(found.bytes(), wanted.bytes()))
                  .isEmpty());
    }
  }

  private PeerNode victim(GossipConfig gossip) throws StartException {
    return nodes.start(nodes.settings("victim").with(changes -> changes.gossip = gossip));
  }

  /** Threat A2. The defence is the timeout of a request. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void silentAnnouncerDelaysTransactionUntilTimeout(boolean isDefended) throws Exception {
    defended = isDefended;
    attack(victim(defended ? USUAL : PATIENT), List.of(wanted.id()), new Announcer(false));
  }

  /**
   * Threat A3. The defence is a limit for the requests to one peer. Neither node has timeouts, so
   * that requests for invented transactions last.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void inventedTransactionsTakeOnlyOnePeersRequests(boolean isDefended) throws Exception {
    defended = isDefended;
    GossipConfig gossip = PATIENT.withInFlightPerPeer(10).withInFlightTotal(defended ? 20 : 10);
    List<TxId> invented =
        IntStream.range(0, 6_000).mapToObj(i -> new TxId(i, System.nanoTime(), 0, 0)).toList();
    attack(victim(gossip), invented, new Announcer(false));
  }

  /** Threat A4. The defence is the hash of each body. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void wrongBytesAreNotTakenForTheTransaction(boolean isDefended) throws Exception {
    defended = isDefended;
    UnaryOperator<Input> believes =
        input ->
            input instanceof Input.FrameArrived(var link, Frame.Body(var id, var body), var ours)
                ? new Input.FrameArrived(
                    link,
                    new Frame.Body(id, Transaction.joined(id, new ArrayList<>(Chunk.allOf(body)))),
                    ours)
                : input;
    PeerNode victim =
        nodes.startGullible(
            nodes.settings("victim").with(changes -> changes.gossip = USUAL),
            Gullible.who(defended ? UnaryOperator.identity() : believes));
    Announcer script = new Announcer(true);
    attack(victim, List.of(wanted.id()), script);
    assertThat(script.asked).containsOnlyOnce(wanted.id());
  }
}
