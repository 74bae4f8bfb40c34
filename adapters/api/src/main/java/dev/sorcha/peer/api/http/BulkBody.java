package dev.sorcha.peer.api.http;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.TopicLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses the binary body of {@code POST /messages}, which {@code design/client-protocol.md}
 * describes.
 */
final class BulkBody {

  private static final int MAX_TOPICS = 256;
  private static final int MAX_MESSAGES = 4_096;

  /** A bit in the count of headers, which says that the message has a deadline. */
  private static final int HAS_DEADLINE = 0x8000;

  private final ByteBuffer rest;
  private int messageCount;

  private BulkBody(byte[] body) {
    this.rest = ByteBuffer.wrap(body);
  }

  /**
   * Returns the groups of each topic, in order.
   *
   * @throws ApiException with BAD_PARAMETER, BAD_TOPIC or TOO_LARGE
   */
  static Map<String, List<MessageBatch>> parse(byte[] body, String application) {
    return new BulkBody(body).readTopics(application);
  }

  private Map<String, List<MessageBatch>> readTopics(String application) {
    Map<String, List<MessageBatch>> topics = new LinkedHashMap<>();
    do {
      requireAtMost("topics", topics.size() + 1, MAX_TOPICS);
      String topic = Publications.requireTopic(readText());
      List<MessageBatch> groups = new ArrayList<>();
      for (int left = readCount(); left > 0; left--) {
        groups.add(readGroup(application));
      }
      if (groups.isEmpty() || topics.put(topic, groups) != null) {
        throw invalid("each topic once, with at least one message");
      }
    } while (rest.hasRemaining());
    return topics;
  }

  private MessageBatch readGroup(String application) {
    String key = readText();
    int count = readCount();
    messageCount += count;
    requireAtMost("messages", messageCount, MAX_MESSAGES);
    List<MessageContent> messages = new ArrayList<>(count);
    while (messages.size() < count) {
      messages.add(readMessage());
    }
    return Publications.batchOf(messages, application, key);
  }

  private MessageContent readMessage() {
    int head = readCount();
    Optional<Long> expiresAt =
        (head & HAS_DEADLINE) == 0 ? Optional.empty() : Optional.of(require(Long.BYTES).getLong());
    Map<String, String> headers = readHeaders(head & ~HAS_DEADLINE);
    return Publications.content(readBytes(require(Integer.BYTES).getInt()), headers, expiresAt);
  }

  private Map<String, String> readHeaders(int count) {
    Map<String, String> headers = new HashMap<>();
    for (int left = count; left > 0; left--) {
      if (left > TopicLimits.MAX_HEADERS || headers.put(readText(), readText()) != null) {
        throw invalid("at most " + TopicLimits.MAX_HEADERS + " headers, with different names");
      }
    }
    return headers;
  }

  private int readCount() {
    return Short.toUnsignedInt(require(Short.BYTES).getShort());
  }

  private String readText() {
    ByteString text = readBytes(readCount());
    if (!text.isValidUtf8()) {
      throw invalid("text in UTF-8");
    }
    return text.toStringUtf8();
  }

  /**
   * Copies them, or a small message that waits for the disk would keep the whole body in memory.
   */
  private ByteString readBytes(int length) {
    return ByteString.copyFrom(require(length), length);
  }

  private ByteBuffer require(int length) {
    if (length < 0 || length > rest.remaining()) {
      throw invalid(Integer.toUnsignedString(length) + " more bytes of the binary format");
    }
    return rest;
  }

  private static void requireAtMost(String what, int count, int max) {
    if (count > max) {
      throw new ApiException(ErrorCode.TOO_LARGE, what + " (expected: at most " + max + ")");
    }
  }

  private ApiException invalid(String expected) {
    return new ApiException(
        ErrorCode.BAD_PARAMETER,
        "body: invalid at byte " + rest.position() + " (expected: " + expected + ")");
  }
}
