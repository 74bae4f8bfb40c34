package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node that remembers 100 IDs offers only those that its peers can recognise. */
final class ForgottenIdsTest {

  private static final Transaction LATE = tx("late");
  private static final int CAPACITY = 100;
  private static final int IN_MEMORY = 52;
  private static final Duration YEAR = Duration.ofDays(365);

  private final TestNode node =
      new TestNode(
          NodeConfig.defaults(info(500))
              .withGossip(GossipConfig.DEFAULT.withSeenCapacity(IN_MEMORY)));

  private final List<Announcement> held = new ArrayList<>();

  @Test
  void onlyTheNewestTwoFifthsOfTheMemoryAreOffered() {
    startsWith(CAPACITY, i -> minutesAgo(CAPACITY - i), Optional.empty());

    assertThat(offeredTo(node.peerUp(1))).isEqualTo(held.subList(60, 100));
  }

  @Test
  void oldTransactionThatOnlyTheStoreRecognisesIsNotOfferedAgain() {
    startsWith(0, _ -> START, Optional.empty());
    PeerId source = node.peerUp(1);

    fetchesAgain(source, tx("old"), 40);
    fetchesAgain(source, tx("recent"), 39);

    assertThat(offeredTo(node.peerUp(2))).containsExactly(has(tx("recent")));
  }

  @Test
  void droppedDuplicateIsNeitherRelayedNorOfferedNorFetchedAgain() {
    startsWith(0, _ -> START, Optional.empty());
    PeerId source = node.peerUp(1);
    PeerId other = node.peerUp(2);
    node.sends(other, new Frame.Credit(false, 1 << 20));
    node.announces(source, tx("first"));
    node.written();
    node.serves(source, tx("first"));
    node.announces(source, LATE);
    node.written();

    node.serves(source, LATE);
    node.happens(new Input.Dropped(LATE.id(), LATE.size()));
    node.passes(Duration.ofSeconds(1));
    assertThat(sent(Frame.Announce.class))
        .flatMap(Frame.Announce::entries)
        .doesNotContain(has(LATE));

    node.announces(other, LATE);
    node.passes(Duration.ofSeconds(1));
    assertThat(node.framesTo(other, node.written())).noneMatch(Frame.Get.class::isInstance);
    assertThat(offeredTo(node.peerUp(3))).isEmpty();
  }

  @Test
  void droppedDuplicateIsAcknowledgedOnlyAfterItsOriginHasHadItStored() {
    startsWith(0, _ -> START, Optional.empty());
    PeerId origin = node.peerUp(1);
    node.pruned.add(LATE.id());
    node.sends(origin, TestNode.announce(true, LATE));
    node.written();
    node.serves(origin, LATE);
    node.happens(new Input.Dropped(LATE.id(), LATE.size()));
    node.happens(new Input.Flushed());
    node.passes(Duration.ofSeconds(1));
    assertThat(sent(Frame.Stored.class)).isEmpty();

    node.sends(origin, TestNode.announce(true, LATE));
    node.written();
    node.serves(origin, LATE);
    assertThat(node.written())
        .contains(new Effect.Save(new Change.Keep(LATE, origin, false, Change.Purpose.COPY)));

    node.happens(new Input.Kept(LATE.id()));
    node.passes(Duration.ofSeconds(1));
    assertThat(sent(Frame.Stored.class)).hasSize(1);
  }

  @Test
  void droppedLargeDuplicateIsAcknowledgedOnlyAfterItsOriginHasHadItStored() {
    Transaction film = Pieces.body(17, 1);
    startsWith(0, _ -> START, Optional.empty());
    PeerId origin = node.peerUp(1);
    node.pruned.add(film.id());
    node.sends(origin, TestNode.announce(true, film));
    assertThat(purposesWhileServing(origin, film)).containsExactly(Change.Purpose.DELIVERY);
    node.happens(new Input.Dropped(film.id(), film.size()));
    node.passes(Duration.ofSeconds(1));
    assertThat(sent(Frame.Stored.class)).isEmpty();

    node.sends(origin, TestNode.announce(true, film));
    assertThat(purposesWhileServing(origin, film)).containsExactly(Change.Purpose.COPY);

    node.happens(new Input.Kept(film.id()));
    node.passes(Duration.ofSeconds(1));
    assertThat(sent(Frame.Stored.class)).hasSize(1);
  }

  private List<Change.Purpose> purposesWhileServing(PeerId peer, Transaction body) {
    node.written();
    node.sends(peer, new Frame.Large.Contents(body.id(), Pieces.manifest(body)));
    for (int index = 0; index < Chunk.countOf(body.size()); index++) {
      node.happens(new Input.BatchEnded());
      node.sends(peer, new Frame.Large.Piece(body.id(), index, Pieces.of(body, index)));
      node.happens(new Input.Staged(body.id(), index));
    }
    List<Change> saved =
        only(Effect.Save.class, node.written()).stream().map(Effect.Save::change).toList();
    return saved.stream()
        .filter(Change.Large.Keep.class::isInstance)
        .map(it -> ((Change.Large.Keep) it).purpose())
        .toList();
  }

  private void fetchesAgain(PeerId source, Transaction body, long laterRecords) {
    node.announces(source, body);
    node.written();
    node.serves(source, body);
    node.happens(new Input.Kept(body.id(), true, true, laterRecords));
  }

  @Test
  void transactionsOlderThanAPeersMemoryAreOfferedOnlyToOthers() {
    startsWith(20, i -> minutesAgo(20 - i), Optional.empty());
    PeerId forgetful = node.peerUp(1);

    node.sends(forgetful, new Frame.Recon.Memory(minutesAgo(5), START, List.of()));

    assertThat(offeredTo(forgetful)).isEqualTo(held.subList(15, 20));
    assertThat(offeredTo(node.peerUp(2))).isEqualTo(held);
  }

  @Test
  void peersClockThatIsAheadWithholdsNothingRecent() {
    startsWith(20, i -> minutesAgo(20 - i), Optional.empty());
    PeerId peer = node.peerUp(1);

    node.sends(peer, new Frame.Recon.Memory(minutesAgo(5).plus(YEAR), START.plus(YEAR), List.of()));

    assertThat(offeredTo(peer)).isEqualTo(held.subList(15, 20));
  }

  @Test
  void ownClockThatJumpedAheadWithholdsNothingRecent() {
    node.passes(YEAR);
    startsWith(20, i -> minutesAgo(20 - i), Optional.empty());
    PeerId peer = node.peerUp(1);

    node.sends(peer, new Frame.Recon.Memory(minutesAgo(5), START, List.of()));

    assertThat(offeredTo(peer)).isEqualTo(held.subList(15, 20));
  }

  @Test
  void transactionDatedTooEarlyIsOfferedWithThoseBeforeIt() {
    startsWith(20, i -> i < 18 ? minutesAgo(20 - i) : Instant.EPOCH, Optional.empty());
    PeerId peer = node.peerUp(1);

    node.sends(peer, new Frame.Recon.Memory(minutesAgo(5), START, List.of()));

    assertThat(offeredTo(peer)).isEqualTo(held.subList(15, 20));
  }

  @Test
  void transactionsDatedByAWrongClockAreOfferedAfterARunThatThePeerRemembers() {
    startsWith(20, i -> minutesAgo(20 - i).minus(YEAR), Optional.empty());
    PeerId withSamples = node.peerUp(1);
    PeerId withoutSamples = node.peerUp(2);
    List<TxId> samples = samplesWith(1, 9);

    node.sends(withSamples, new Frame.Recon.Memory(minutesAgo(5), START, samples));
    node.sends(withoutSamples, new Frame.Recon.Memory(minutesAgo(5), START, List.of()));

    assertThat(offeredTo(withSamples)).isEqualTo(held.subList(8, 20));
    assertThat(offeredTo(withoutSamples)).isEmpty();
  }

  @Test
  void oldTransactionsThatThePeerGotAgainDoNotMakeTheirSuccessorsOffered() {
    startsWith(20, i -> minutesAgo(60 - i), Optional.empty());
    PeerId peer = node.peerUp(1);
    List<TxId> samples = samplesWith(3, 10);

    node.sends(peer, new Frame.Recon.Memory(minutesAgo(5), START, samples));

    assertThat(offeredTo(peer)).isEmpty();
  }

  /** A range of the held transactions between two that this node does not know. */
  private List<TxId> samplesWith(int from, int to) {
    List<TxId> samples = new ArrayList<>(List.of(TxId.hash(new byte[9])));
    held.subList(from, to).forEach(it -> samples.add(it.id()));
    samples.add(TxId.hash(new byte[8]));
    return samples;
  }

  @Test
  void samplesOfTheMemoryReachFromItsBeginningToTheNewestTransaction() {
    startsWith(CAPACITY, i -> minutesAgo(CAPACITY - i), Optional.empty());

    Frame.Recon.Memory memory = framesOnLinkUp().getFirst();

    assertThat(memory.now()).isEqualTo(START);
    assertThat(memory.samples())
        .hasSize(Frame.Recon.Memory.MAX_SAMPLES)
        .startsWith(held.get(50).id())
        .endsWith(held.getLast().id());
  }

  @Test
  void nodeSaysWhenTheNewestHalfOfItsMemoryBegan() {
    startsWith(CAPACITY, i -> minutesAgo(CAPACITY - i), Optional.empty());

    assertThat(memoryOnLinkUp()).containsExactly(minutesAgo(50));
  }

  @Test
  void nodeFarFromForgettingSetsNoLimit() {
    startsWith(50, i -> minutesAgo(50 - i), Optional.empty());

    assertThat(memoryOnLinkUp()).isEmpty();
  }

  @Test
  void youngNodeTakesOverTheLimitOfItsPeers() {
    startsWith(5, _ -> minutesAgo(1), Optional.empty());
    node.sends(node.peerUp(2), new Frame.Recon.Memory(minutesAgo(30), START, List.of()));

    assertThat(memoryOnLinkUp()).containsExactly(minutesAgo(30));
  }

  @Test
  void lyingPeerCannotMoveTheLimitPastTheFirstTransaction() {
    startsWith(5, _ -> minutesAgo(600), Optional.empty());
    node.sends(node.peerUp(2), new Frame.Recon.Memory(START, START, List.of()));

    assertThat(memoryOnLinkUp()).containsExactly(minutesAgo(600));
  }

  /** Old imports take the places of IDs on disk, but none in the core's set. */
  @Test
  void nodeWhoseStoreHasForgottenIdsSaysSo() {
    startsWith(3, _ -> minutesAgo(1), Optional.of(minutesAgo(9)));

    assertThat(memoryOnLinkUp()).containsExactly(minutesAgo(9));
  }

  @Test
  void nodeWhoseClockWentBackSetsNoLimit() {
    startsWith(CAPACITY, _ -> START.plus(YEAR), Optional.empty());

    assertThat(memoryOnLinkUp()).isEmpty();
  }

  private void startsWith(int count, IntFunction<Instant> at, Optional<Instant> remembersSince) {
    List<StoredState.Arrival> arrivals = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      TxId id = TxId.hash(new byte[] {(byte) i});
      held.add(new Announcement(id, 1));
      arrivals.add(new StoredState.Arrival(id, at.apply(i)));
    }
    node.starts(
        new StoredState(List.of(), List.of(), held, List.of(), List.of(), Optional.empty())
            .with(new StoredState.History(0, arrivals, remembersSince)));
    node.written();
  }

  private List<Announcement> offeredTo(PeerId peer) {
    Stream<TxId> fetched =
        Stream.of(tx("old"), tx("recent"), tx("first"), LATE).map(Transaction::id);
    return node.offersInRound(
        peer, Stream.concat(held.stream().map(Announcement::id), fetched).toList());
  }

  private List<Instant> memoryOnLinkUp() {
    return framesOnLinkUp().stream().map(Frame.Recon.Memory::since).toList();
  }

  private List<Frame.Recon.Memory> framesOnLinkUp() {
    node.dialledBy(1);
    node.saysHello(1);
    return sent(Frame.Recon.Memory.class);
  }

  private <T extends Frame> List<T> sent(Class<T> kind) {
    return node.written().stream()
        .filter(Effect.Send.class::isInstance)
        .map(effect -> ((Effect.Send) effect).frame())
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  private static Instant minutesAgo(int minutes) {
    return START.minus(Duration.ofMinutes(minutes));
  }
}
