package dev.sorcha.peer.store.log;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.retention.Compaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log without the rest of the store. */
final class TransactionLogTest {

  private static final int BYTES = 600;

  /** Thirty records per segment. */
  private static final long SEGMENT = 20_000;

  private Path folder;

  @BeforeEach
  void createFolder(@TempDir Path root) throws IOException {
    folder = Files.createDirectory(root.resolve("queue.log"));
  }

  private final Horizon horizon = new Horizon(Horizon.Marks.NONE);

  private TransactionLog open() throws StoreException {
    return TransactionLog.open(folder, SEGMENT, horizon, Segment.Disk.REAL);
  }

  private static Transaction transaction(int seed) {
    byte[] bytes = new byte[BYTES];
    new Random(seed).nextBytes(bytes);
    return Transaction.of(bytes);
  }

  private static LogRecord record(long position, Transaction body) {
    boolean isOwn = position % 3 == 0;
    return new LogRecord(
        isOwn ? LogRecord.OWN : 0,
        position,
        position,
        body.id(),
        body.size(),
        Instant.ofEpochMilli(position),
        isOwn ? Optional.empty() : Optional.of(ALICE),
        body.bytes());
  }

  private static void fill(TransactionLog log, int from, int through) throws IOException {
    for (int i = from; i <= through; i += 10) {
      List<LogRecord> group = new ArrayList<>();
      for (int position = i; position < i + 10 && position <= through; position++) {
        group.add(record(position, transaction(position)));
      }
      log.append(group, false);
    }
  }

  private static long intact(TransactionLog log, int through) throws IOException {
    long found = 0;
    for (int i = 1; i <= through; i++) {
      Transaction wanted = transaction(i);
      Optional<LogRecord> read = log.reads().read(wanted.id());
      if (read.isPresent()) {
        assertThat(read.get().content()).isEqualTo(wanted.bytes());
        assertThat(read.get().sequence()).isEqualTo(i);
        found++;
      }
    }
    return found;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  @Test
  void findsAndDeliversAcrossSegments() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 100);
      assertThat(files()).hasSize(4);
      assertThat(intact(log, 100)).isEqualTo(100);
      assertThat(log.reads().known(transaction(101).id())).isEmpty();
      List<Delivery> deliveries = log.reads().deliveriesAfter(28, 0, false, 50);
      assertThat(deliveries).hasSize(50);
      assertThat(deliveries.getFirst())
          .isEqualTo(record(29, transaction(29)).delivery())
          .isEqualTo(log.reads().deliveriesAfter(28, 0, false, 1).getFirst());
      assertThat(deliveries.getLast().sequence()).isEqualTo(78);
      assertThat(log.reads().deliveriesAfter(Long.MAX_VALUE, 0, false, 50)).isEmpty();
      assertThat(log.reads().newest(70, _ -> true))
          .containsExactlyElementsOf(
              IntStream.rangeClosed(31, 100)
                  .mapToObj(i -> new Announcement(transaction(i).id(), transaction(i).size()))
                  .toList());
      assertThat(log.reads().newest(1_000, _ -> true)).hasSize(100);
    }
  }

  /** In the order of the log, and in another. */
  @Test
  void skippedPositionsDoNotCountAsLaterRecords() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 70);
      log.skipThrough(1_000_000);
      fill(log, 1_000_001, 1_000_005);

      assertThat(log.reads().recordsAfter(1)).isEqualTo(74);
      assertThat(log.reads().recordsAfter(70)).isEqualTo(5);
      assertThat(log.reads().recordsAfter(1_000_005)).isZero();
    }
  }

  @Test
  void readsManyWithoutUnknownAndPrunedOnes() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 100);
      Transaction returned = transaction(20);
      LogRecord again =
          new LogRecord(
              LogRecord.RETURNED,
              101,
              20,
              returned.id(),
              returned.size(),
              Instant.ofEpochMilli(101),
              Optional.of(ALICE),
              returned.bytes());
      log.append(List.of(again), false);
      horizon.move(horizon.marks().through(0, 40, 40));
      List<TxId> ids =
          new ArrayList<>(
              IntStream.rangeClosed(1, 110).mapToObj(i -> transaction(i).id()).toList());
      List<Long> stored =
          Stream.concat(Stream.of(20L), IntStream.rangeClosed(41, 100).mapToObj(i -> (long) i))
              .toList();

      assertThat(log.reads().read(ids)).extracting(LogRecord::sequence).isEqualTo(stored);
      Collections.shuffle(ids, new Random(1));
      assertThat(log.reads().read(ids))
          .allSatisfy(record ->
              assertThat(record.content()).isEqualTo(transaction((int) record.sequence()).bytes()))
          .extracting(LogRecord::sequence)
          .containsExactlyInAnyOrderElementsOf(stored);
    }
  }

  @Test
  void killedNodeLosesNoWrittenRecord() throws Exception {
    TransactionLog killed = open();
    fill(killed, 1, 45);
    try (TransactionLog log = open()) {
      assertThat(log.last()).isEqualTo(45);
      assertThat(intact(log, 45)).isEqualTo(45);
      fill(log, 46, 60);
      assertThat(intact(log, 60)).isEqualTo(60);
    }
    killed.close();
  }

  @Test
  void tornRecordAtTheEndIsLeftOut() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 10);
      long whole = Files.size(files().getFirst());
      fill(log, 11, 11);
      for (long size = whole; size < whole + LogRecord.HEAD + BYTES; size += 101) {
        Path torn = Files.createDirectories(folder.resolve("torn-" + size));
        Path copy = torn.resolve(LogFiles.segmentName(1));
        Files.copy(files().getFirst(), copy);
        try (var channel = Files.newByteChannel(copy, java.nio.file.StandardOpenOption.WRITE)) {
          channel.truncate(size);
        }
        try (TransactionLog cut = TransactionLog.open(torn, SEGMENT, horizon, Segment.Disk.REAL)) {
          assertThat(cut.last()).isEqualTo(10);
          fill(cut, 11, 12);
          assertThat(intact(cut, 12)).isEqualTo(12);
        }
      }
    }
  }

  /** One segment has an index; the other is scanned. */
  @Test
  void damagedByteCostsAtMostItsRecord() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 40);
    }
    Random random = new Random(5);
    for (Path file : files()) {
      byte[] sound = Files.readAllBytes(file);
      for (int i = 0; i < 60; i++) {
        byte[] damaged = sound.clone();
        damaged[random.nextInt(sound.length)] ^= (byte) (1 << random.nextInt(8));
        Files.write(file, damaged);
        try (TransactionLog log = open()) {
          assertThat(intact(log, 40)).isGreaterThanOrEqualTo(39);
          assertThat(log.reads().deliveriesAfter(0, 0, false, 100)).hasSizeGreaterThanOrEqualTo(39);
        }
        Files.write(file, sound);
      }
    }
  }

  @Test
  @Tag("system")
  void damagedIndexCostsNothing() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 40);
    }
    Path file = files().getFirst();
    byte[] sound = Files.readAllBytes(file);
    int records = 30 * (LogRecord.HEAD + BYTES);
    for (int at = records; at < sound.length; at += 3) {
      byte[] damaged = sound.clone();
      damaged[at] ^= (byte) (1 << at % 8);
      Files.write(file, damaged);
      try (TransactionLog log = open()) {
        assertThat(log.reads().deliveriesAfter(0, 0, false, 100)).as("byte %d", at).hasSize(40);
        assertThat(intact(log, 40)).as("byte %d", at).isEqualTo(40);
      }
    }
  }

  @Test
  void prunedSegmentsGiveTheirSpaceBack() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 120);
      long before = Files.size(files().getFirst());
      horizon.exempt(entry(log, 5));
      // Own bodies are every third one.
      compact(log, new Horizon.Marks(0, 0, 70, List.of()));
      assertThat(Files.size(files().getFirst())).isLessThan(before * 2 / 3);
      assertThat(intact(log, 120)).isEqualTo(120 - 70 + 70 / 3 + 1);
      compact(log, new Horizon.Marks(0, 70, 70, List.of()));
      assertThat(intact(log, 120)).isEqualTo(120 - 70 + 1);
      assertThat(log.reads().known(transaction(6).id()).orElseThrow().hasBody()).isFalse();
      compact(log, new Horizon.Marks(70, 70, 70, List.of()));
      assertThat(log.reads().known(transaction(6).id())).isEmpty();
      assertThat(log.reads().known(transaction(5).id())).isPresent();
    }
    try (TransactionLog log = open()) {
      assertThat(intact(log, 120)).isEqualTo(120 - 70 + 1);
    }
  }

  @Test
  void pendingTransactionsGiveTheirSpaceBackOnceTheyAreReleased() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 60);
      Compaction compaction = new Compaction(log, horizon, Thread::startVirtualThread);
      for (int i = 1; i <= 60; i++) {
        horizon.exempt(entry(log, i));
      }
      compact(compaction, new Horizon.Marks(60, 60, 60, List.of()));
      assertThat(intact(log, 60)).isEqualTo(60);

      for (int i = 1; i <= 60; i++) {
        assertThat(horizon.drop(transaction(i).id())).isPresent();
      }
      compact(compaction, horizon.marks());
      assertThat(files()).hasSize(1);
    }
  }

  @Test
  void compactionLeavesASegmentWithANeededDamagedRecord() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 60);
      byte[] bytes = Files.readAllBytes(files().getFirst());
      bytes[(int) entry(log, 5).offset() + 200] ^= 1;
      Files.write(files().getFirst(), bytes);
      horizon.exempt(entry(log, 5));

      compact(log, new Horizon.Marks(0, 40, 40, List.of()));

      assertThat(files().getFirst()).hasBinaryContent(bytes);
      assertThat(log.reads().damage().takeSuspects().has(5)).isTrue();
    }
  }

  private static SegmentEntry entry(TransactionLog log, long position) throws IOException {
    LogCursor at = log.reads().after(position - 1);
    assertThat(at.next()).isTrue();
    return at.entry();
  }

  private void compact(TransactionLog log, Horizon.Marks marks) {
    compact(new Compaction(log, horizon, Thread::startVirtualThread), marks);
  }

  private void compact(Compaction compaction, Horizon.Marks marks) {
    horizon.move(marks);
    compaction.step(marks);
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          compaction.step(marks);
          return !compaction.isRunning();
        });
  }

  @Test
  void emptyFileOfAFailedAttemptDoesNotStopTheLog() throws Exception {
    try (TransactionLog log = open()) {
      Files.createFile(folder.resolve(LogFiles.segmentName(1)));

      fill(log, 1, 5);

      assertThat(intact(log, 5)).isEqualTo(5);
    }
  }

  @Test
  void failedFlushUndoesItsGroup() throws Exception {
    AtomicInteger failures = new AtomicInteger();
    Segment.Disk disk =
        file -> {
          if (failures.getAndDecrement() > 0) {
            throw new IOException("no disk");
          }
        };
    try (TransactionLog log = TransactionLog.open(folder, SEGMENT, horizon, disk)) {
      fill(log, 1, 5);
      failures.set(1);
      assertThatThrownBy(() -> log.append(List.of(record(6, transaction(6))), true))
          .hasMessage("no disk");
      log.recover();
      assertThat(log.reads().known(transaction(6).id())).isEmpty();
      assertThat(log.last()).isEqualTo(5);
      log.append(List.of(record(6, transaction(7))), true);
      assertThat(intact(log, 5)).isEqualTo(5);
    }
    try (TransactionLog log = open()) {
      assertThat(log.reads().known(transaction(6).id())).isEmpty();
      assertThat(log.reads().known(transaction(7).id()).orElseThrow().sequence()).isEqualTo(6);
    }
  }

  @Test
  void candidatesIncludeEveryStoredIdAndHardlyAnyOther() throws Exception {
    List<TxId> ids = IntStream.rangeClosed(1, 300).mapToObj(i -> transaction(i).id()).toList();
    try (TransactionLog log = open()) {
      fill(log, 1, 100);

      assertThat(log.reads().candidates(ids)).containsAll(ids.subList(0, 100)).hasSizeLessThan(150);
    }
    try (TransactionLog log = open()) {
      assertThat(log.reads().candidates(ids)).containsAll(ids.subList(0, 100));
    }
  }

  /** The number of parts that the look-up of an unknown ID asks, on average. */
  private static double partsAsked(TransactionLog log) {
    return IntStream.rangeClosed(-1000, -1)
        .map(seed -> log.reads().directory().partsFor(transaction(seed).id()).size())
        .average()
        .orElseThrow();
  }

  private static List<TxId> ids(int through) {
    return IntStream.rangeClosed(1, through).mapToObj(i -> transaction(i).id()).toList();
  }

  @Test
  void newIdIsLookedUpWithoutAskingEverySegment() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 900);

      assertThat(log.reads().parts()).hasSize(30);
      assertThat(partsAsked(log)).isLessThan(2);
      assertThat(intact(log, 900)).isEqualTo(900);
      assertThat(log.reads().candidates(ids(900))).hasSize(900);
    }
  }

  @Test
  void afterStartEveryIdIsFoundWhileAppendsFillTheFiltersAgain() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 300);
    }
    try (TransactionLog log = open()) {
      assertThat(partsAsked(log)).isEqualTo(10);
      for (int last = 300; last < 500; last += 10) {
        assertThat(log.reads().candidates(ids(last))).hasSize(last);
        fill(log, last + 1, last + 10);
      }

      assertThat(partsAsked(log)).isLessThan(2);
      assertThat(intact(log, 500)).isEqualTo(500);
    }
  }

  @Test
  void sealedSegmentThatStartOpensAgainIsAskedForItsLaterRecords() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 5);
      log.complete();
    }
    try (TransactionLog log = open()) {
      fill(log, 6, 25);

      assertThat(log.reads().parts()).hasSize(1);
      assertThat(intact(log, 25)).isEqualTo(25);
    }
  }

  @Test
  void segmentThatReplacesAnotherIsAskedForIdsThatTheOtherLacked() throws Exception {
    Transaction other = transaction(5000);
    try (TransactionLog log = open()) {
      fill(log, 1, 100);
      Segment replacement =
          SegmentFactory.write(
              folder.resolve(LogFiles.segmentName(1)),
              1,
              log.reads().damage(),
              draft ->
                  draft.append(
                      List.of(record(1, other)), false, ByteBuffer.allocate(4096), () -> {}));
      log.reads().change(parts -> parts.put(1L, replacement));

      assertThat(log.reads().known(other.id())).isPresent();
      fill(log, 101, 200);
      assertThat(partsAsked(log)).isLessThan(2);
      assertThat(log.reads().known(other.id())).isPresent();
    }
  }

  @Test
  void afterRebuildOfAnIndexEverySegmentIsAskedUntilItsIdsAreReadAgain() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 300);
      log.reads().damage().onFileRebuilt();

      assertThat(partsAsked(log)).isEqualTo(10);
      fill(log, 301, 500);
      assertThat(partsAsked(log)).isLessThan(2);
      assertThat(intact(log, 500)).isEqualTo(500);
    }
  }

  @Test
  void tableOfContentsThatIsDeletedBetweenAppendsIsWrittenAgain() throws Exception {
    try (TransactionLog log = open()) {
      fill(log, 1, 5);
      log.flush();
      Segment segment = (Segment) log.reads().parts().firstEntry().getValue();
      Files.delete(segment.toc().file());
      fill(log, 6, 10);
      log.flush();

      log.complete();

      assertThat(segment.toc().read(0, 10)).allMatch(Optional::isPresent);
    }
  }
}
