package dev.sorcha.peer.core.transfer;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.Pieces;
import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("system")
final class TransfersTest {

  private static final int MAX = 10 << 20;
  private static final PeerId A = peer(1);
  private static final PeerId B = peer(2);

  private final Map<PeerId, ChunkTransports.Choice> choices = new LinkedHashMap<>();
  private final Set<PeerId> sending = new HashSet<>();
  private final Transfers transfers =
      new Transfers(
          TransferConfig.DEFAULT,
          MAX,
          who -> choices.getOrDefault(who, new ChunkTransports.Choice.Link()),
          (who, since) -> sending.contains(who));
  private final Transaction body = Pieces.body(40, 1);
  private final List<Effect> written = new ArrayList<>();
  private Instant now = START;

  private Effects effects() {
    return new Effects(who ->
        choices.getOrDefault(who, new ChunkTransports.Choice.Link())
                instanceof ChunkTransports.Choice.Link
            ? new Router.Route.Stream(
                new LinkId(who.equals(A) ? 1 : who.equals(B) ? 2 : 3), Dialect.OURS)
            : new Router.Route.Unary(
                Samples.address(1), dev.sorcha.peer.core.model.Transport.GRPC));
  }

  private void then(java.util.function.Consumer<Effects> happens) {
    Effects out = effects();
    happens.accept(out);
    transfers.onBatchEnded(now, out);
    written.addAll(out.written());
  }

  private boolean announced(PeerId from, Transaction what) {
    boolean[] wanted = new boolean[1];
    then(out -> wanted[0] = transfers.onAnnounced(from, has(what), false, now, out));
    return wanted[0];
  }

  private void says(PeerId from, Manifest manifest) {
    then(out -> transfers.onContents(from, body.id(), manifest, now, out));
  }

  private List<Transfers.Fault> sends(PeerId from, int chunkIndex, Chunk chunk) {
    List<Transfers.Fault> faults = new ArrayList<>();
    then(out -> faults.addAll(transfers.onPiece(from, body.id(), chunkIndex, chunk, now, out)));
    return faults;
  }

  private List<Transfers.Fault> streams(PeerId from, int chunkIndex, Chunk chunk) {
    List<Transfers.Fault> faults = new ArrayList<>();
    Request.OfChunks stream = new Request.Stream(body.id(), body.size());
    then(out -> faults.addAll(transfers.onPart(from, stream, chunkIndex, chunk, now, out)));
    return faults;
  }

  private void passes(Duration time) {
    for (Instant until = now.plus(time); now.isBefore(until); ) {
      now = now.plusSeconds(1);
      then(out -> transfers.onDue(now, out));
    }
  }

  /** Staged chunks are on disk. */
  private void saved() {
    for (Change.Large.Stage stage : staged()) {
      then(out ->
          transfers.onStaged(
              stage.id(), stage.chunkIndex(), Change.Purpose.DELIVERY, Optional.empty(), now, out));
    }
  }

  private List<Change.Large.Stage> staged() {
    return Samples.changes(Change.Large.Stage.class, written);
  }

  private boolean isKept() {
    return only(Effect.Save.class, written).stream()
        .anyMatch(save -> save.change() instanceof Change.Large.Keep);
  }

  /** Positions requested from this peer since the last call. */
  private List<Integer> asked(PeerId of) {
    List<Integer> chunkIndexes = new ArrayList<>();
    long link = of.equals(A) ? 1 : of.equals(B) ? 2 : 3;
    for (Effect.Send send : only(Effect.Send.class, written)) {
      if (send.link().value() == link
          && send.frame() instanceof Frame.Large.AskPieces(var id, var asked)) {
        chunkIndexes.addAll(asked);
      }
    }
    written.removeIf(effect ->
        effect instanceof Effect.Send(var to, var dialect, Frame.Large.AskPieces ask, _)
            && to.value() == link);
    return chunkIndexes;
  }

  /** These peers serve every request, until there are none. */
  private void served(PeerId... by) {
    boolean progress = true;
    while (progress) {
      progress = false;
      for (PeerId peer : by) {
        for (int chunkIndex : asked(peer)) {
          progress = true;
          assertThat(sends(peer, chunkIndex, Pieces.of(body, chunkIndex))).isEmpty();
        }
      }
      saved();
    }
  }

  @Test
  void bodyIsNotExpectedFromAPeerThatHasDeniedItUntilThatSendsAChunk() {
    announced(A, body);
    then(out -> transfers.onLacks(A, body.id(), "does not have it", now, out));

    passes(TransferConfig.DEFAULT.rest().plusSeconds(1));
    assertThat(transfers.arriving(body.id()).orElseThrow().sources()).as("asked again").isOne();
    assertThat(transfers.isExpected(A, body.id())).isFalse();

    says(A, Pieces.manifest(body));
    sends(A, 0, Pieces.of(body, 0));
    assertThat(transfers.isExpected(A, body.id())).isTrue();
  }

  @Test
  void bodyCountsAsDeniedFromTheSecondDenialUntilAChunkArrives() {
    announced(A, body);
    then(out -> transfers.onLacks(A, body.id(), "does not have it", now, out));
    assertThat(transfers.isDeniedBy(A, body.id())).as("perhaps only busy").isFalse();

    passes(TransferConfig.DEFAULT.rest().plusSeconds(1));
    then(out -> transfers.onLacks(A, body.id(), "does not have it", now, out));
    assertThat(transfers.isDeniedBy(A, body.id())).isTrue();

    passes(TransferConfig.DEFAULT.rest().plusSeconds(1));
    says(A, Pieces.manifest(body));
    sends(A, 0, Pieces.of(body, 0));
    assertThat(transfers.isDeniedBy(A, body.id())).isFalse();
  }

  @Test
  void peerThatKeepsDenyingABodyCausesOneEvent() {
    announced(A, body);
    for (int i = 0; i < 3; i++) {
      then(out -> transfers.onLacks(A, body.id(), "does not have it", now, out));
      passes(TransferConfig.DEFAULT.rest().plusSeconds(1));
    }

    assertThat(events(NodeEvent.TransferMoved.class, written)).hasSize(1);
  }

  @Test
  void fetchesFromSeveralPeersWithoutDuplicates() {
    announced(A, body);
    announced(B, body);
    says(A, Pieces.manifest(body));
    says(B, Pieces.manifest(body));
    List<Integer> ofA = asked(A);
    List<Integer> ofB = asked(B);
    assertThat(ofA).containsExactly(0, 1, 2, 3);
    assertThat(ofB).containsExactly(4, 5, 6, 7);
    ofA.forEach(chunkIndex -> sends(A, chunkIndex, Pieces.of(body, chunkIndex)));
    ofB.forEach(chunkIndex -> sends(B, chunkIndex, Pieces.of(body, chunkIndex)));
    served(A, B);
    assertThat(isKept()).isTrue();
    assertThat(staged().stream().map(Change.Large.Stage::chunkIndex))
        .doesNotHaveDuplicates()
        .hasSize(41);
    NodeEvent.TransferEnded ended = events(NodeEvent.TransferEnded.class, written).getFirst();
    assertThat(ended.sources()).isEqualTo(2);
  }

  @Test
  void transfersFromOnePeerShareItsLimit() {
    Transaction other = Pieces.body(40, 3);
    announced(A, body);
    announced(A, other);
    says(A, Pieces.manifest(body));
    then(out -> transfers.onContents(A, other.id(), Pieces.manifest(other), now, out));
    for (int round = 0; round < 3; round++) {
      List<Frame.Large.AskPieces> asks = asks();
      for (Frame.Large.AskPieces ask : asks) {
        Transaction of = ask.id().equals(body.id()) ? body : other;
        for (int chunkIndex : ask.chunkIndexes()) {
          then(out ->
              transfers.onPiece(A, of.id(), chunkIndex, Pieces.of(of, chunkIndex), now, out));
        }
      }
      saved();
    }
    List<Frame.Large.AskPieces> asks = asks();
    assertThat(asks.stream().map(Frame.Large.AskPieces::id)).contains(body.id(), other.id());
    assertThat(asks.stream().mapToInt(ask -> ask.chunkIndexes().size()).sum()).isEqualTo(4);
  }

  /** Requests since the last call. */
  private List<Frame.Large.AskPieces> asks() {
    List<Effect.Send> sends =
        only(Effect.Send.class, written).stream()
            .filter(send -> send.frame() instanceof Frame.Large.AskPieces)
            .toList();
    written.removeAll(sends);
    return sends.stream().map(send -> (Frame.Large.AskPieces) send.frame()).toList();
  }

  @Test
  void resumesWithAnotherPeer() {
    announced(A, body);
    says(A, Pieces.manifest(body));
    asked(A).forEach(chunkIndex -> sends(A, chunkIndex, Pieces.of(body, chunkIndex)));
    saved();
    List<Integer> lost = asked(A);
    then(out -> transfers.onPeerDown(A, out));
    announced(B, body);
    says(B, Pieces.manifest(body));
    List<Integer> ofB = asked(B);
    assertThat(ofB).isEqualTo(lost);
    ofB.forEach(chunkIndex -> sends(B, chunkIndex, Pieces.of(body, chunkIndex)));
    served(B);
    assertThat(isKept()).isTrue();
    assertThat(staged()).hasSize(41);
  }

  @Test
  void limitsRequestsByMemory() {
    announced(A, body);
    says(A, Pieces.manifest(body));
    int served = 0;
    for (List<Integer> chunkIndexes = asked(A); !chunkIndexes.isEmpty(); chunkIndexes = asked(A)) {
      for (int chunkIndex : chunkIndexes) {
        sends(A, chunkIndex, Pieces.of(body, chunkIndex));
        served++;
      }
    }
    assertThat(served).isEqualTo(TransferConfig.DEFAULT.ahead());
    saved();
    assertThat(asked(A)).isNotEmpty();
  }

  @Test
  void blamesPeerWhoseChunkContradictsItsManifest() {
    announced(A, body);
    says(A, Pieces.manifest(body));
    assertThat(sends(A, 0, Chunk.of(new byte[Chunk.SIZE])))
        .extracting(Transfers.Fault::peer)
        .containsExactly(A);
    assertThat(staged()).isEmpty();
  }

  @Test
  void recoversFromManifestOfWrongBytes() {
    Transaction other = Pieces.body(40, 2);
    announced(A, body);
    says(A, Pieces.manifest(other));
    announced(B, body);
    says(B, Pieces.manifest(body));
    assertThat(asked(B)).as("nothing while it says something else").isEmpty();
    List<Transfers.Fault> faults = new ArrayList<>();
    for (List<Integer> chunkIndexes = asked(A); !chunkIndexes.isEmpty(); chunkIndexes = asked(A)) {
      chunkIndexes.forEach(
          chunkIndex -> faults.addAll(sends(A, chunkIndex, Pieces.of(other, chunkIndex))));
      saved();
    }
    assertThat(faults).extracting(Transfers.Fault::peer).containsExactly(A);
    assertThat(only(Effect.Save.class, written))
        .contains(new Effect.Save(new Change.Large.Unstage(body.id())));
    written.clear();
    says(B, Pieces.manifest(body));
    served(B);
    assertThat(isKept()).isTrue();
  }

  @Test
  void leavesSilentPeer() {
    announced(A, body);
    announced(B, body);
    says(A, Pieces.manifest(body));
    says(B, Pieces.manifest(body));
    List<Integer> ofA = asked(A);
    served(B);
    assertThat(isKept()).isFalse();
    passes(Duration.ofSeconds(6));
    served(B);
    assertThat(isKept()).isTrue();
    assertThat(events(NodeEvent.TransferMoved.class, written))
        .extracting(NodeEvent.TransferMoved::from)
        .contains(A);
    assertThat(ofA).isNotEmpty();
  }

  @Test
  void fetchesFewBodiesAtATime() {
    for (int seed = 1; seed <= 4; seed++) {
      announced(A, Pieces.body(20, seed));
    }
    assertThat(askedForContents()).hasSize(2);
  }

  private List<TxId> askedForContents() {
    return only(Effect.Send.class, written).stream()
        .map(Effect.Send::frame)
        .filter(Frame.Large.AskContents.class::isInstance)
        .map(frame -> ((Frame.Large.AskContents) frame).id())
        .toList();
  }

  @Test
  void reservesPlaceForReliablePeers() {
    for (int seed = 10; seed < 20; seed++) {
      announced(A, Pieces.body(20, seed));
    }
    passes(Duration.ofSeconds(12));
    announced(B, body);
    assertThat(askedForContents()).contains(body.id());
  }

  @Test
  void limitsAnnouncementsPerPeer() {
    int max = TransferConfig.DEFAULT.knownPerPeer();
    for (int number = 0; number < max; number++) {
      Announcement large = new Announcement(Samples.id(number), 2 << 20);
      then(out -> assertThat(transfers.onAnnounced(A, large, false, now, out)).isTrue());
    }
    assertThat(announced(A, body)).isFalse();
    assertThat(announced(B, body)).isTrue();
    then(out -> transfers.onPeerDown(A, out));
    assertThat(transfers.usage().used()).isEqualTo(1);
  }

  @Test
  void streamsFromPeerWithoutManifest() {
    choices.put(A, new ChunkTransports.Choice.Stream(Samples.address(1)));
    announced(A, body);
    assertThat(only(Effect.Call.class, written))
        .extracting(Effect.Call::request)
        .containsExactly(new Request.Stream(body.id(), body.size()));
    for (int chunkIndex = 0; chunkIndex < 41; chunkIndex++) {
      assertThat(streams(A, chunkIndex, Pieces.of(body, chunkIndex))).isEmpty();
    }
    saved();
    assertThat(isKept()).isTrue();
  }

  @Test
  void interruptedStreamResumesAtTheFirstMissingChunk() {
    choices.put(A, new ChunkTransports.Choice.Stream(Samples.address(1)));
    announced(A, body);
    for (int chunkIndex = 0; chunkIndex < 20; chunkIndex++) {
      streams(A, chunkIndex, Pieces.of(body, chunkIndex));
    }
    then(out -> transfers.onPeerDown(A, out));

    announced(A, body);

    assertThat(only(Effect.Call.class, written))
        .extracting(Effect.Call::request)
        .endsWith(new Request.Stream(body.id(), body.size(), 20));
    for (int chunkIndex = 20; chunkIndex < 41; chunkIndex++) {
      streams(A, chunkIndex, Pieces.of(body, chunkIndex));
    }
    saved();
    assertThat(isKept()).isTrue();
  }

  @Test
  void blamesPeerThatStreamedAllWrongBytes() {
    choices.put(A, new ChunkTransports.Choice.Stream(Samples.address(1)));
    Transaction other = Pieces.body(40, 2);
    announced(A, body);
    List<Transfers.Fault> faults = new ArrayList<>();
    for (int chunkIndex = 0; chunkIndex < 41; chunkIndex++) {
      faults.addAll(streams(A, chunkIndex, Pieces.of(other, chunkIndex)));
    }
    assertThat(faults).extracting(Transfers.Fault::peer).containsExactly(A);
    assertThat(isKept()).isFalse();
  }

  @Test
  void blamesNeitherOfTwoPartialStreams() {
    choices.put(A, new ChunkTransports.Choice.Stream(Samples.address(1)));
    choices.put(B, new ChunkTransports.Choice.Stream(Samples.address(2)));
    Transaction other = Pieces.body(40, 2);
    announced(A, body);
    announced(B, body);
    for (int chunkIndex = 0; chunkIndex < 20; chunkIndex++) {
      streams(A, chunkIndex, Pieces.of(other, chunkIndex));
    }
    Request.OfChunks stream = new Request.Stream(body.id(), body.size());
    then(out -> transfers.onCallFailed(A, stream, "broken", now, out));
    List<Transfers.Fault> faults = new ArrayList<>();
    for (int chunkIndex = 0; chunkIndex < 41; chunkIndex++) {
      faults.addAll(streams(B, chunkIndex, Pieces.of(body, chunkIndex)));
    }
    assertThat(faults).isEmpty();
    assertThat(isKept()).isFalse();
    assertThat(events(NodeEvent.TransferFailed.class, written)).hasSize(1);
  }

  @Test
  void refusesBodyLargerThanAnnounced() {
    choices.put(A, new ChunkTransports.Choice.Stream(Samples.address(1)));
    announced(A, body);
    streams(A, 0, Chunk.of(new byte[7]));
    assertThat(staged()).isEmpty();
    assertThat(events(NodeEvent.TransferMoved.class, written)).hasSize(1);
  }

  @Test
  void forgetsBodyWithoutSource() {
    announced(A, body);
    says(A, Pieces.manifest(body));
    sends(A, 0, Pieces.of(body, 0));
    now = now.plus(TransferConfig.DEFAULT.resumeTimeout());
    passes(Duration.ofSeconds(2));
    assertThat(transfers.usage().used()).isZero();
    assertThat(only(Effect.Save.class, written))
        .contains(new Effect.Save(new Change.Large.Unstage(body.id())));
  }

  @Test
  void submissionEndsTransfer() {
    announced(A, body);
    says(A, Pieces.manifest(body));
    then(out ->
        assertThat(transfers.onAccepted(body.id(), out).orElseThrow().informed())
            .containsExactly(A));
    assertThat(transfers.usage().used()).isZero();
  }

  private void begins(PeerId from) {
    announced(from, body);
    says(from, Pieces.manifest(body));
  }

  @Test
  void keepsAChunkThatArrivesAfterItsSourceHasFailed() {
    begins(A);
    passes(Duration.ofSeconds(8));
    assertThat(events(NodeEvent.TransferMoved.class, written)).hasSize(1);

    sends(A, 0, Pieces.of(body, 0));

    assertThat(staged()).hasSize(1);
  }

  @Test
  void fetchesEveryChunkOnceOverTheSlowestLine() {
    sending.add(A);
    begins(A);
    List<Integer> owed = new ArrayList<>(asked(A));
    int requests = owed.size();
    while (!owed.isEmpty()) {
      passes(Duration.ofSeconds(17));
      int next = owed.removeFirst();
      sends(A, next, Pieces.of(body, next));
      saved();
      List<Integer> more = asked(A);
      requests += more.size();
      owed.addAll(more);
      assertThat(owed).hasSizeLessThan(4);
    }

    assertThat(isKept()).isTrue();
    assertThat(requests).isEqualTo(41);
    assertThat(events(NodeEvent.TransferMoved.class, written)).isEmpty();
  }

  @Test
  void windowDoublesWithEveryRoundTripOfALongLine() {
    begins(A);
    List<Integer> windows = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      List<Integer> owed = asked(A);
      windows.add(owed.size());
      now = now.plusMillis(600);
      owed.forEach(chunkIndex -> sends(A, chunkIndex, Pieces.of(body, chunkIndex)));
      saved();
    }

    assertThat(windows).containsExactly(4, 8, 16);
  }

  @Test
  void windowStaysSmallOnAShortLineAlthoughChunksWaitBehindEachOther() {
    begins(A);
    List<Integer> windows = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      List<Integer> owed = asked(A);
      windows.add(owed.size());
      for (int chunkIndex : owed) {
        now = now.plusMillis(8);
        sends(A, chunkIndex, Pieces.of(body, chunkIndex));
      }
      saved();
    }

    assertThat(windows).containsExactly(4, 4, 4);
  }

  @Test
  void leavesATricklingPeerForAFastOne() {
    sending.add(A);
    begins(A);
    begins(B);
    served(B);
    assertThat(isKept()).isFalse();

    passes(Duration.ofSeconds(5));
    served(B);

    assertThat(isKept()).isTrue();
  }

  @Test
  void slowSourcesDoNotTakeTheSlotsOfFastOnes() {
    for (int ship = 3; ship < 6; ship++) {
      PeerId from = peer(ship);
      Transaction cargo = Pieces.body(20, ship);
      sending.add(from);
      announced(from, cargo);
      then(out -> transfers.onContents(from, cargo.id(), Pieces.manifest(cargo), now, out));
      passes(Duration.ofSeconds(5));
    }

    begins(A);
    served(A);

    assertThat(isKept()).isTrue();
    assertThat(events(NodeEvent.TransferMoved.class, written)).isEmpty();
  }

  @Test
  void chunksThatSurviveADuplicateLinkAreNotRequestedAgainExceptTheLast() {
    begins(A);
    begins(B);
    List<Integer> inFlight = asked(A);

    then(out -> transfers.onDuplicateGone(A, out));
    asked(B).forEach(chunkIndex -> sends(B, chunkIndex, Pieces.of(body, chunkIndex)));
    inFlight.forEach(chunkIndex -> sends(A, chunkIndex, Pieces.of(body, chunkIndex)));

    assertThat(asked(B)).doesNotContainAnyElementsOf(inFlight);
    assertThat(asked(A)).filteredOn(inFlight::contains).containsExactly(inFlight.getLast());
  }

  @Test
  void chunksThatAreLostWithADuplicateLinkArriveWithoutATimeout() {
    begins(A);
    assertThat(asked(A)).hasSize(4);

    then(out -> transfers.onDuplicateGone(A, out));
    served(A);

    assertThat(isKept()).isTrue();
  }

  @Test
  void resumesAfterAnOutageOfHours() {
    begins(A);
    asked(A).forEach(chunkIndex -> sends(A, chunkIndex, Pieces.of(body, chunkIndex)));
    saved();
    then(out -> transfers.onPeerDown(A, out));
    asked(A);
    now = now.plus(Duration.ofHours(12));
    passes(Duration.ofSeconds(1));

    begins(A);

    assertThat(asked(A)).containsExactly(4, 5, 6, 7);
  }
}
