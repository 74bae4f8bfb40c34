package dev.sorcha.peer.base.exchange;

import dev.sorcha.peer.core.model.TxId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The bytes before those of a transaction, or the end of the file.
 *
 * @param sequence place in the delivery log of the node that wrote the file
 * @param value when that node received it, in Unix milliseconds; at the end, the number of
 *     transactions in the file
 * @param size length of the transaction; 0 at the end
 */
record RecordHead(long sequence, long value, int size, TxId id) {

  static final int BYTES = 64;

  /** Upper end of {@code MaxTransactionSize}: no node accepts more. */
  static final int MAX_BYTES = 64 << 20;

  private static final int CHECKED = BYTES - Integer.BYTES;

  boolean isEnd() {
    return size == 0;
  }

  void put(byte[] to, long mark) {
    ByteBuffer bytes = ByteBuffer.wrap(to);
    bytes.putLong(mark).putLong(sequence).putLong(value).putInt(size);
    id.put(to, bytes.position());
    bytes.putInt(CHECKED, FileHead.checksum(to, 0, CHECKED));
  }

  /** Reads the head at this place; empty if there is none, or a damaged one. */
  static Optional<RecordHead> read(byte[] from, int at, long mark) {
    ByteBuffer bytes = ByteBuffer.wrap(from, at, BYTES);
    if (bytes.getLong() != mark
        || bytes.getInt(at + CHECKED) != FileHead.checksum(from, at, CHECKED)) {
      return Optional.empty();
    }
    long sequence = bytes.getLong();
    long value = bytes.getLong();
    int size = bytes.getInt();
    int digest = bytes.position();
    TxId id = TxId.ofDigest(Arrays.copyOfRange(from, digest, digest + TxId.BYTES));
    return size < 0 || size > MAX_BYTES
        ? Optional.empty()
        : Optional.of(new RecordHead(sequence, value, size, id));
  }
}
