package dev.sorcha.peer.topics.envelope;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** The payload of a message, its marks, and its headers, which are sorted by name. */
public record MessageContent(ByteString payload, Map<String, String> headers, MessageMarks marks) {

  /** An upper bound for the tags and lengths of a message, and of each header. */
  private static final int OVERHEAD_BYTES = 10;

  /**
   * @throws IllegalArgumentException if the headers break {@link TopicLimits}
   */
  public MessageContent {
    if (headers.isEmpty()) {
      headers = Map.of();
    } else {
      TopicLimits.requireHeaders(headers);
      headers = Collections.unmodifiableMap(new TreeMap<>(headers));
    }
  }

  /** A message without marks. */
  public MessageContent(ByteString payload, Map<String, String> headers) {
    this(payload, headers, MessageMarks.NONE);
  }

  /** An upper bound for the bytes that it takes in an envelope. */
  public int sizeBytes() {
    int ofHeaders = headers.isEmpty() ? 0 : TopicLimits.requireHeaders(headers);
    return payload.size() + ofHeaders + marks.sizeBytes() + OVERHEAD_BYTES * (1 + headers.size());
  }
}
