package dev.sorcha.peer.node.api.service.reading;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.topics.envelope.Envelope;
import dev.sorcha.peer.node.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.node.topics.envelope.EnvelopeOutline;
import dev.sorcha.peer.node.topics.envelope.Payload;
import dev.sorcha.peer.node.topics.index.IndexEntry;
import dev.sorcha.peer.node.topics.order.KeyStatus;
import dev.sorcha.peer.node.topics.order.NumberRange;
import dev.sorcha.peer.node.topics.order.Origin;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A delivered message with its content.
 *
 * @param index its place in its envelope, from 0
 * @param idempotencyKey the key of the request that published it, or empty
 * @param requestIndex its place in that request, from 0
 * @param deliveries see {@link Feed#deliveries}
 * @param isExpired the node's judgement when it opened the message
 * @param withheld present if this is only a notice, which has neither payload nor headers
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

  /** Returns this message as part of a row that reports another gap. */
  public OpenedMessage in(Delivered other) {
    return other.gap().equals(row.gap()) ? this : with(other, content, withheld);
  }

  OpenedMessage asNotice(Gate.Reason reason) {
    var empty =
        new EnvelopeOutline.Body(Map.of(), content.marks(), Payload.of(ByteString.EMPTY), 0);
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

  /** The earlier messages of its origin and topic that the node has stopped waiting for. */
  public List<NumberRange> missing() {
    return index == 0 ? entry.placement().missing() : List.of();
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
   * Whether it is the next message of the same request, and differs only in its ID, its payload and
   * its numbers, each of which is one higher.
   */
  public boolean continues(OpenedMessage previous) {
    return entry.hash().equals(previous.entry.hash())
        && row.sequence() == previous.row.sequence() + 1
        && index == previous.index + 1
        && requestIndex == previous.requestIndex + 1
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
