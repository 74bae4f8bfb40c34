package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.order.KeyStatus;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The signers that a reader trusts.
 *
 * <p>Requests name these conditions among their topics, as in {@code prices,origin:hub,key:valid}.
 * A node that cannot filter then refuses the request, whereas it would ignore a new parameter.
 *
 * @param origins IDs and certified names; empty for all origins
 * @param validKeysOnly whether the key must have been valid when the message arrived
 */
public record OriginFilter(List<String> origins, boolean validKeysOnly) {

  public static final int MAX_ORIGINS = 64;

  public static final OriginFilter ANY = new OriginFilter(List.of(), false);

  private static final String ORIGIN = "origin:";
  private static final String KEY = "key:";
  private static final String VALID_KEY = "key:valid";

  /** A name is shorter than an ID, so no member can be named like another's ID. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  private static final Pattern ID = Pattern.compile("[0-9a-f]{64}");

  public OriginFilter {
    origins = origins.stream().distinct().sorted().toList();
  }

  /**
   * Checks a reader's choice.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static OriginFilter of(List<String> origins, boolean validKeysOnly) {
    if (origins.size() > MAX_ORIGINS) {
      throw new IllegalArgumentException(
          "origins: " + origins.size() + " (expected: at most " + MAX_ORIGINS + ")");
    }
    if (!origins.stream().allMatch(NAME.asMatchPredicate().or(ID.asMatchPredicate()))) {
      throw new IllegalArgumentException(
          "origin: not valid (expected: a member's name, or an ID of 64 lowercase hex digits)");
    }
    return new OriginFilter(origins, validKeysOnly);
  }

  /** Whether an element of a list of topics is a condition. */
  public static boolean isCondition(String term) {
    return term.startsWith(ORIGIN) || term.startsWith(KEY);
  }

  /** Reads the conditions in a list of topics. */
  static OriginFilter among(List<String> terms) {
    if (terms.stream().anyMatch(it -> it.startsWith(KEY) && !it.equals(VALID_KEY))) {
      throw new IllegalArgumentException("topics: unknown condition on keys (expected: key:valid)");
    }
    return of(
        terms.stream()
            .filter(it -> it.startsWith(ORIGIN))
            .map(it -> it.substring(ORIGIN.length()))
            .toList(),
        terms.contains(VALID_KEY));
  }

  public List<String> conditions() {
    return Stream.concat(
            origins.stream().map(ORIGIN::concat),
            validKeysOnly ? Stream.of(VALID_KEY) : Stream.empty())
        .toList();
  }

  public boolean isAny() {
    return origins.isEmpty() && !validKeysOnly;
  }

  public List<String> names() {
    return origins.stream().filter(NAME.asMatchPredicate()).toList();
  }

  public List<PeerId> ids() {
    return origins.stream().filter(ID.asMatchPredicate()).map(PeerId::new).toList();
  }

  /** Adds the IDs for which its names and keys stand. */
  public OriginFilter with(Stream<PeerId> resolved) {
    return new OriginFilter(
        Stream.concat(origins.stream(), resolved.map(PeerId::hex)).toList(), validKeysOnly);
  }

  /** Only IDs count, so a name that was not resolved matches nothing. */
  boolean matches(IndexEntry entry) {
    return (!validKeysOnly || entry.keyStatus() == KeyStatus.VALID)
        && (origins.isEmpty() || origins.contains(entry.origin().hex()));
  }
}
