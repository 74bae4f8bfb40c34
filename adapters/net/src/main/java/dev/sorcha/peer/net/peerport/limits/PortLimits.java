package dev.sorcha.peer.net.peerport.limits;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LineActivity;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * The limits of the peer port.
 *
 * @param messageBytes largest message in either direction, in bytes, also after decompression
 * @param headerBytes largest header list, in bytes
 * @param flowControlWindow HTTP/2 window of a connection and of a stream, in bytes: 1,000
 *     connections with the defaults of other servers may hold 1 GiB
 * @param callsPerConnection concurrent calls and streams on one connection
 * @param resetsPerWindow stream resets in {@code resetWindowSeconds}; more close the connection
 *     (U3)
 * @param resetWindowSeconds period of {@code resetsPerWindow}
 * @param handshakeSeconds time for TLS and the start of HTTP/2 (U2)
 * @param idleSeconds a connection without calls is closed after this time (U2)
 * @param requestSeconds time for a complete HTTP/1.1 request: 10 s, plus the largest body at 64 KiB
 *     a second (U2)
 * @param requestBytes bytes of all HTTP/1.1 requests that are arriving or being answered
 * @param heldBytes bytes of all messages over HTTP/2 that are incomplete, wait for the core or are
 *     not read by the peer, and of requests and unread answers over HTTP/1.1
 * @param controlBurst HTTP/2 frames without content that a connection may send at once, in addition
 *     to one per frame with content (U5, U6). A guess
 * @param controlPerSecond rate of such frames after the burst. A guess
 * @param pingSeconds shortest pause between HTTP/2 pings; more frequent ones close the connection
 *     (U6)
 * @param connections open connections, before TLS: for 125 links, and as many calls
 * @param connectionsPerAddress open connections of one IPv4 address or IPv6 /56
 * @param connectionBurst new connections of one address at once (U1)
 * @param connectionsPerSecond rate of such connections after the burst (U1: 0.2; a network behind
 *     one address needs more)
 * @param connectMillis time for this node to connect to a peer
 */
@RecordBuilder
public record PortLimits(
    int messageBytes,
    int headerBytes,
    int flowControlWindow,
    int callsPerConnection,
    int resetsPerWindow,
    int resetWindowSeconds,
    int handshakeSeconds,
    int idleSeconds,
    int requestSeconds,
    long requestBytes,
    long heldBytes,
    int controlBurst,
    int controlPerSecond,
    int pingSeconds,
    int connections,
    int connectionsPerAddress,
    int connectionBurst,
    double connectionsPerSecond,
    int connectMillis)
    implements PortLimitsBuilder.With {

  /** Time for TCP to connect: half of a whole dial. */
  public static final int CONNECT_MILLIS = 5_000;

  /**
   * An intermediary near this node connects before the peer knows of it. Its response and three
   * flights of TLS then take over 5 s on the slowest supported line. The rest is for lost packets.
   */
  private static final int HANDSHAKE_SECONDS = 15;

  /** Longest request line of HTTP/1.1, in bytes. */
  public static final int REQUEST_LINE_BYTES = 4_096;

  /** Large bodies that are streamed to peers at the same time; each has one chunk in memory. */
  public static final int STREAMS_SERVED = 32;

  /**
   * Bytes of bodies above 1 MiB that are being sent in single messages: two of the default maximum.
   */
  public static final int WHOLE_BODIES_BYTES = 20 << 20;

  /**
   * Largest message of a legacy peer, in bytes. Most gRPC libraries accept 4 MiB by default, so
   * such peers cut bodies into messages of that size.
   */
  public static final int LEGACY_MESSAGE_BYTES = (4 << 20) + (64 << 10);

  /** Bytes around a body: IDs, field tags, a peer list of 100. */
  private static final int ENVELOPE = 64 << 10;

  /**
   * The values of the threat model, for bodies up to this size; bodies above 1 MiB travel in
   * chunks.
   */
  public static PortLimits forBodies(int maxTransactionBytes) {
    int message = Math.min(maxTransactionBytes, Frame.MAX_WHOLE) + ENVELOPE;
    return new PortLimits(
        message,
        8 << 10,
        1 << 20,
        100,
        200,
        30,
        HANDSHAKE_SECONDS,
        60,
        10 + message / LineActivity.ASSUMED_BYTES_PER_SECOND,
        8L << 20,
        24L << 20,
        400,
        40,
        10,
        1_024,
        32,
        64,
        2,
        CONNECT_MILLIS);
  }

  /** For answers with up to 10,000 removals. */
  public static PortLimits forMemberships() {
    return forBodies(Frame.MAX_WHOLE).withMessageBytes(8 << 20);
  }

  /**
   * These limits with a shorter time to connect; longer than {@link #CONNECT_MILLIS} is impossible.
   */
  public PortLimits withConnectTimeout(Duration max) {
    return withConnectMillis((int) Math.min(CONNECT_MILLIS, max.toMillis()));
  }

  /** Largest content of an HTTP/1.1 message: Base64 in JSON adds a third. */
  public int contentBytes() {
    return messageBytes / 3 * 4 + ENVELOPE;
  }
}
