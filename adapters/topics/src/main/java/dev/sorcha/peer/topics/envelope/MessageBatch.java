package dev.sorcha.peer.topics.envelope;

import dev.sorcha.peer.core.model.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * The messages of one request. They always share an envelope.
 *
 * @param application the name of the token that published them
 * @param requestId the idempotency key, or empty
 */
public record MessageBatch(String application, String requestId, List<MessageContent> messages) {

  private static final int OVERHEAD_BYTES = 16;
  private static final int SLICE_BYTES = 512;

  /**
   * @throws IllegalArgumentException if it breaks {@link TopicLimits}
   */
  public MessageBatch {
    requireValid(application, requestId, messages.size());
    messages = List.copyOf(messages);
  }

  static void requireValid(String application, String requestId, int count) {
    TopicLimits.requireId("application", application);
    TopicLimits.requireId("idempotency key", requestId);
    if (count < 1 || count > TopicLimits.MAX_MESSAGES) {
      throw new IllegalArgumentException(
          "messages: %d (expected: 1 to %d)".formatted(count, TopicLimits.MAX_MESSAGES));
    }
  }

  /** An upper bound for the bytes that it takes in an envelope. */
  public long sizeBytes() {
    long bytes = (long) OVERHEAD_BYTES + application.length() + requestId.length();
    for (MessageContent message : messages) {
      bytes += message.sizeBytes();
    }
    return bytes;
  }

  /**
   * Two checksums of the messages, which tell a retry from another use of its key. Only the key's
   * own application could gain from a collision, so a second pass of SHA-256 would be wasted. The
   * two polynomials have no common factor, and so act as one of 64 bits.
   */
  public long fingerprint() {
    CRC32C high = new CRC32C();
    CRC32 low = new CRC32();
    byte[] slice = new byte[SLICE_BYTES];
    forEachPart(part -> {
      // Given a read-only buffer, each checksum would make a copy of its own.
      while (part.hasRemaining()) {
        int length = Math.min(part.remaining(), slice.length);
        part.get(slice, 0, length);
        high.update(slice, 0, length);
        low.update(slice, 0, length);
      }
    });
    return (high.getValue() << Integer.SIZE) | low.getValue();
  }

  /** The fingerprint that migrated keys have: the first 64 bits of a SHA-256. */
  public long releasedFingerprint() {
    MessageDigest digest = Sha256.newDigest();
    forEachPart(digest::update);
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  private void forEachPart(Consumer<ByteBuffer> sink) {
    for (MessageContent message : messages) {
      sink.accept(
          ByteBuffer.allocate(2 * Integer.BYTES)
              .putInt(message.payload().size())
              .putInt(message.headers().size())
              .flip());
      sink.accept(message.payload().asReadOnlyByteBuffer());
      // Neither names nor values have control characters.
      message
          .headers()
          .forEach((name, value) ->
              sink.accept(
                  ByteBuffer.wrap((name + '\n' + value + '\n').getBytes(StandardCharsets.UTF_8))));
      // Keys that were stored before there were marks must keep their fingerprints.
      MessageMarks marks = message.marks();
      if (!marks.equals(MessageMarks.NONE)) {
        sink.accept(
            ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(marks.expiresAt())
                .putLong(marks.tableVersion())
                .putLong(marks.tableBase())
                .flip());
      }
    }
  }
}
