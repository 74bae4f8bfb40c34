package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.Recon.Expired;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Nodes that remember 100 IDs, 52 of them in memory, name expired transactions, and report those
 * that they lack.
 */
final class MissedTransactionsTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final TxId MISSED = id(-1);

  private final TestNode node =
      new TestNode(
          NodeConfig.defaults(info(500)).withGossip(GossipConfig.DEFAULT.withSeenCapacity(52)));

  @Test
  void transactionsThatAreNoLongerOfferedAreNamedOnceWithTheirAges() {
    startsWith(42, 0);
    node.peerUp(1);

    assertThat(named(ticks(MINUTE)))
        .containsExactly(
            new Expired.Entry(id(0), Duration.ofMinutes(42).plusSeconds(1)),
            new Expired.Entry(id(1), Duration.ofMinutes(41).plusSeconds(1)));
  }

  @Test
  void historyFromArchivesIsNotNamed() {
    startsWith(42, 10);
    node.peerUp(1);

    assertThat(named(ticks(MINUTE))).isEmpty();
  }

  @Test
  void prunedTransactionIsNamedToLaterPeersToo() {
    startsWith(10, 0);
    PeerId first = node.peerUp(1);
    node.sends(first, new Frame.Get(List.of(id(4))));
    node.happens(new Input.Loaded(id(4), Optional.empty(), new LoadFor.Peer(first)));
    assertThat(named(ticks(MINUTE))).extracting(Expired.Entry::id).containsExactly(id(4));

    node.peerUp(2);
    assertThat(named(ticks(MINUTE))).extracting(Expired.Entry::id).containsExactly(id(4));
  }

  @Test
  void expiredTransactionThatTheNodeLacksIsReported() {
    startsWith(10, 0);
    node.sends(node.peerUp(1), expired(MISSED, MINUTE));

    assertThat(reports(ticks(MINUTE)))
        .singleElement()
        .extracting(NodeEvent.TransactionsMissed::ids)
        .isEqualTo(List.of(MISSED));
  }

  @Test
  void restartedNodeThatHasTheTransactionReportsNothing() {
    startsWith(10, 0);
    node.sends(node.peerUp(1), expired(id(9), MINUTE));

    assertThat(reports(ticks(MINUTE))).isEmpty();
  }

  @Test
  void newNodeHasMissedOnlyWhatFollowedItsFirstLink() {
    startsWith(0, 0);
    PeerId peer = node.peerUp(1);
    node.sends(peer, expired(MISSED, Duration.ofSeconds(1)));
    assertThat(reports(ticks(MINUTE))).isEmpty();

    node.sends(peer, expired(MISSED, Duration.ofSeconds(1)));
    assertThat(reports(ticks(MINUTE))).hasSize(1);
  }

  @Test
  void transactionThatTheNodeMayHaveForgottenIsNotReported() {
    startsWith(100, 0);
    node.sends(node.peerUp(1), expired(MISSED, Duration.ofMinutes(80)));

    assertThat(reports(ticks(MINUTE))).isEmpty();
  }

  @Test
  void transactionThatAnotherPeerServesIsNotReported() {
    Transaction transaction = Transaction.of(new byte[] {1, 2, 3});
    startsWith(10, 0);
    node.sends(node.peerUp(1), expired(transaction.id(), MINUTE));
    PeerId other = node.peerUp(2);
    node.announces(other, transaction);
    node.written();
    node.serves(other, transaction);
    node.happens(new Input.Kept(transaction.id()));

    assertThat(reports(ticks(MINUTE))).isEmpty();
  }

  @Test
  void lyingPeerCausesOneReportInFiveMinutes() {
    startsWith(10, 0);
    PeerId liar = node.peerUp(1);
    List<Effect> effects = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      node.sends(liar, expired(id(100 + i), Duration.ZERO));
      effects.addAll(ticks(MINUTE));
    }

    assertThat(reports(effects)).hasSize(2);
  }

  /** Starts with one transaction for each of the last minutes, the first ones from an archive. */
  @Test
  void lossIsReportedAlthoughTheClockWasSetBack() {
    startsWith(10, 0, START.plus(Duration.ofHours(1)));
    node.sends(node.peerUp(1), expired(MISSED, MINUTE));

    assertThat(reports(ticks(MINUTE))).hasSize(1);
  }

  private void startsWith(int count, int fromArchive) {
    startsWith(count, fromArchive, START);
  }

  private void startsWith(int count, int fromArchive, Instant stoppedAt) {
    List<Announcement> held =
        IntStream.range(0, count).mapToObj(i -> new Announcement(id(i), 1)).toList();
    List<StoredState.Arrival> arrivals =
        IntStream.range(0, count)
            .mapToObj(i ->
                new StoredState.Arrival(id(i), stoppedAt.minus(MINUTE.multipliedBy(count - i))))
            .toList();
    node.starts(
        new StoredState(List.of(), List.of(), held, List.of(), List.of(), Optional.empty())
            .with(new StoredState.History(fromArchive, arrivals, Optional.empty())));
    node.written();
  }

  private List<Effect> ticks(Duration time) {
    List<Effect> effects = new ArrayList<>();
    for (int second = 0; second < time.toSeconds(); second++) {
      node.passes(Duration.ofSeconds(1));
      node.fired(new Timer.ReconcileDue());
      effects.addAll(node.written());
    }
    return effects;
  }

  private static List<Expired.Entry> named(List<Effect> effects) {
    List<Expired.Entry> entries = new ArrayList<>();
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send send && send.frame() instanceof Expired expired) {
        entries.addAll(expired.entries());
      }
    }
    return entries;
  }

  private static List<NodeEvent.TransactionsMissed> reports(List<Effect> effects) {
    return Samples.events(NodeEvent.TransactionsMissed.class, effects);
  }

  private static Expired expired(TxId id, Duration age) {
    return new Expired(List.of(new Expired.Entry(id, age)));
  }

  private static TxId id(int number) {
    return TxId.hash(new byte[] {(byte) number});
  }
}
