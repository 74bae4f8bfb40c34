package dev.sorcha.peer.base.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.exchange.TransactionReader.Part;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.reconcile.sketch.SymbolRow;
import dev.sorcha.peer.support.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/**
 * Exports, bundles and sketches of other nodes. Each input is read as it is, and behind a valid
 * head. Reading always moves on, and an accepted sketch is written again unchanged.
 */
public final class ExchangeFiles implements FuzzTarget {

  private static final FileHead TRANSACTIONS = head(FileHead.Kind.TRANSACTIONS, 0);
  private static final FileHead SKETCH = head(FileHead.Kind.SKETCH, 2);

  private static FileHead head(FileHead.Kind kind, int symbols) {
    return new FileHead(
        kind, 0x0123456789abcdefL, new PeerId("a".repeat(64)), "", 0, 0, 3, symbols);
  }

  @Override
  public List<byte[]> examples() throws IOException {
    ByteArrayOutputStream export = new ByteArrayOutputStream();
    TransactionWriter writer = TransactionWriter.begin(export, TRANSACTIONS);
    writer.add(4, 1_000, Transaction.of(new byte[] {1, 2, 3}));
    writer.add(5, 1_000, Transaction.of(new byte[] {4}));
    writer.end(9, 0);
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(export.toByteArray());
    }
    SymbolRow symbols = new SymbolRow(2);
    symbols.subtract(0, new Symbol(7, 8));
    ByteArrayOutputStream sketch = new ByteArrayOutputStream();
    new SketchFile(SKETCH, symbols).write(sketch);
    return List.of(
        export.toByteArray(),
        packed.toByteArray(),
        sketch.toByteArray(),
        withoutHead(export.toByteArray()),
        withoutHead(sketch.toByteArray()));
  }

  private static byte[] withoutHead(byte[] file) {
    return Arrays.copyOfRange(file, 2 * FileHead.BYTES, file.length);
  }

  private static byte[] behind(FileHead head, byte[] rest) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.write(head.toBytes());
    file.write(rest);
    return file.toByteArray();
  }

  @Override
  public void check(byte[] input) throws Exception {
    readTransactions(input);
    readTransactions(behind(TRANSACTIONS, input));
    readSketch(input);
    readSketch(behind(SKETCH, input));
  }

  private static void readTransactions(byte[] file) {
    try {
      TransactionReader reader = TransactionReader.open(new ByteArrayInputStream(file));
      long position = reader.position();
      for (Optional<Part> part = reader.next(); part.isPresent(); part = reader.next()) {
        if (!(part.get() instanceof Part.Cut)) {
          assertThat(reader.position()).isGreaterThan(position);
        }
        position = reader.position();
      }
    } catch (IOException refused) {
      return;
    }
  }

  private static void readSketch(byte[] file) throws IOException {
    SketchFile read;
    try {
      read = SketchFile.read(new ByteArrayInputStream(file), _ -> {});
    } catch (IOException refused) {
      return;
    }
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    read.write(written);
    SketchFile again = SketchFile.read(new ByteArrayInputStream(written.toByteArray()), _ -> {});
    assertThat(again.head()).isEqualTo(read.head());
    assertThat(again.symbols().length()).isEqualTo(read.symbols().length());
  }
}
