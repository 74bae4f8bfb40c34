package dev.sorcha.peer.topics.publishing;

import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.topics.envelope.Envelope;

/**
 * The size up to which the requests of one topic share an envelope.
 *
 * <p>A message is delivered when its whole envelope has arrived, and an origin does not know the
 * lines behind its peers. So envelopes grow only while a thin line must already have eight times as
 * much to carry before them.
 */
final class PackingLimit {
  static final int PRIORITY_BYTES = PriorityTopics.MAX_ENVELOPE_BYTES - Envelope.MAX_OVERHEAD_BYTES;
  static final int MIN_BYTES = EnvelopeOutbox.BASE_PACKED_BYTES - Envelope.MAX_OVERHEAD_BYTES;
  static final int MAX_BYTES = EnvelopeOutbox.MAX_PACKED_BYTES - Envelope.MAX_OVERHEAD_BYTES;

  /** This is 10 Mbit/s. A faster line carries the largest envelope in less than a second. */
  private static final long THIN_LINE_NANOS_PER_BYTE = 800;

  private static final int BACKLOG_FACTOR = 8;
  private static final long MAX_BACKLOG_BYTES = 2L * BACKLOG_FACTOR * MAX_BYTES;

  private long backlogBytes;
  private long updatedAtNanos;

  int bytes(long nowNanos) {
    return Math.clamp(backlogAt(nowNanos) / BACKLOG_FACTOR, MIN_BYTES, MAX_BYTES);
  }

  void onAccepted(int envelopeBytes, long nowNanos) {
    backlogBytes = Math.min(MAX_BACKLOG_BYTES, backlogAt(nowNanos) + envelopeBytes);
    updatedAtNanos = nowNanos;
  }

  private long backlogAt(long nowNanos) {
    long carried = (nowNanos - updatedAtNanos) / THIN_LINE_NANOS_PER_BYTE;
    return Math.clamp(backlogBytes - carried, 0, backlogBytes);
  }
}
