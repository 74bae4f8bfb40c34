package dev.sorcha.peer.store.log;

import java.nio.ByteBuffer;

/**
 * Sums of records in the log.
 *
 * @param ids number of transactions, also of those without a body
 * @param own number of bodies that were submitted to this node, of {@code ownBytes}
 * @param peers number of bodies from peers, of {@code peerBytes}
 * @param large number of bodies in files
 */
public record LogSums(long ids, long own, long ownBytes, long peers, long peerBytes, long large) {

  public static final LogSums NONE = new LogSums(0, 0, 0, 0, 0, 0);

  static final int BYTES = 6 * Long.BYTES;

  /** Size of all bodies. */
  public long bytes() {
    return ownBytes + peerBytes;
  }

  public LogSums plus(LogSums more) {
    return new LogSums(
        ids + more.ids,
        own + more.own,
        ownBytes + more.ownBytes,
        peers + more.peers,
        peerBytes + more.peerBytes,
        large + more.large);
  }

  /** Adds a record with all that it has. */
  public LogSums plus(SegmentEntry entry) {
    return plusId(entry, 1).plusBody(entry, entry.is(LogRecord.PRUNED) ? 0 : 1);
  }

  /** Adds or removes the ID of a record. */
  public LogSums plusId(SegmentEntry entry, int sign) {
    long more = entry.is(LogRecord.RETURNED) ? 0 : sign;
    return new LogSums(ids + more, own, ownBytes, peers, peerBytes, large);
  }

  /** Adds or removes the body of a record. */
  public LogSums plusBody(SegmentEntry entry, int sign) {
    long bytes = (long) sign * entry.sizeBytes();
    long more = entry.is(LogRecord.LARGE) ? sign : 0;
    return entry.is(LogRecord.OWN)
        ? new LogSums(ids, own + sign, ownBytes + bytes, peers, peerBytes, large + more)
        : new LogSums(ids, own, ownBytes, peers + sign, peerBytes + bytes, large + more);
  }

  void put(ByteBuffer out) {
    out.putLong(ids).putLong(own).putLong(ownBytes).putLong(peers).putLong(peerBytes);
    out.putLong(large);
  }

  static LogSums read(ByteBuffer in) {
    return new LogSums(
        in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }
}
