package dev.sorcha.peer.base.exchange;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Writes an export or a bundle. The caller flushes and closes the stream. */
public final class TransactionWriter {

  private final OutputStream out;
  private final long mark;
  private final byte[] record = new byte[RecordHead.BYTES];
  private long count;

  private TransactionWriter(OutputStream out, long mark, long count) {
    this.out = out;
    this.mark = mark;
    this.count = count;
  }

  /** Begins a file. */
  public static TransactionWriter begin(OutputStream out, FileHead head) throws IOException {
    out.write(head.toBytes());
    return new TransactionWriter(out, head.mark(), 0);
  }

  /**
   * Continues a file behind its last transaction.
   *
   * @param count number of transactions in it
   */
  public static TransactionWriter resume(OutputStream out, FileHead head, long count) {
    return new TransactionWriter(out, head.mark(), count);
  }

  /** Number of transactions in the file. */
  public long count() {
    return count;
  }

  /** Writes a transaction. */
  public void add(long sequence, long receivedAt, Transaction transaction) throws IOException {
    begin(sequence, receivedAt, transaction.size(), transaction.id());
    out.write(transaction.bytes());
  }

  /** Begins a transaction, whose bytes the caller writes to the stream. */
  public void begin(long sequence, long receivedAt, int size, TxId id) throws IOException {
    write(new RecordHead(sequence, receivedAt, size, id));
    count++;
  }

  /**
   * Ends the file.
   *
   * @param through the last sequence that it covers
   * @param gone transactions that a bundle lacks, because their bytes were pruned
   */
  public void end(long through, long gone) throws IOException {
    write(new RecordHead(through, count, 0, new TxId(gone, 0, 0, 0)));
  }

  /** Writes signed statements. In a file, they follow the end. */
  public void addStatements(List<String> signed) throws IOException {
    StatementRecords.write(out, mark, signed);
  }

  private void write(RecordHead head) throws IOException {
    head.put(record, mark);
    out.write(record);
  }
}
