package dev.sorcha.peer.core.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The topics that a leaf may receive and publish, as sorted {@linkplain TopicPatterns patterns}. An
 * empty list permits nothing. In an invitation, {@value #NAME} stands for the name of each leaf.
 * Invalid patterns cause an {@link IllegalArgumentException} with a message for the user.
 *
 * @param former what the leaf was once allowed to publish, beyond {@code publish}
 */
public record LeafRights(List<String> receive, List<String> publish, List<String> former) {
  public static final String NAME = "{name}";
  public static final LeafRights NONE = new LeafRights(List.of(), List.of());

  /** One of the two lists of present rights. */
  public enum Kind {
    RECEIVE,
    PUBLISH;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public LeafRights {
    requireCount("receive", receive);
    requireCount("publish", publish);
    receive = checked(receive);
    publish = checked(publish);
    former = notCovered(checked(former), publish);
  }

  /** Rights without former grants. */
  public LeafRights(List<String> receive, List<String> publish) {
    this(receive, publish, List.of());
  }

  /** Parses two lists of patterns that commas separate. Either may be empty. */
  public static LeafRights parse(String receive, String publish) {
    return new LeafRights(split(receive), split(publish));
  }

  /** Splits patterns that commas separate, without checking them. */
  public static List<String> split(String text) {
    return text.isBlank() ? List.of() : Stream.of(text.split(",", -1)).map(String::strip).toList();
  }

  private static void requireCount(String right, List<String> patterns) {
    if (patterns.size() > TopicPatterns.MAX_PATTERNS) {
      throw new IllegalArgumentException(
          "%s: %d patterns (expected: at most %d)"
              .formatted(right, patterns.size(), TopicPatterns.MAX_PATTERNS));
    }
  }

  private static List<String> checked(List<String> patterns) {
    named(patterns, "NAME").forEach(TopicPatterns::requirePattern);
    return patterns.stream().distinct().sorted().toList();
  }

  /**
   * Drops what a present or a wider pattern includes. A wider pattern sorts before narrower ones.
   */
  private static List<String> notCovered(List<String> sorted, List<String> present) {
    List<String> kept = new ArrayList<>();
    for (String pattern : sorted) {
      if (!TopicPatterns.matches(present, pattern) && !TopicPatterns.matches(kept, pattern)) {
        kept.add(pattern);
      }
    }
    return List.copyOf(kept);
  }

  public List<String> patterns(Kind kind) {
    return kind == Kind.RECEIVE ? receive : publish;
  }

  /** These rights with one list replaced. */
  public LeafRights with(Kind kind, List<String> patterns) {
    return (kind == Kind.RECEIVE
            ? new LeafRights(patterns, publish)
            : new LeafRights(receive, patterns))
        .after(this);
  }

  /** The present patterns that permit a topic which the other rights do not. */
  public LeafRights beyond(LeafRights other) {
    return new LeafRights(
        receive.stream().filter(it -> !other.mayReceive(it)).toList(),
        publish.stream().filter(it -> !other.mayPublish(it)).toList());
  }

  public boolean mayReceive(String topic) {
    return TopicPatterns.matches(receive, topic);
  }

  public boolean mayPublish(String topic) {
    return TopicPatterns.matches(publish, topic);
  }

  /** Whether the leaf may publish in a topic, or was once allowed to. */
  public boolean mayHavePublished(String topic) {
    return mayPublish(topic) || TopicPatterns.matches(former, topic);
  }

  /** The patterns to receive, separated by commas. */
  public String receiveText() {
    return String.join(",", receive);
  }

  /** The patterns to publish, separated by commas. */
  public String publishText() {
    return String.join(",", publish);
  }

  /**
   * Replaces {@value #NAME}. With a dot in its name, one leaf's topics could lie within another's.
   */
  public LeafRights forName(String name) {
    if (name.contains(".")
        && Stream.concat(receive.stream(), publish.stream()).anyMatch(it -> it.contains(NAME))) {
      throw new IllegalArgumentException(
          "name: '%s' (expected: no dot, because it replaces %s in topics)".formatted(name, NAME));
    }
    return new LeafRights(named(receive, name), named(publish, name), former);
  }

  private static List<String> named(List<String> patterns, String name) {
    return patterns.stream().map(pattern -> pattern.replace(NAME, name)).toList();
  }

  /**
   * These rights as the successor of earlier ones, whose grants to publish become former grants.
   */
  public LeafRights after(LeafRights earlier) {
    return new LeafRights(
        receive,
        publish,
        Stream.of(former, earlier.publish, earlier.former).flatMap(List::stream).toList());
  }
}
