package dev.sorcha.peer.base.exchange;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;

/**
 * Reads the transactions of an export or a bundle, also from a file compressed with gzip. It
 * compares each with its hash. After damage it continues with the next valid record.
 *
 * <p>At most one transaction is in memory. The caller closes the stream.
 */
public final class TransactionReader {

  private final FileHead head;
  private final ReadBuffer window;
  private final boolean packed;
  private final StatementRecords statements;
  private boolean ended;

  private TransactionReader(
      FileHead head, ReadBuffer window, boolean packed, Consumer<List<String>> onStatements) {
    this.head = head;
    this.packed = packed;
    this.window = window;
    this.statements = new StatementRecords(window, head, onStatements);
  }

  /** A part of the file. */
  public sealed interface Part {

    /**
     * A transaction that has its hash.
     *
     * @param sequence place in the delivery log of the node that wrote the file
     * @param receivedAt when that node received it, in Unix milliseconds
     */
    record Entry(long sequence, long receivedAt, Transaction transaction) implements Part {}

    /**
     * Damaged bytes.
     *
     * @param at position of the first one
     * @param id the damaged transaction, if that is readable
     */
    record Damage(long at, Optional<TxId> id) implements Part {}

    /**
     * The end of a complete file.
     *
     * @param through the last sequence that the file covers
     * @param count number of transactions written
     * @param gone transactions that a bundle lacks, because its node has pruned their bytes
     */
    record End(long through, long count, long gone) implements Part {}

    /** The end of a file that goes on in the original. */
    record Cut() implements Part {}
  }

  /**
   * Reads the beginning of a file.
   *
   * @throws WrongFileException if it holds no transactions
   */
  public static TransactionReader open(InputStream in) throws IOException {
    return open(in, _ -> {});
  }

  /**
   * The same with a listener for the unverified statements. It has them all before the end is
   * returned.
   */
  public static TransactionReader open(InputStream in, Consumer<List<String>> onStatements)
      throws IOException {
    InputStream unpacked = FileForm.unpacked(in);
    ReadBuffer window = new ReadBuffer(unpacked);
    FileHead head = FileForm.head(window);
    if (head.kind() == FileHead.Kind.SKETCH) {
      throw new WrongFileException(
          "is a sketch, without transactions: on another node, 'sorcha-peer bundle --for SKETCH"
              + " FILE' writes the file to import");
    }
    return new TransactionReader(head, window, unpacked instanceof GZIPInputStream, onStatements);
  }

  public FileHead head() {
    return head;
  }

  /** Whether some statements were left out. */
  public boolean hasDamagedStatements() {
    return statements.isDamaged();
  }

  /** Whether the file is compressed. */
  public boolean isPacked() {
    return packed;
  }

  /** Position behind the last part in the file, or in its unpacked bytes. */
  public long position() {
    return window.position();
  }

  /** Size of the next transaction, or 0 if another part follows. Reading it takes twice as much. */
  public int nextSize() throws IOException {
    return ended ? 0 : nextHead().map(RecordHead::size).orElse(0);
  }

  /** Leaves out the next transaction without taking memory for it. */
  public void skipNext() throws IOException {
    window.skipToHead(head.mark(), window.position() + RecordHead.BYTES + nextSize());
  }

  private Optional<RecordHead> nextHead() throws IOException {
    statements.read();
    return window.has(RecordHead.BYTES) ? window.head(head.mark()) : Optional.empty();
  }

  /** Returns the next part; empty after the end. */
  public Optional<Part> next() throws IOException {
    if (ended) {
      return Optional.empty();
    }
    Optional<RecordHead> next = nextHead();
    if (next.isPresent() && next.get().isEnd()) {
      ended = true;
      window.skip(RecordHead.BYTES);
      statements.read();
      RecordHead end = next.get();
      return Optional.of(new Part.End(end.sequence(), end.value(), end.id().a()));
    }
    boolean whole =
        window.has(next.map(record -> RecordHead.BYTES + record.size()).orElse(RecordHead.BYTES));
    if (next.isPresent() && whole) {
      RecordHead record = next.get();
      Transaction body = Transaction.owning(window.copy(RecordHead.BYTES, record.size()));
      if (body.id().equals(record.id())) {
        window.skip(RecordHead.BYTES + record.size());
        return Optional.of(new Part.Entry(record.sequence(), record.value(), body));
      }
    }
    long at = window.position();
    if ((window.size() > 0 && window.skipToHead(head.mark(), Long.MAX_VALUE)) || whole) {
      return Optional.of(new Part.Damage(at, next.map(RecordHead::id)));
    }
    ended = true;
    return Optional.of(new Part.Cut());
  }
}
