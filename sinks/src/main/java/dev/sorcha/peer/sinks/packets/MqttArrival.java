package dev.sorcha.peer.sinks.packets;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * All that a route keeps of a message from the broker.
 *
 * @param packetId what its acknowledgement must name, or {@link #NO_ID} if none is due
 * @param isResent whether the broker says that it has sent this packet before
 * @param isRetained whether it has the retain flag, which only a route to a table asks for
 * @param expiresAt the end of its expiry interval. It is fixed on arrival, because each attempt at
 *     the node must repeat it. The checksum leaves it out, because the broker shortens the interval
 *     when it sends a packet again
 */
@SuppressWarnings("ArrayRecordComponent") // Nothing compares arrivals, and a copy may take 11 MiB.
public record MqttArrival(
    String topic,
    byte[] payload,
    int packetId,
    boolean isResent,
    boolean isRetained,
    Optional<Instant> expiresAt,
    Kind kind,
    long arrivedNanos) {

  static final int NO_ID = 0;

  /**
   * Covers what the node's client adds to a message: 128 bytes, a topic, a header's name and a
   * deadline.
   */
  private static final int OVERHEAD_BYTES = 300;

  /** Why a message has reached the route. */
  public enum Kind {
    /** It matches one of the route's filters. */
    MATCHING,
    /** It matches none, so the broker has renamed it, or does not tell its subscription. */
    UNMATCHED,
    /**
     * It matches none, and the broker has named only subscriptions that the route no longer has.
     */
    FORMER_FILTER,
    /** A bridge has written it. */
    ECHO,
    /** The route has stored it already, but could not acknowledge it. */
    STORED,
    /** It stands for the messages from this one on that the route had no room to keep. */
    OVERFLOW
  }

  /** Returns an upper bound of its size in a batch, which is also about its memory. */
  public int sizeBytes() {
    return OVERHEAD_BYTES + topic.getBytes(UTF_8).length + payload.length;
  }

  public boolean needsAcknowledgement() {
    return packetId != NO_ID;
  }

  public long checksum() {
    return checksum(topic, payload);
  }

  public static long checksum(String topic, byte[] payload) {
    CRC32C sum = new CRC32C();
    sum.update(topic.getBytes(UTF_8));
    sum.update(0);
    sum.update(payload);
    return sum.getValue();
  }

  public MqttArrival withKind(Kind other) {
    return new MqttArrival(
        topic, payload, packetId, isResent, isRetained, expiresAt, other, arrivedNanos);
  }

  /** Returns what takes its place if the route has no room for it. */
  public MqttArrival asOverflow() {
    return new MqttArrival(
        topic, new byte[0], NO_ID, false, false, Optional.empty(), Kind.OVERFLOW, arrivedNanos);
  }

  /** Returns it for the time after its connection. */
  public MqttArrival withoutPacketId() {
    return new MqttArrival(
        topic, payload, NO_ID, isResent, isRetained, expiresAt, kind, arrivedNanos);
  }
}
