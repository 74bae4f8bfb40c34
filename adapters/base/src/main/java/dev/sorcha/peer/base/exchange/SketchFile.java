package dev.sorcha.peer.base.exchange;

import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.reconcile.sketch.SymbolRow;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

/**
 * The file that tells another node what this one has.
 *
 * @param symbols as many as the head says
 */
public record SketchFile(FileHead head, SymbolRow symbols) {

  /**
   * Most symbols in a file, 12 MiB. They decode some 750,000 differences; for more, an export of
   * everything is better.
   */
  public static final int MAX = 1 << 20;

  /** The default, 3 MiB, which decode some 187,000 differences. */
  public static final int USUAL = 1 << 18;

  /** Symbols read or written at a time. */
  private static final int SLICE = 4_096;

  /** Number of symbols of the files that decode this many differences; more than MAX: none do. */
  public static long symbolsFor(long differences) {
    return Long.highestOneBit(Math.max(differences * 3 / 2, 512)) * 2;
  }

  /** Length of the file. */
  public long sizeBytes() {
    return head.toBytes().length + (long) symbols.length() * Symbol.BYTES + Integer.BYTES;
  }

  /** Writes the file. */
  public void write(OutputStream out) throws IOException {
    out.write(head.toBytes());
    CRC32C checksum = new CRC32C();
    ByteBuffer slice = ByteBuffer.allocate(SLICE * Symbol.BYTES);
    for (int place = 0; place < symbols.length(); place++) {
      Symbol symbol = symbols.at(place);
      slice.putLong(symbol.sum()).putInt(symbol.check());
      if (!slice.hasRemaining() || place == symbols.length() - 1) {
        checksum.update(slice.array(), 0, slice.position());
        out.write(slice.array(), 0, slice.position());
        slice.clear();
      }
    }
    out.write(slice.putInt((int) checksum.getValue()).array(), 0, Integer.BYTES);
  }

  /**
   * Reads a file, also one compressed with gzip. The caller closes the stream.
   *
   * @param room called with the number of symbols before they take memory
   * @throws WrongFileException if it is something else or not intact
   */
  public static SketchFile read(InputStream in, IntConsumer room) throws IOException {
    ReadBuffer window = new ReadBuffer(FileForm.unpacked(in));
    FileHead head = FileForm.head(window);
    if (head.kind() != FileHead.Kind.SKETCH) {
      throw new WrongFileException(
          "has transactions (expected: a sketch, which 'sorcha-peer sketch FILE' writes on the"
              + " other node)");
    }
    int count = head.symbols();
    if (count < 1 || count > MAX) {
      throw new WrongFileException("has " + count + " symbols (expected: 1.." + MAX + ")");
    }
    room.accept(count);
    SymbolRow symbols = new SymbolRow(count);
    CRC32C checksum = new CRC32C();
    for (int place = 0; place < count; ) {
      ByteBuffer slice = take(window, Math.min(SLICE, count - place) * Symbol.BYTES);
      checksum.update(slice.duplicate());
      while (slice.hasRemaining()) {
        symbols.subtract(place++, new Symbol(slice.getLong(), slice.getInt()));
      }
    }
    if (take(window, Integer.BYTES).getInt() != (int) checksum.getValue()) {
      throw new WrongFileException("is damaged: copy it again");
    }
    return new SketchFile(head, symbols);
  }

  private static ByteBuffer take(ReadBuffer window, int length) throws IOException {
    if (!window.has(length)) {
      throw new WrongFileException("ends early: copy it again");
    }
    ByteBuffer bytes = ByteBuffer.wrap(window.copy(0, length));
    window.skip(length);
    return bytes;
  }
}
