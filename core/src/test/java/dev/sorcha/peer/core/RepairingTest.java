package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetching the bytes of transactions that are damaged in the store. */
final class RepairingTest {

  private static final Transaction ONE = tx("one");
  private static final Frame GET = new Frame.Get(List.of(ONE.id()));

  private final TestNode node = new TestNode(NodeConfig.defaults(info(500)));

  private void storeWants(Announcement... entries) {
    node.happens(new Input.RepairWanted(List.of(entries)));
    node.happens(new Input.BatchEnded());
  }

  private static Announcement small(Transaction body) {
    return new Announcement(body.id(), body.size());
  }

  private static List<Change> saved(List<Effect> written) {
    return only(Effect.Save.class, written).stream().map(Effect.Save::change).toList();
  }

  @Test
  void savesTheBodyOfAPeerWithoutAnnouncingIt() {
    node.starts(StoredState.EMPTY);
    PeerId peer = node.peerUp(1);
    storeWants(small(ONE));
    assertThat(node.framesTo(peer, node.written())).contains(GET);
    PeerId other = node.peerUp(2);
    node.written();

    node.sends(peer, new Frame.Body(ONE.id(), ONE));
    node.happens(new Input.Kept(ONE.id()));
    node.happens(new Input.BatchEnded());

    List<Effect> written = node.written();
    assertThat(saved(written)).containsExactly(Change.Keep.repair(ONE, peer));
    assertThat(node.framesTo(other, written)).isEmpty();
    assertThat(Samples.events(NodeEvent.Learned.class, written)).isEmpty();
  }

  /** A peer whose own copy is damaged too neither asks for the body nor acknowledges it. */
  @Test
  void damagedOutboxEntryMakesRoomAlthoughNoPeerAsksForIt() {
    node.starts(StoredState.EMPTY);
    node.peerUp(1);
    node.accepts(ONE);
    node.written();
    assertThat(node.status().queue().inFlight()).isOne();

    storeWants(small(ONE));

    assertThat(node.status().queue().inFlight()).isZero();
    assertThat(node.status().queue().waiting()).isOne();
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "REST"})
  void fetchesTheBodyByACall(Transport transport) {
    node.starts(StoredState.EMPTY);
    PeerId peer = Samples.peer(1);
    node.happens(new Input.DialAnswered(Samples.address(1), transport, peer));
    storeWants(small(ONE));
    Request.Get get = new Request.Get(ONE.id());
    assertThat(node.written()).contains(new Effect.Call(peer, Samples.address(1), transport, get));

    node.answers(peer, new Response.Found(get, ONE));

    assertThat(saved(node.written())).containsExactly(Change.Keep.repair(ONE, peer));
  }

  @Test
  void asksAPeerWithoutAStreamForTheChunksOfALargeBody() {
    Transaction film = Pieces.body(17, 1);
    node.starts(StoredState.EMPTY);
    node.happens(new Input.DialAnswered(Samples.address(1), Transport.REST, Samples.peer(1)));

    storeWants(small(film));

    assertThat(only(Effect.Call.class, node.written()))
        .anyMatch(
            call -> call.request() instanceof Request.GetPart part && part.id().equals(film.id()));
  }

  @Test
  void nodeWithoutPeersEndsTheWaitAndAsksItsFirstPeer() {
    node.starts(StoredState.EMPTY);
    storeWants(small(ONE));
    assertThat(saved(node.written())).contains(new Change.NoRepairSource());

    node.dialledBy(1);
    node.saysHello(1);

    assertThat(node.framesTo(Samples.peer(1), node.written())).contains(GET);
  }

  @Test
  void requestThatTheStoreDoesNotRepeatExpires() {
    node.starts(StoredState.EMPTY);
    storeWants(small(ONE));
    node.passes(Duration.ofMinutes(3));

    node.dialledBy(1);
    node.saysHello(1);

    assertThat(node.framesTo(Samples.peer(1), node.written())).doesNotContain(GET);
  }

  @Test
  void repairsLeaveHalfOfTheRequestsToReaders() {
    node.starts(StoredState.EMPTY);
    PeerId peer = node.peerUp(1);

    storeWants(
        IntStream.range(0, 100).mapToObj(i -> small(tx("n" + i))).toArray(Announcement[]::new));

    assertThat(node.framesTo(peer, node.written()))
        .filteredOn(Frame.Get.class::isInstance)
        .hasSize(32);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyNodeLooksOnItsDiskForAnIdThatIsNotInMemory(boolean isArchive) {
    NodeConfig config = NodeConfig.defaults(info(500));
    TestNode server = new TestNode(config.withHistory(config.history().withServes(isArchive)));
    server.starts(StoredState.EMPTY);
    PeerId peer = server.peerUp(1);

    server.sends(peer, GET);
    server.sends(peer, new Frame.Large.AskContents(ONE.id()));

    List<Effect> written = server.written();
    assertThat(only(Effect.Load.class, written)).hasSize(1);
    assertThat(only(Effect.LoadContents.class, written)).hasSize(1);
  }

  @Test
  void largeBodyIsSavedAsARepairOnlyUntilTheStoreRefusesIt() {
    Transaction film = Pieces.body(17, 1);
    Announcement what = new Announcement(film.id(), film.size());
    node.starts(StoredState.EMPTY);
    PeerId peer = node.peerUp(1);
    storeWants(what);

    Change.Large.Keep repair =
        new Change.Large.Keep(
            film.id(), film.size(), peer, Change.Purpose.REPAIR, Optional.empty());
    assertThat(savedWhileServing(peer, film)).contains(repair);

    node.happens(new Input.SaveFailed(repair, "pruned"));
    node.sends(peer, new Frame.Announce(List.of(what), true));
    node.happens(new Input.BatchEnded());
    assertThat(savedWhileServing(peer, film))
        .contains(
            new Change.Large.Keep(
                film.id(), film.size(), peer, Change.Purpose.DELIVERY, Optional.empty()));
  }

  private List<Change> savedWhileServing(PeerId peer, Transaction body) {
    node.sends(peer, new Frame.Large.Contents(body.id(), Pieces.manifest(body)));
    for (int chunkIndex = 0; chunkIndex < Chunk.countOf(body.size()); chunkIndex++) {
      node.happens(new Input.BatchEnded());
      node.sends(peer, new Frame.Large.Piece(body.id(), chunkIndex, Pieces.of(body, chunkIndex)));
      node.happens(new Input.Staged(body.id(), chunkIndex));
    }
    return saved(node.written());
  }

  @Test
  void bodyThatARepairBroughtBackIsAcknowledgedOnlyAfterItsFsync() {
    node.starts(StoredState.EMPTY);
    PeerId peer = node.peerUp(1);
    node.announces(peer, ONE);
    node.written();
    node.serves(peer, ONE);
    node.happens(new Input.Kept(ONE.id()));
    storeWants(small(ONE));
    node.sends(peer, new Frame.Body(ONE.id(), ONE));
    node.happens(new Input.Kept(ONE.id(), false, false));

    node.sends(peer, new Frame.Announce(List.of(small(ONE)), true));
    assertThat(framesOfASecond(peer)).noneMatch(Frame.Stored.class::isInstance);

    node.happens(new Input.Flushed());
    assertThat(framesOfASecond(peer)).anyMatch(Frame.Stored.class::isInstance);
  }

  private List<Frame> framesOfASecond(PeerId peer) {
    node.happens(new Input.BatchEnded());
    node.passes(Duration.ofSeconds(1));
    return node.framesTo(peer, node.written());
  }

  @Test
  void repairOfALargeBodyThatHasBegunAlsoAsksAPeerThatLinksLater() {
    Transaction film = Pieces.body(17, 1);
    node.starts(StoredState.EMPTY);
    PeerId first = node.peerUp(1);
    storeWants(small(film));
    node.sends(first, new Frame.Large.Contents(film.id(), Pieces.manifest(film)));
    node.happens(new Input.BatchEnded());
    node.sends(first, new Frame.Large.Piece(film.id(), 0, Pieces.of(film, 0)));
    node.sends(first, new Frame.Large.Lacks(film.id()));
    PeerId later = node.peerUp(2);

    storeWants(small(film));

    assertThat(node.framesTo(later, node.written()))
        .contains(new Frame.Large.AskContents(film.id()));
  }

  @Test
  void largeBodyIsFetchedInChunks() {
    node.starts(StoredState.EMPTY);
    PeerId peer = node.peerUp(1);

    storeWants(new Announcement(ONE.id(), Frame.MAX_WHOLE + 1));

    assertThat(node.framesTo(peer, node.written())).contains(new Frame.Large.AskContents(ONE.id()));
  }

  @Test
  void storeHearsOfEachNewPeerOnceAndOnlyWhileItHasDamage() {
    node.starts(StoredState.EMPTY);
    node.peerUp(1);
    storeWants(small(ONE));
    assertThat(saved(node.written())).doesNotContain(new Change.NewRepairSource());

    assertThat(savedWhenLinking(2)).containsOnlyOnce(new Change.NewRepairSource());

    node.happens(new Input.DamageChanged(0, 1, 0));
    assertThat(savedWhenLinking(3)).doesNotContain(new Change.NewRepairSource());
  }

  private List<Change> savedWhenLinking(int peer) {
    node.dialledBy(peer);
    node.saysHello(peer);
    node.happens(new Input.BatchEnded());
    node.happens(new Input.BatchEnded());
    return saved(node.written());
  }
}
