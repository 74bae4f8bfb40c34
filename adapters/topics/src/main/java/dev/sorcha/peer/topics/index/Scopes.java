package dev.sorcha.peer.topics.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The keys of {@link Postings}. A scope is a table, a pattern, an origin or all origins, and
 * whether the key was valid. A row belongs to a scope for each pattern that can select it, so any
 * selection is the union of a few scopes that have no row in common.
 *
 * @param keys each is the first half of a SHA-256 hash, in hex
 */
record Scopes(List<String> keys) {
  private static final int KEY_DIGITS = 32;
  private static final String ALL_ORIGINS = "*";

  /** The origin of a pruned row that may have been anyone's. */
  static final String UNKNOWN_ORIGIN = "";

  /** The tables whose rows have a listing, a signer and a position. */
  enum Table {
    ENTRIES,
    PRUNED
  }

  /** Returns all scopes of a row. One whose topic is forgotten has none. */
  static Scopes ofRow(Table table, String listing, String origin, boolean isKeyValid) {
    String topic = MessageSelection.topicOf(listing);
    List<String> keys = new ArrayList<>();
    for (String pattern : topic.isEmpty() ? List.<String>of() : patternsOf(topic)) {
      String listed = MessageSelection.listing(pattern, !MessageSelection.isOfStrangers(listing));
      keys.add(key(table, listed, ALL_ORIGINS, isKeyValid));
      keys.add(key(table, listed, origin, isKeyValid));
    }
    return new Scopes(keys);
  }

  private static List<String> patternsOf(String topic) {
    List<String> patterns = new ArrayList<>(List.of("*", topic));
    for (int dot = topic.indexOf('.'); dot >= 0; dot = topic.indexOf('.', dot + 1)) {
      patterns.add(topic.substring(0, dot + 1) + "*");
    }
    return patterns;
  }

  /** Returns the scopes that make up a selection, whose names must be resolved. */
  static Scopes of(Table table, MessageSelection selection) {
    List<String> listings = new ArrayList<>();
    List<String> patterns = selection.topics().patterns();
    for (String pattern : patterns) {
      List<String> others = patterns.stream().filter(it -> !it.equals(pattern)).toList();
      if (!TopicPatterns.matches(others, pattern)) {
        listings.add(pattern);
        if (selection.withStrangers()) {
          listings.add(MessageSelection.listing(pattern, false));
        }
      }
    }
    return of(table, listings, selection.signers());
  }

  /** Returns the scopes of all entries in one listing. */
  static Scopes ofEntriesIn(String listing) {
    return of(Table.ENTRIES, List.of(listing), OriginFilter.ANY);
  }

  private static Scopes of(Table table, List<String> listings, OriginFilter signers) {
    List<String> origins = new ArrayList<>(signers.ids().stream().map(PeerId::hex).toList());
    if (signers.origins().isEmpty()) {
      origins.add(ALL_ORIGINS);
    } else if (table == Table.PRUNED) {
      origins.add(UNKNOWN_ORIGIN);
    }
    List<String> keys = new ArrayList<>();
    for (String listing : listings) {
      for (String origin : origins) {
        keys.add(key(table, listing, origin, true));
        if (!signers.validKeysOnly()) {
          keys.add(key(table, listing, origin, false));
        }
      }
    }
    return new Scopes(keys);
  }

  /** This text is part of the file's format. */
  private static String key(Table table, String listing, String origin, boolean isKeyValid) {
    String text = table.name() + ' ' + listing + ' ' + origin + ' ' + isKeyValid;
    return TxId.hash(text.getBytes(UTF_8)).hex().substring(0, KEY_DIGITS);
  }

  String json() {
    return keys.stream().map(key -> '"' + key + '"').collect(Collectors.joining(",", "[", "]"));
  }
}
