package dev.sorcha.peer.store.large;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.LogLines;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.Pieces;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.sql.ConnectionSource;
import dev.sorcha.peer.store.sql.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class LargeStoreTest {

  private static final Transaction FILM = Pieces.body(17, 1);
  private static final int COUNT = 18;

  @TempDir Path folder;

  private static void stageFromAPeer(OpenStore open, int chunks) throws Exception {
    for (int index = 0; index < chunks; index++) {
      open.store.save(new Change.Large.Stage(FILM.id(), index, Pieces.of(FILM, index)));
      assertThat(open.next()).isEqualTo(new Input.Staged(FILM.id(), index));
    }
  }

  private static long stageFromAnApplication(OpenStore open) throws Exception {
    long stage = open.store.staging().newStage();
    for (int index = 0; index < COUNT; index++) {
      assertThat(
              open.store
                  .staging()
                  .stage(stage, index, List.of(Pieces.of(FILM, index)))
                  .get(10, TimeUnit.SECONDS))
          .isTrue();
    }
    return stage;
  }

  @Test
  void chunksOfAPeerBecomeADurableTransaction() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      stageFromAPeer(open, COUNT);
      assertThat(open.store.find(FILM.id())).isEmpty();
      open.store.save(
          new Change.Large.Keep(
              FILM.id(), FILM.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
      assertThat(open.next()).isEqualTo(new Input.Kept(FILM.id()));
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.find(FILM.id()).orElseThrow().bytes()).isEqualTo(FILM.bytes());
      assertThat(open.store.manifest(FILM.id())).contains(Pieces.manifest(FILM));
      Chunk third = open.store.chunk(FILM.id(), 2).orElseThrow();
      assertThat(third).isEqualTo(Pieces.of(FILM, 2));
      assertThat(open.store.chunk(FILM.id(), COUNT)).isEmpty();
      assertThat(open.store.deliveriesAfter(0, 10))
          .extracting(Delivery::sizeBytes)
          .containsExactly(FILM.size());
      assertThat(open.store.status().bytes()).isEqualTo(FILM.size());
    }
  }

  @Test
  void dropsAnIncompleteBody() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      stageFromAPeer(open, COUNT - 1);
      open.store.save(
          new Change.Large.Keep(
              FILM.id(), FILM.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
      assertThat(open.next()).isInstanceOf(Input.SaveFailed.class);
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.lastSequence()).isZero();
      stageFromAPeer(open, COUNT);
      open.store.save(
          new Change.Large.Keep(
              FILM.id(), FILM.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
      assertThat(open.next()).isEqualTo(new Input.Kept(FILM.id()));
    }
  }

  @Test
  void aRepairOfAForgottenIdIsNoNewDelivery() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      stageFromAPeer(open, COUNT);

      Input answer =
          open.answerTo(
              new Change.Large.Keep(
                  FILM.id(), FILM.size(), ALICE, Change.Purpose.REPAIR, Optional.empty()));

      assertThat(answer).isInstanceOf(Input.SaveFailed.class);
      assertThat(open.store.deliveriesAfter(0, 10)).isEmpty();
    }
  }

  private Set<Long> files() throws IOException {
    return LargeFiles.of(folder.resolve(TransactionStore.QUEUE_FILE)).present();
  }

  @Test
  void deletesAnUnwantedBodyAndAcceptsItAgain() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      stageFromAPeer(open, 2);
      assertThat(files()).hasSize(1);
      open.store.save(new Change.Large.Unstage(FILM.id()));
      await().until(() -> files().isEmpty());
      stageFromAPeer(open, COUNT);
      open.store.save(
          new Change.Large.Keep(
              FILM.id(), FILM.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
      assertThat(open.next()).isEqualTo(new Input.Kept(FILM.id()));
      assertThat(open.store.find(FILM.id())).contains(FILM);
    }
  }

  /** A power cut would otherwise restore a transaction without its file. */
  @Test
  void pruningFlushesItsCommitAndDeletesTheFile() throws Exception {
    StoreConfig small = StoreConfig.DEFAULT.withMaxBytes(3L << 20);
    Database database = OpenStore.database(folder.resolve(TransactionStore.QUEUE_FILE));
    Connection writer = database.openWriter();
    ConnectionSource source =
        new ConnectionSource() {
          @Override
          public Connection openWriter() {
            return writer;
          }

          @Override
          public Connection reopenWriter() throws StoreException {
            return database.reopenWriter();
          }
        };
    try (OpenStore open = OpenStore.in(folder, small, source)) {
      for (int seed = 1; seed <= 4; seed++) {
        Transaction film = Pieces.body(17, seed);
        for (int index = 0; index < COUNT; index++) {
          open.store.save(new Change.Large.Stage(film.id(), index, Pieces.of(film, index)));
          assertThat(open.next()).isEqualTo(new Input.Staged(film.id(), index));
        }
        open.store.save(
            new Change.Large.Keep(
                film.id(), film.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
        assertThat(open.next()).isEqualTo(new Input.Kept(film.id()));
      }
      await().until(() -> files().size() == 2);
      assertThat(OpenStore.ask(writer, "PRAGMA synchronous")).isEqualTo("2");
      assertThat(open.store.find(FILM.id())).isEmpty();
      assertThat(open.store.find(Pieces.body(17, 4).id())).isPresent();
    }
  }

  /** The pruned transactions around it are gone, so its record has another place in the file. */
  @Test
  void releaseOfAPrunedSubmissionDeletesItsFile() throws Exception {
    StoreConfig small = StoreConfig.DEFAULT.withMaxBytes(3L << 20);
    try (OpenStore open = OpenStore.in(folder, small)) {
      open.keep(Pieces.body(5, 2), ALICE);
      long stage = stageFromAnApplication(open);
      open.store.save(new Change.Large.Accept(FILM.id(), FILM.size(), stage, OutboxAccount.NONE));
      assertThat(open.next()).isEqualTo(new Input.Accepted(FILM.id(), 2, true));
      open.store.staging().dropStage(stage);
      for (int seed = 3; seed < 15; seed++) {
        open.keep(Pieces.body(5, seed), ALICE);
      }
      Path segment =
          LogFiles.folderOf(folder.resolve(TransactionStore.QUEUE_FILE))
              .resolve(LogFiles.segmentName(1));
      await().atMost(OpenStore.SOON).until(() -> Files.size(segment) < 64 << 10);
      assertThat(open.store.find(FILM.id())).contains(FILM);

      open.store.save(new Change.Release(FILM.id()));
      await().atMost(OpenStore.SOON).until(() -> files().isEmpty());
    }
  }

  @Test
  void neverServesADamagedChunkAndSetsItsFileAside() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      stageFromAPeer(open, COUNT);
      open.store.save(
          new Change.Large.Keep(
              FILM.id(), FILM.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
      assertThat(open.next()).isEqualTo(new Input.Kept(FILM.id()));
    }
    damage(3);
    try (LogLines log = LogLines.of(LogReads.class);
        OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.chunk(FILM.id(), 3)).isEmpty();
      Path aside = folder.resolve("tx_queue.db.damaged/1");
      await().atMost(OpenStore.SOON).until(() -> Files.exists(aside));
      // An older copy of the database would lack accepted transactions.
      assertThat(log.warnings())
          .singleElement()
          .asString()
          .endsWith("check the disk. Other transactions are not affected");
      assertThat(open.store.find(FILM.id())).isEmpty();
    }
  }

  @Test
  void onlyTheNewestChunksComeFromMemory() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      stageFromAPeer(open, COUNT);
      open.answerTo(
          new Change.Large.Keep(
              FILM.id(), FILM.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
      damage(3);
      assertThat(open.store.chunk(FILM.id(), 3)).contains(Pieces.of(FILM, 3));

      List<Chunk> others = Chunk.allOf(Pieces.body(LargeFiles.MAX_RECENT, 2));
      open.store.staging().stage(open.store.staging().newStage(), 0, others).get();

      assertThat(open.store.chunk(FILM.id(), 3)).isEmpty();
    }
  }

  @Test
  void keepsLargeBodiesWhenTheLogIsMissing() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      stageFromAPeer(open, COUNT);
      open.store.save(
          new Change.Large.Keep(
              FILM.id(), FILM.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
      assertThat(open.next()).isEqualTo(new Input.Kept(FILM.id()));
    }
    Path log = LogFiles.folderOf(folder.resolve(TransactionStore.QUEUE_FILE));
    Path away = Files.move(log, folder.resolve("away"));
    // With its tables of contents, the node would restore the log.
    Files.move(LogFiles.tocFolderOf(log), folder.resolve("tables"));
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> OpenStore.in(folder))
        .withMessageContaining("put the log back");
    Files.move(away, log);
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.find(FILM.id())).contains(FILM);
    }
  }

  private void damage(int index) throws IOException {
    Path queue = folder.resolve(TransactionStore.QUEUE_FILE);
    long stage = files().iterator().next();
    LargeFiles.of(queue).write(stage, index, Chunk.of(new byte[Chunk.SIZE]));
  }

  @Test
  void releasedLargeSubmissionKeepsItsBody() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      long stage = stageFromAnApplication(open);
      open.store.save(new Change.Large.Accept(FILM.id(), FILM.size(), stage, OutboxAccount.NONE));
      assertThat(open.next()).isEqualTo(new Input.Accepted(FILM.id(), 1, true));
      open.store.staging().dropStage(stage);
      assertThat(open.store.status().queuedBytes()).isEqualTo(FILM.size());
      open.store.save(new Change.Release(FILM.id()));
      open.accept(OpenStore.transaction("the next one"));
      open.settle();
      assertThat(open.store.status().queuedBytes()).isEqualTo("the next one".length());
      assertThat(open.store.find(FILM.id())).contains(FILM);
    }
  }

  @Test
  void sameLargeBodyAgainIsTheSameTransaction() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      long first = stageFromAnApplication(open);
      open.store.save(new Change.Large.Accept(FILM.id(), FILM.size(), first, OutboxAccount.NONE));
      assertThat(open.next()).isEqualTo(new Input.Accepted(FILM.id(), 1, true));
      long second = stageFromAnApplication(open);
      open.store.save(new Change.Large.Accept(FILM.id(), FILM.size(), second, OutboxAccount.NONE));
      assertThat(open.next()).isEqualTo(new Input.Accepted(FILM.id(), 1, false));
      open.store.staging().dropStage(second);
      open.store.staging().dropStage(first);
      await().until(() -> files().size() == 1);
      assertThat(open.store.find(FILM.id())).contains(FILM);
    }
  }

  @Test
  void cutsASmallBodyIntoChunksOnRequest() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      Transaction small = Pieces.body(1, 2);
      open.accept(small);
      assertThat(open.store.manifest(small.id())).contains(Pieces.manifest(small));
      assertThat(open.store.chunk(small.id(), 1)).contains(Pieces.of(small, 1));
    }
  }
}
