package dev.sorcha.peer.values;

import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.topics.publishing.PublishResult;
import java.util.List;

/**
 * A request to change one of this node's own tables. Repeating it is safe.
 *
 * @param replaces whether the entries are the whole table, which makes this node its owner
 * @param entries in any order
 * @param knownVersion the highest version that the caller has seen on any node, or 0
 * @param isDryRun whether it only counts what would change
 * @param application the name of the caller's token
 */
public record Write(
    String topic,
    boolean replaces,
    List<Entry> entries,
    long knownVersion,
    boolean isDryRun,
    String application) {

  /**
   * @throws IllegalArgumentException with a message for the user
   */
  public Write {
    TopicPatterns.requireTopic(topic);
    if (knownVersion < 0) {
      throw new IllegalArgumentException(
          "version: %d (expected: 0 or more)".formatted(knownVersion));
    }
    entries = entries.stream().sorted(Entry.ORDER).toList();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (i > 0 && entry.key().equals(entries.get(i - 1).key())) {
        throw new IllegalArgumentException(named(entry) + " is given twice");
      }
      if (replaces && entry.value().isEmpty()) {
        throw new IllegalArgumentException(
            named(entry) + " is null (expected: a value, because this replaces the whole table)");
      }
    }
  }

  private static String named(Entry entry) {
    return "key '" + TopicPatterns.shown(entry.key().toStringUtf8()) + "'";
  }

  /**
   * What a write does to the keys of its table.
   *
   * @param keys their number afterwards
   */
  public record Counts(int added, int changed, int deleted, int keys) {}

  /** The outcome of a write. */
  public sealed interface Result {}

  /**
   * The table has the values, on this node's disk, or would have them after a dry run.
   *
   * @param version the table's; 0 after a dry run for a new one
   * @param isPublished false for a dry run, and for a change without effect
   */
  public record Done(long version, Counts counts, boolean isPublished) implements Result {}

  /**
   * Only {@code replace} is allowed, because this node does not own a complete table.
   *
   * @param isPaused whether it once had the table
   */
  public record NotOwner(boolean isPaused) implements Result {}

  /** The caller's version is higher than any that the table can have. */
  public record WrongVersion(String detail) implements Result {}

  /** The table, or all tables together, would exceed a limit. */
  public record TooLarge(String detail) implements Result {}

  /** Publishing has failed. If that leaves the outcome unknown, the node itself goes on trying. */
  public record Unpublished(PublishResult failure) implements Result {}
}
