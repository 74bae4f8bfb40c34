package dev.sorcha.peer.client;

import java.time.Instant;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The immutable headers of a message that has a deadline. {@link Message} is a record, and another
 * component would break the record patterns of released programs, so this map carries the deadline
 * beside its entries. It equals any map with the same entries.
 */
final class ExpiringHeaders extends AbstractMap<String, String> {

  private final Map<String, String> entries;
  private final Instant deadline;
  private final boolean isFlagged;

  /**
   * @param isFlagged whether the node has judged the message expired
   */
  ExpiringHeaders(Map<String, String> headers, Instant deadline, boolean isFlagged) {
    this.entries = Collections.unmodifiableMap(new TreeMap<>(headers));
    this.deadline = deadline;
    this.isFlagged = isFlagged;
  }

  Instant deadline() {
    return deadline;
  }

  boolean isExpired() {
    return isFlagged || !Instant.now().isBefore(deadline);
  }

  @Override
  public @Nullable String get(Object name) {
    return entries.get(name);
  }

  @Override
  public Set<Entry<String, String>> entrySet() {
    return entries.entrySet();
  }
}
