package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

final class SaveQueueTest {

  @Test
  void returnsChangesInOrderInGroupsOf2048() {
    SaveQueue queue = new SaveQueue(new Turns(), 10_000, 1 << 20);
    List<Change> offered = new ArrayList<>();
    for (int i = 0; i < 2_100; i++) {
      Change change = new Change.Release(transaction("t" + i).id());
      offered.add(change);
      assertThat(queue.offer(change)).isEqualTo(SaveQueue.Verdict.TAKEN);
    }

    assertThat(queue.take()).isEqualTo(offered.subList(0, 2_048));
    assertThat(queue.take()).isEqualTo(offered.subList(2_048, 2_100));
    assertThat(queue.take()).isEmpty();
  }

  @Test
  void limitsAGroupTo8MiBOrOneBody() {
    SaveQueue queue = new SaveQueue(new Turns(), 10_000, 64 << 20);
    for (int mebibytes : new int[] {5, 3, 1, 9, 1}) {
      queue.offer(new Change.Accept(Transaction.of(new byte[mebibytes << 20])));
    }

    assertThat(queue.take()).hasSize(2);
    assertThat(queue.take()).hasSize(1);
    assertThat(queue.take()).hasSize(1);
    assertThat(queue.take()).hasSize(1);
  }

  @Test
  void readerPausesAfterAGroupOfSeveralBodies() {
    SaveQueue queue = new SaveQueue(new Turns(), 10_000, 64 << 20);
    assertThat(pauseAfter(queue, 3)).isPositive();
    assertThat(pauseAfter(queue, 1)).as("a single submitter waits for nobody").isZero();
    assertThat(pauseAfter(queue, 2_048 + 256)).as("the next group is large already").isZero();
  }

  @Test
  void releaseWakesAReaderThatExpectsNone() throws InterruptedException {
    Turns turns = new Turns();
    SaveQueue queue = new SaveQueue(turns, 100, 1 << 20);
    Semaphore slices = new Semaphore(0);
    WorkerThread.own("reader", true)
        .begin(
            turns,
            () -> {
              boolean isDone = !queue.take().isEmpty();
              slices.release();
              return isDone ? Worker.OVER : Duration.ofHours(1).toNanos();
            });
    slices.acquire();
    assertThat(queue.expectsProgress()).isFalse();

    queue.offer(new Change.Release(transaction("old").id()));
    queue.wakeReader();

    assertThat(turns.join(Duration.ofSeconds(30))).isTrue();
  }

  @Test
  void readerExpectsProgressAfterASubmission() {
    SaveQueue queue = new SaveQueue(new Turns(), 100, 1 << 20);
    queue.offer(new Change.Accept(transaction("new")));

    queue.take();
    assertThat(queue.expectsProgress()).isTrue();
    queue.take();
    assertThat(queue.expectsProgress()).isFalse();
  }

  private static Duration pauseAfter(SaveQueue queue, int bodies) {
    for (int i = 0; i < bodies; i++) {
      queue.offer(new Change.Accept(transaction("t" + i)));
    }
    queue.take();
    return queue.gather();
  }

  @Test
  void chunksWaitBehindOtherChanges() {
    SaveQueue queue = new SaveQueue(new Turns(), 10_000, 64 << 20);
    Transaction film = Pieces.body(20, 1);
    for (int index = 0; index < 20; index++) {
      queue.offer(new Change.Large.Stage(film.id(), index, Pieces.of(film, index)));
    }
    Change small = new Change.Accept(transaction("small"));
    queue.offer(small);

    assertThat(queue.take()).startsWith(small).hasSize(5);
    assertThat(queue.take()).hasSize(8);
    assertThat(queue.take()).hasSize(8);
    assertThat(queue.take()).isEmpty();
  }

  @Test
  void waitingReleasesDoNotTakeTheRoomOfBodies() {
    SaveQueue queue = new SaveQueue(new Turns(), 1, 1 << 20);
    queue.offer(new Change.Release(transaction("old").id()));

    assertThat(queue.offer(new Change.Accept(transaction("new"))))
        .isEqualTo(SaveQueue.Verdict.TAKEN);
  }

  @Test
  void fullQueueRefusesBodiesButAcceptsReleases() {
    SaveQueue queue = new SaveQueue(new Turns(), 1, 1 << 20);
    Change.Accept one = new Change.Accept(transaction("one"));
    Change.Release release = new Change.Release(one.transaction().id());

    assertThat(queue.offer(one)).isEqualTo(SaveQueue.Verdict.TAKEN);
    assertThat(queue.offer(one)).isEqualTo(SaveQueue.Verdict.FULL);
    assertThat(queue.offer(release)).isEqualTo(SaveQueue.Verdict.TAKEN);
    assertThat(queue.offer(release)).isEqualTo(SaveQueue.Verdict.FULL);
    assertThat(queue.size()).isEqualTo(2);
  }

  @Test
  void limitsUnwrittenBytesExceptForASingleBody() {
    SaveQueue queue = new SaveQueue(new Turns(), 100, 10);
    Change large = new Change.Accept(Transaction.of(new byte[20]));

    assertThat(queue.offer(large)).isEqualTo(SaveQueue.Verdict.TAKEN);
    assertThat(queue.offer(new Change.Accept(transaction("x")))).isEqualTo(SaveQueue.Verdict.FULL);
    assertThat(queue.take()).containsExactly(large);
    assertThat(queue.offer(new Change.Accept(transaction("x")))).isEqualTo(SaveQueue.Verdict.FULL);
    queue.onWritten();
    assertThat(queue.offer(new Change.Accept(transaction("x")))).isEqualTo(SaveQueue.Verdict.TAKEN);
  }

  @Test
  void limitsListsOfPeersLikeBodies() {
    SaveQueue queue = new SaveQueue(new Turns(), 100, 10_000);
    Change peers = new Change.Peers(Collections.nCopies(10, OpenStore.ALICE), List.of());

    assertThat(queue.offer(peers)).isEqualTo(SaveQueue.Verdict.TAKEN);
    assertThat(queue.offer(peers)).isEqualTo(SaveQueue.Verdict.FULL);
    assertThat(queue.offer(new Change.TableKey(1))).isEqualTo(SaveQueue.Verdict.TAKEN);
    assertThat(queue.take()).hasSize(2);
    queue.onWritten();
    assertThat(queue.offer(peers)).isEqualTo(SaveQueue.Verdict.TAKEN);
  }

  @Test
  void closedQueueReturnsTheRest() {
    SaveQueue queue = new SaveQueue(new Turns(), 100, 100);
    Change change = new Change.Accept(transaction("x"));
    queue.offer(change);
    queue.close();

    assertThat(queue.offer(change)).isEqualTo(SaveQueue.Verdict.CLOSED);
    assertThat(queue.isDrained()).isFalse();
    assertThat(queue.take()).containsExactly(change);
    assertThat(queue.isDrained()).isTrue();
    assertThat(queue.take()).isEmpty();
  }

  @Test
  void fullQueueHasAReserveForPriorityEnvelopes() {
    SaveQueue queue = new SaveQueue(new Turns(), 100, 16);
    Change alarm =
        new Change.Accept(transaction("x"), false, OutboxAccount.NONE.withPriority(true));
    var _ = queue.offer(new Change.Accept(Transaction.of(new byte[16])));

    assertThat(queue.offer(new Change.Accept(transaction("x")))).isEqualTo(SaveQueue.Verdict.FULL);
    assertThat(queue.offer(alarm)).isEqualTo(SaveQueue.Verdict.TAKEN);
    assertThat(queue.offer(alarm)).isEqualTo(SaveQueue.Verdict.FULL);
  }
}
