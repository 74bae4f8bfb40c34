package dev.sorcha.peer.base.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.sorcha.peer.base.exchange.TransactionReader.Part;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the files of exports and bundles as people save and send them. */
final class TransactionFileTest {

  private static final long MARK = 0x1234_5678_9abc_def0L;
  private static final FileHead HEAD =
      new FileHead(
          FileHead.Kind.TRANSACTIONS, MARK, new PeerId("a".repeat(64)), "harbour", 0, 0, 3, 0);

  private static final List<Transaction> BODIES =
      List.of(body("first"), body("the second one"), body("third"), body("4"));

  private static Transaction body(String text) {
    return Transaction.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] file(List<Transaction> bodies) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TransactionWriter writer = TransactionWriter.begin(out, HEAD);
    for (Transaction body : bodies) {
      writer.add(10 + writer.count(), 1_000, body);
    }
    writer.end(99, 0);
    return out.toByteArray();
  }

  private static List<Part> read(byte[] file) throws IOException {
    TransactionReader reader = TransactionReader.open(new ByteArrayInputStream(file));
    List<Part> parts = new ArrayList<>();
    for (Optional<Part> part = reader.next(); part.isPresent(); part = reader.next()) {
      parts.add(part.get());
    }
    return parts;
  }

  private static List<Transaction> transactions(List<Part> parts) {
    return parts.stream()
        .filter(Part.Entry.class::isInstance)
        .map(part -> ((Part.Entry) part).transaction())
        .toList();
  }

  @Test
  void damageBehindASkippedTransactionIsReported() throws IOException {
    byte[] file = file(BODIES);
    int second = 2 * FileHead.BYTES + RecordHead.BYTES + BODIES.getFirst().size();
    file[second] ^= 1;
    TransactionReader reader = TransactionReader.open(new ByteArrayInputStream(file));

    assertThat(reader.nextSize()).isEqualTo(BODIES.getFirst().size());
    reader.skipNext();

    assertThat(reader.next()).contains(new Part.Damage(second, Optional.empty()));
    assertThat(reader.nextSize()).isEqualTo(BODIES.get(2).size());
  }

  @Test
  void skippedTransactionTakesNoMemory() throws IOException {
    byte[] file = file(List.of(Transaction.owning(new byte[32 << 20]), BODIES.getFirst()));
    TransactionReader reader = TransactionReader.open(new ByteArrayInputStream(file));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    reader.skipNext();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
    assertThat(reader.next()).contains(new Part.Entry(11, 1_000, BODIES.getFirst()));
  }

  @Test
  void fileReturnsEverythingInOrder() throws IOException {
    byte[] file = file(BODIES);

    assertThat(TransactionReader.open(new ByteArrayInputStream(file)).head()).isEqualTo(HEAD);
    List<Part> parts = read(file);
    assertThat(transactions(parts)).isEqualTo(BODIES);
    assertThat(parts.getFirst()).isEqualTo(new Part.Entry(10, 1_000, BODIES.getFirst()));
    assertThat(parts.getLast()).isEqualTo(new Part.End(99, 4, 0));
  }

  @Test
  void damagedByteCostsOneTransactionAtMost() throws IOException {
    byte[] file = file(BODIES);
    for (int at = 0; at < file.length; at++) {
      byte[] damaged = file.clone();
      damaged[at] ^= 0x10;

      List<Part> parts = read(damaged);

      List<Transaction> left = transactions(parts);
      assertThat(BODIES).as("byte %d", at).containsAll(left);
      assertThat(left).as("byte %d", at).hasSizeGreaterThanOrEqualTo(BODIES.size() - 1);
      boolean isReported = parts.stream().anyMatch(Part.Damage.class::isInstance);
      assertThat(isReported).as("byte %d", at).isEqualTo(at >= 2 * FileHead.BYTES);
    }
  }

  @Test
  void cutFileKeepsItsWholeTransactions() throws IOException {
    byte[] file = file(BODIES);
    for (int length = 2 * FileHead.BYTES; length < file.length; length++) {
      List<Part> parts = read(Arrays.copyOf(file, length));

      List<Transaction> left = transactions(parts);
      assertThat(left).as("length %d", length).isEqualTo(BODIES.subList(0, left.size()));
      assertThat(parts).as("length %d", length).hasSize(left.size() + 1);
      assertThat(parts.getLast()).as("length %d", length).isEqualTo(new Part.Cut());
    }
  }

  @Test
  void lostBytesCostTheTransactionThatHadThem() throws IOException {
    byte[] file = file(BODIES);
    int second = 2 * FileHead.BYTES + RecordHead.BYTES + BODIES.getFirst().size();
    int lost = second + RecordHead.BYTES + 3;
    byte[] shorter = new byte[file.length - 5];
    System.arraycopy(file, 0, shorter, 0, lost);
    System.arraycopy(file, lost + 5, shorter, lost, shorter.length - lost);

    List<Part> parts = read(shorter);

    assertThat(transactions(parts)).containsExactly(BODIES.get(0), BODIES.get(2), BODIES.get(3));
    assertThat(parts).contains(new Part.Damage(second, Optional.of(BODIES.get(1).id())));
  }

  /** A submitter could hide a file in a transaction, and wait for damage around it. */
  @Test
  void recordInsideTransactionIsNotRead() throws IOException {
    Transaction forged = body("forged");
    Transaction carrier = Transaction.of(file(List.of(forged)));
    assertThat(transactions(read(withDamagedRecord(HEAD, carrier))))
        .as("control: the submitter knows the mark")
        .contains(forged);

    FileHead other = new FileHead(HEAD.kind(), MARK + 1, HEAD.node(), HEAD.network(), 0, 0, 0, 0);
    assertThat(transactions(read(withDamagedRecord(other, carrier)))).isEmpty();
  }

  private static byte[] withDamagedRecord(FileHead head, Transaction body) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TransactionWriter.begin(out, head).add(1, 1, body);
    byte[] file = out.toByteArray();
    file[2 * FileHead.BYTES + 20] ^= 1;
    return file;
  }

  @Test
  void compressedFileIsRead() throws IOException {
    byte[] packed = packed(file(BODIES));

    assertThat(transactions(read(packed))).isEqualTo(BODIES);
    assertThat(TransactionReader.open(new ByteArrayInputStream(packed)).isPacked()).isTrue();
  }

  @Test
  void cutCompressedFileKeepsItsBeginning() throws IOException {
    List<Transaction> many =
        IntStream.range(0, 2_000).mapToObj(i -> body("transaction " + i)).toList();
    byte[] packed = packed(file(many));

    List<Part> parts = read(Arrays.copyOf(packed, packed.length / 2));

    List<Transaction> left = transactions(parts);
    assertThat(left).hasSizeBetween(100, 1_999).isEqualTo(many.subList(0, left.size()));
    assertThat(parts.getLast()).isEqualTo(new Part.Cut());
  }

  private static byte[] packed(byte[] file) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (OutputStream packing = new GZIPOutputStream(out)) {
      packing.write(file);
    }
    return out.toByteArray();
  }

  @Test
  void largeTransactionIsRead() throws IOException {
    byte[] bytes = new byte[3 << 20];
    Arrays.fill(bytes, (byte) 7);
    List<Transaction> bodies = List.of(body("before"), Transaction.of(bytes), body("after"));

    assertThat(transactions(read(file(bodies)))).isEqualTo(bodies);
  }

  @Test
  void continuedFileIsOneFile() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TransactionWriter.begin(out, HEAD).add(1, 1, BODIES.get(0));
    TransactionWriter rest = TransactionWriter.resume(out, HEAD, 1);
    rest.add(2, 1, BODIES.get(1));
    rest.end(2, 0);

    List<Part> parts = read(out.toByteArray());

    assertThat(transactions(parts)).isEqualTo(BODIES.subList(0, 2));
    assertThat(parts.getLast()).isEqualTo(new Part.End(2, 2, 0));
  }

  @ParameterizedTest
  @CsvSource({
    "'', is empty",
    "'{\"hash\": 1}', is no export",
    "'PK\3\4rest', is a ZIP archive: unpack it first",
    "'\u0089SPX\n', ends within its first bytes",
  })
  void otherFileIsNamed(String text, String message) {
    byte[] file = text.getBytes(StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> read(file))
        .isInstanceOf(WrongFileException.class)
        .hasMessageContaining(message);
  }

  @Test
  void fileSentAsTextIsNamed() throws IOException {
    String text = new String(file(BODIES), StandardCharsets.ISO_8859_1).replace("\r\n", "\n");

    assertThatThrownBy(() -> read(text.getBytes(StandardCharsets.ISO_8859_1)))
        .isInstanceOf(WrongFileException.class)
        .hasMessageContaining("as binary and not as text");
  }

  @Test
  void sketchIsNamed() {
    FileHead sketch = new FileHead(FileHead.Kind.SKETCH, 1, HEAD.node(), "", 1, 2, 3, 4);

    assertThatThrownBy(() -> read(sketch.toBytes()))
        .isInstanceOf(WrongFileException.class)
        .hasMessageContaining("is a sketch");
  }
}
