package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static dev.sorcha.peer.core.Samples.txOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Transactions that an operator reads from a file. */
final class ImportsTest {

  private static final PeerId WRITER = peer(900);
  private static final Transaction ONE = tx("one");
  private static final Transaction TWO = tx("two");

  private final TestNode node = TestNode.alone();

  private void imports(boolean offered, Transaction... transactions) {
    node.happens(
        new Input.Imported(
            List.of(transactions),
            WRITER,
            offered ? Optional.empty() : Optional.of(Instant.EPOCH),
            new ReplyTo<>(7)));
  }

  private static List<Change> saved(List<Effect> written) {
    return only(Effect.Save.class, written).stream().map(Effect.Save::change).toList();
  }

  private static List<Report.Imported> told(List<Effect> written) {
    return Samples.reports(Report.Imported.class, written);
  }

  @Test
  void answerFollowsTheFsync() {
    node.written();
    imports(true, ONE, TWO);
    assertThat(saved(node.written()))
        .containsExactly(
            new Change.Keep(ONE, WRITER, false, Change.Purpose.COPY),
            new Change.Keep(TWO, WRITER, true, Change.Purpose.COPY));
    node.happens(new Input.Kept(ONE.id(), false, false));
    node.happens(new Input.Kept(TWO.id(), false, false));
    assertThat(told(node.written())).isEmpty();
    node.happens(new Input.Flushed());
    assertThat(told(node.written()))
        .containsExactly(new Report.Imported(2, 0, 0, Optional.empty(), ""));

    imports(true, ONE);
    node.happens(new Input.Kept(ONE.id(), true, true));
    assertThat(told(node.written()))
        .containsExactly(new Report.Imported(1, 1, 0, Optional.empty(), ""));
  }

  @Test
  void importedTransactionIsListedAndNotAnnounced() {
    PeerId neighbour = node.peerUp(1);
    imports(true, ONE);
    node.happens(new Input.Kept(ONE.id()));
    assertThat(node.framesTo(neighbour, node.written()))
        .noneMatch(frame -> frame instanceof Frame.Announce || frame instanceof Frame.Push);
    assertThat(node.offersInRound(neighbour, List.of(ONE.id()))).containsExactly(has(ONE));
  }

  @Test
  void peerWithoutAStreamIsToldOfARecentTransactionButNotOfAnOldOne() {
    unaryPeerUp(1);

    imports(false, TWO);
    node.happens(new Input.Kept(TWO.id()));
    imports(true, ONE);
    node.happens(new Input.Kept(ONE.id()));

    assertThat(notifications()).containsExactly(has(ONE));
  }

  @Test
  void peerWithoutAStreamIsToldOfALargeTransaction() {
    Transaction large = txOf(Frame.MAX_WHOLE + 1);
    List<Chunk> chunks = Chunk.allOf(large);
    unaryPeerUp(1);

    node.happens(
        new Input.ImportedLarge(large.id(), chunks, WRITER, Optional.empty(), new ReplyTo<>(7)));
    for (int chunkIndex = 0; chunkIndex < chunks.size(); chunkIndex++) {
      node.happens(new Input.Staged(large.id(), chunkIndex));
    }
    node.happens(new Input.Kept(large.id()));

    assertThat(notifications()).containsExactly(has(large));
  }

  @Test
  void writerOfTheFileIsToldTooBecauseItMayHaveBeenRestored() {
    unaryPeerUp(900);

    imports(true, ONE);

    assertThat(notifications()).containsExactly(has(ONE));
  }

  @Test
  void largeImportLeavesRoomForNewTransactionsAndIsAnnouncedInFull() {
    List<Transaction> file = IntStream.range(0, 6_000).mapToObj(i -> tx("row " + i)).toList();
    unaryPeerUp(1);
    imports(true, file.toArray(Transaction[]::new));

    List<Announcement> told = new ArrayList<>();
    while (told.size() < file.size()) {
      List<Announcement> page = notifications();
      assertThat(page).hasSize(500);
      told.addAll(page);
      assertThat(notifications()).isEmpty();
      node.passes(Duration.ofMinutes(1));
    }

    assertThat(told).isEqualTo(file.stream().map(Samples::has).toList());
  }

  @Test
  void peerThatAsksToWaitAfterTheRequestHasTimedOutIsAskedAgain() {
    PeerId hub = node.unaryPeerUp(1);
    var get = new Request.Get(ONE.id());
    node.calls(1, new Request.Notify(has(ONE)));
    node.written();
    node.passes(Duration.ofSeconds(5));
    node.fired(new Timer.PullExpired(ONE.id(), hub));
    node.answers(hub, new Response.Later(get, Duration.ofSeconds(1)));
    assertThat(only(Effect.Call.class, node.written())).noneMatch(it -> it.request().equals(get));

    node.passes(Duration.ofSeconds(1));

    assertThat(only(Effect.Call.class, node.written())).anyMatch(it -> it.request().equals(get));
  }

  /** A node of ours without a stream. Its first acknowledgement shows that it is no legacy peer. */
  private void unaryPeerUp(int number) {
    var notify = new Request.Notify(has(tx("earlier")));
    node.answers(
        node.unaryPeerUp(number), new Response.Ack(notify, true, false, Optional.of(true)));
    node.written();
  }

  /** Answers notifications until there are no more, and returns what they have announced. */
  private List<Announcement> notifications() {
    List<Announcement> told = new ArrayList<>();
    for (int before = -1; before < told.size(); ) {
      before = told.size();
      for (Effect.Call call : only(Effect.Call.class, node.written())) {
        if (call.request() instanceof Request.Notify notify) {
          told.add(notify.announcement());
          node.answers(call.to(), new Response.Ack(notify, false, true, Optional.of(false)));
        }
      }
    }
    return told;
  }

  @Test
  void oldTransactionIsNotListed() {
    PeerId neighbour = node.peerUp(1);
    imports(false, ONE);
    node.happens(new Input.Kept(ONE.id()));
    assertThat(told(node.written())).hasSize(1);
    assertThat(node.offersInRound(neighbour, List.of(ONE.id()))).isEmpty();
  }

  @Test
  void oldTransactionIsListedOnceAnImportOffersIt() {
    PeerId neighbour = node.peerUp(1);
    imports(true, ONE);
    node.happens(new Input.Kept(ONE.id(), true, true, 2_000_000));
    assertThat(node.offersInRound(neighbour, List.of(ONE.id()))).containsExactly(has(ONE));
  }

  @Test
  void failureNamesItsReason() {
    imports(true, ONE, TWO);
    node.happens(new Input.Kept(ONE.id()));
    node.happens(
        new Input.SaveRefused(
            new Change.Keep(TWO, WRITER, true), Report.Refusal.DISK_LOW, "no space"));
    assertThat(told(node.written()))
        .containsExactly(
            new Report.Imported(1, 0, 0, Optional.of(Report.Refusal.DISK_LOW), "no space"));
  }

  @Test
  void largeTransactionIsSavedAfterItsChunks() {
    Transaction large = txOf(Frame.MAX_WHOLE + 1);
    List<Chunk> chunks = Chunk.allOf(large);
    PeerId neighbour = node.peerUp(1);
    node.happens(
        new Input.ImportedLarge(large.id(), chunks, WRITER, Optional.empty(), new ReplyTo<>(7)));
    assertThat(saved(node.written()))
        .hasSize(17)
        .first()
        .isEqualTo(new Change.Large.Stage(large.id(), 0, chunks.getFirst()));
    node.announces(neighbour, large);
    assertThat(node.framesTo(neighbour, node.written()))
        .as("no second copy from a peer")
        .noneMatch(Frame.Large.class::isInstance);

    for (int chunkIndex = 0; chunkIndex < chunks.size(); chunkIndex++) {
      node.happens(new Input.Staged(large.id(), chunkIndex));
    }
    assertThat(saved(node.written()))
        .containsExactly(
            new Change.Large.Keep(
                large.id(), large.size(), WRITER, Change.Purpose.COPY, Optional.empty()));
    node.happens(new Input.Kept(large.id()));
    assertThat(told(node.written())).hasSize(1);
    assertThat(node.offersInRound(neighbour, List.of(large.id()))).containsExactly(has(large));
  }
}
