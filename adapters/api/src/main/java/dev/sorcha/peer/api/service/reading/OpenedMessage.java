package dev.sorcha.peer.api.service.reading;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeOutline;
import dev.sorcha.peer.topics.envelope.Payload;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.NumberRange;
import dev.sorcha.peer.topics.order.Origin;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A delivered message with its content.
 *
 * @param index its place in its envelope, from 0
 * @param idempotencyKey the key of the request that published it, or empty
 * @param requestIndex its place in that request, from 0
 * @param deliveries see {@link Feed#deliveries}
 * @param isExpired the node's judgement when it opened the message
 * @param withheld present if this is only a notice, which has no payload, and no headers but those
 *     of a marker
 */
public record OpenedMessage(
    Delivered row,
    IndexEntry entry,
    Origin origin,
    EnvelopeHeader header,
    int index,
    String application,
    String idempotencyKey,
    int requestIndex,
    EnvelopeOutline.Body content,
    int deliveries,
    boolean isExpired,
    Optional<Gate.Reason> withheld) {

  /** The header of a marker. Its value is the size of the message that is missing. */
  private static final String MARKER_HEADER = "sorcha-too-large";

  /** Returns this message as part of a row that reports another gap. */
  public OpenedMessage in(Delivered other) {
    return other.gap().equals(row.gap()) ? this : with(other, content, withheld);
  }

  /** Returns this message with a payload that stays readable after its opener has moved on. */
  public OpenedMessage loaded() {
    return entry.sizeBytes() > Frame.MAX_WHOLE ? with(row, content.loaded(), withheld) : this;
  }

  OpenedMessage asNotice(Gate.Reason reason) {
    Map<String, String> headers = reason == Gate.Reason.TOO_LARGE ? content.headers() : Map.of();
    var empty = new EnvelopeOutline.Body(headers, content.marks(), Payload.of(ByteString.EMPTY), 0);
    return with(row, empty, Optional.of(reason));
  }

  private OpenedMessage with(
      Delivered other, EnvelopeOutline.Body body, Optional<Gate.Reason> reason) {
    return new OpenedMessage(
        other,
        entry,
        origin,
        header,
        index,
        application,
        idempotencyKey,
        requestIndex,
        body,
        deliveries,
        isExpired,
        reason);
  }

  public TxId id() {
    return Envelope.messageId(entry.identity(), index);
  }

  public long number() {
    return header.firstNumber() + index;
  }

  /** The deadline in Unix milliseconds, or 0 for none. */
  public long expiresAt() {
    return content.marks().expiresAt();
  }

  /** Whether a route has published it in place of a message that was too large. */
  public boolean isMarker() {
    return content.payload().size() == 0 && content.headers().containsKey(MARKER_HEADER);
  }

  /**
   * The earlier messages of its origin and topic that the node has stopped waiting for. The notice
   * of a marker also has its own number.
   */
  public List<NumberRange> missing() {
    List<NumberRange> earlier = index == 0 ? entry.placement().missing() : List.of();
    return withheld.equals(Optional.of(Gate.Reason.TOO_LARGE))
        ? Stream.concat(
                earlier.stream(), Stream.of(new NumberRange(header.epoch(), number(), number())))
            .toList()
        : earlier;
  }

  /** Whether it is this node's first of an origin and topic that has older messages. */
  public boolean beganEarlier() {
    return index == 0 && entry.placement().beganEarlier();
  }

  /** What this node knew of the signing key when the message arrived. */
  public KeyStatus keyStatus() {
    return entry.keyStatus();
  }

  /**
   * Whether it is the next message of the same envelope, and differs only in its ID, its payload
   * and its numbers, each of which is one higher.
   */
  public boolean continues(OpenedMessage previous) {
    return entry.hash().equals(previous.entry.hash())
        && row.sequence() == previous.row.sequence() + 1
        && index == previous.index + 1
        && application.equals(previous.application)
        && idempotencyKey.equals(previous.idempotencyKey)
        && (idempotencyKey.isEmpty() || requestIndex == previous.requestIndex + 1)
        && content.headers().equals(previous.content.headers())
        && expiresAt() == previous.expiresAt()
        && isExpired == previous.isExpired
        && row.gap().isEmpty()
        && !row.isRetry()
        && !previous.row.isRetry()
        && row.rewoundAt() == previous.row.rewoundAt()
        && deliveries == previous.deliveries;
  }

  /** Formats an epoch as the APIs show it. */
  public static String epochText(long epoch) {
    return HexFormat.of().toHexDigits(epoch);
  }
}
