package dev.sorcha.peer.topics.retry;

import dev.sorcha.peer.core.model.TxId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Keys that were used one after another, and share a row of the database. An entry has 31 bytes,
 * and 56 more unless its messages directly follow those of the entry before it.
 */
final class KeyBlock {
  static final int MAX_KEYS = 256;

  private static final int MAX_ENTRY_BYTES = 31 + 56;

  record Entry(KeyUse use, long uptimeMillis) {
    private boolean follows(Entry other) {
      return uptimeMillis == other.uptimeMillis
          && use.envelope().equals(other.use.envelope())
          && use.firstNumber() == other.use.firstNumber() + other.use.count();
    }
  }

  private final List<Entry> entries = new ArrayList<>();
  private final ByteBuffer bytes;

  KeyBlock() {
    this(MAX_KEYS);
  }

  KeyBlock(int maxKeys) {
    this.bytes = ByteBuffer.allocate(maxKeys * MAX_ENTRY_BYTES);
  }

  void add(Entry entry) {
    KeyUse use = entry.use();
    boolean follows = !entries.isEmpty() && entry.follows(entries.getLast());
    bytes.put((byte) (follows ? 1 : 0));
    if (!follows) {
      bytes
          .put(use.envelope().toBytes())
          .putLong(use.epoch())
          .putLong(use.firstNumber())
          .putLong(entry.uptimeMillis());
    }
    RequestKey key = use.key();
    bytes.putLong(key.id().getMostSignificantBits()).putLong(key.id().getLeastSignificantBits());
    bytes.putLong(key.fingerprint()).putShort(key.application()).putShort(key.strand());
    bytes.putShort((short) use.count());
    entries.add(entry);
  }

  List<Entry> entries() {
    return entries;
  }

  byte[] toBytes() {
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  /** Returns the entries so far without a copy. Later entries leave these bytes as they are. */
  ByteBuffer view() {
    return bytes.asReadOnlyBuffer().flip();
  }

  static List<Entry> parse(byte[] content) {
    List<Entry> entries = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(content); in.hasRemaining(); ) {
      if (in.get() == 0) {
        var envelope = new TxId(in.getLong(), in.getLong(), in.getLong(), in.getLong());
        entries.add(read(envelope, in.getLong(), in.getLong(), in.getLong(), in));
      } else {
        KeyUse last = entries.getLast().use();
        entries.add(
            read(
                last.envelope(),
                last.epoch(),
                last.firstNumber() + last.count(),
                entries.getLast().uptimeMillis(),
                in));
      }
    }
    return entries;
  }

  private static Entry read(
      TxId envelope, long epoch, long number, long uptimeMillis, ByteBuffer in) {
    var key =
        new RequestKey(
            new UUID(in.getLong(), in.getLong()), in.getLong(), in.getShort(), in.getShort());
    return new Entry(new KeyUse(key, envelope, epoch, number, in.getShort()), uptimeMillis);
  }
}
