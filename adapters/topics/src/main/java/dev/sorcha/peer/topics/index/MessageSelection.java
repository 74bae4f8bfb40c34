package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.order.StrandKey;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * The messages that a reader wants.
 *
 * @param withStrangers whether it also wants those of keys that were never allowed to publish them
 */
public record MessageSelection(TopicFilter topics, boolean withStrangers, OriginFilter signers) {

  /** Marks the topics of strangers, and a selection that includes them. No topic has it. */
  private static final String STRANGERS = "?";

  /** Selects the messages of all origins. */
  public MessageSelection(TopicFilter topics, boolean withStrangers) {
    this(topics, withStrangers, OriginFilter.ANY);
  }

  /** Returns the name under which the index lists a topic. Strangers' messages count apart. */
  public static String listing(String topic, boolean isTrusted) {
    return isTrusted ? topic : STRANGERS + topic;
  }

  static String listing(StrandKey strand) {
    return listing(strand.topic(), strand.isTrusted());
  }

  static StrandKey strandOf(PeerId origin, String listing) {
    return new StrandKey(origin, topicOf(listing), !isOfStrangers(listing));
  }

  public static String topicOf(String listing) {
    return isOfStrangers(listing) ? listing.substring(STRANGERS.length()) : listing;
  }

  public static boolean isOfStrangers(String listing) {
    return listing.startsWith(STRANGERS);
  }

  /** Parses the result of {@link #text}. */
  public static MessageSelection parse(String text) {
    return parse(topicOf(text), isOfStrangers(text));
  }

  /**
   * Parses {@linkplain #terms terms} that commas separate.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static MessageSelection parse(String text, boolean withStrangers) {
    List<String> terms = Stream.of(text.split(",", -1)).map(String::strip).toList();
    if (terms.stream().allMatch(OriginFilter::isCondition)) {
      throw new IllegalArgumentException("topics: name a topic or '*' beside the conditions");
    }
    return new MessageSelection(
        new TopicFilter(terms.stream().filter(it -> !OriginFilter.isCondition(it)).toList()),
        withStrangers,
        OriginFilter.among(terms));
  }

  /** The patterns, and then the conditions on signers. */
  public List<String> terms() {
    return Stream.concat(topics.patterns().stream(), signers.conditions().stream()).toList();
  }

  /** The form in which a named subscriber keeps it. */
  public String text() {
    return listing(String.join(",", terms()), !withStrangers);
  }

  /** Its topics as a condition on the column {@code listing}. A valid pattern has no quotes. */
  String condition() {
    StringJoiner ranges = new StringJoiner(" OR ", "(", ")");
    for (String pattern : topics.patterns()) {
      ranges.add(pattern.equals("*") ? "listing > '' AND listing NOT LIKE '?%'" : rangeOf(pattern));
      if (withStrangers) {
        ranges.add(rangeOf(listing(pattern, false)));
      }
    }
    return ranges.toString();
  }

  /** The tilde sorts after every character of a topic. */
  private static String rangeOf(String pattern) {
    return pattern.endsWith("*")
        ? "listing > '%1$s' AND listing < '%1$s~'".formatted(pattern.replace("*", ""))
        : "listing = '" + pattern + "'";
  }

  boolean matches(IndexEntry entry) {
    return matches(entry.listing()) && signers.matches(entry);
  }

  private boolean matches(String listing) {
    return (withStrangers || !isOfStrangers(listing)) && topics.matches(topicOf(listing));
  }
}
