package dev.sorcha.peer.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log after a crash or damage, with bodies that look like parts of a log. */
final class LogRecoveryTest {

  private static final LogRecord FIRST = record(1, new byte[] {1});
  private static final LogRecord THIRD = record(3, new byte[] {3});
  private static final int SECOND_BEGINS = LogRecord.HEAD + 1;

  private Path folder;

  @BeforeEach
  void createFolder(@TempDir Path root) throws IOException {
    folder = Files.createDirectory(root.resolve("queue.log"));
  }

  private static LogRecord record(long position, byte[] body) {
    return new LogRecord(
        LogRecord.OWN,
        position,
        position,
        TxId.hash(body),
        body.length,
        Instant.EPOCH,
        Optional.empty(),
        body);
  }

  /** A second record whose body contains a record with a later position. */
  private static LogRecord nesting() {
    LogRecord inner = record(1_000, new byte[] {9});
    return record(2, ByteBuffer.allocate(120).put(inner.head()).put(inner.content()).array());
  }

  private TransactionLog open() throws StoreException {
    return TransactionLog.open(folder, 1 << 20, new Horizon(Horizon.Marks.NONE), _ -> {});
  }

  private Path file() {
    return folder.resolve(LogFiles.segmentName(1));
  }

  /** Returns the file that a killed node leaves. */
  private byte[] written(LogRecord... records) throws Exception {
    try (TransactionLog log = open()) {
      log.append(List.of(records), true);
    }
    return Files.readAllBytes(file());
  }

  private List<Long> deliveredFrom(byte[] bytes) throws Exception {
    Files.write(file(), bytes);
    // Otherwise the table of contents would say where the records are.
    SegmentToc.of(file()).delete();
    try (TransactionLog log = open()) {
      return log.reads().deliveriesAfter(0, 0, false, 10).stream().map(Delivery::sequence).toList();
    }
  }

  @Test
  void recordInsideATornBodyIsIgnored() throws Exception {
    byte[] whole = written(FIRST, nesting());

    assertThat(deliveredFrom(Arrays.copyOf(whole, whole.length - 1))).containsExactly(1L);
  }

  @Test
  void recordInsideADamagedRecordIsIgnored() throws Exception {
    byte[] whole = written(FIRST, nesting(), THIRD);

    for (int i = 0; i < LogRecord.HEAD + nesting().sizeBytes(); i++) {
      byte[] damaged = whole.clone();
      damaged[SECOND_BEGINS + i] ^= (byte) (i + 1);
      assertThat(deliveredFrom(damaged)).as("byte %d", i).containsExactly(1L, 3L);
    }
  }

  @Test
  void erasedHeadCostsOnlyItsRecord() throws Exception {
    byte[] bytes = written(FIRST, record(2, new byte[500]), THIRD);
    Arrays.fill(bytes, SECOND_BEGINS, SECOND_BEGINS + LogRecord.HEAD, (byte) 0);

    assertThat(deliveredFrom(bytes)).containsExactly(1L, 3L);
  }

  @Test
  void indexInsideTheLastBodyIsIgnored() throws Exception {
    byte[] index = emptyIndexAt(SECOND_BEGINS + LogRecord.HEAD);

    assertThat(deliveredFrom(written(FIRST, record(2, index)))).containsExactly(1L, 2L);
  }

  private byte[] emptyIndexAt(int offset) throws IOException {
    Path other = Files.createFile(folder.resolve("other"));
    try (FileChannel channel = FileChannel.open(other, StandardOpenOption.WRITE)) {
      SealedIndex.write(channel, new OpenIndex(1), offset);
    }
    byte[] bytes = Files.readAllBytes(other);
    return Arrays.copyOfRange(bytes, offset, bytes.length);
  }

  @Test
  void readerOfSingleDeliveriesPassesADamagedHead() throws Exception {
    byte[] bytes = written(FIRST, nesting(), THIRD);
    try (TransactionLog log = open()) {
      bytes[SECOND_BEGINS] ^= 1;
      Files.write(file(), bytes);

      assertThat(log.reads().deliveriesAfter(1, 0, false, 1)).containsExactly(THIRD.delivery());
    }
  }

  @Test
  void startFlushesTheRecordsOfAKilledNode() throws Exception {
    written(FIRST, THIRD);
    AtomicInteger flushes = new AtomicInteger();
    Horizon all = new Horizon(Horizon.Marks.NONE);

    // The segment is full, so no later record flushes it.
    try (TransactionLog _ = TransactionLog.open(folder, 200, all, _ -> flushes.incrementAndGet())) {
      assertThat(flushes).hasPositiveValue();
    }
  }
}
