package dev.sorcha.peer.client;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The signers that a reader trusts. Requests name them among their topics.
 *
 * @param origins empty for all
 */
record Signers(List<String> origins, boolean validKeysOnly) {

  static final Signers ANY = new Signers(List.of(), false);

  private static final int MAX_ORIGINS = 64;
  private static final Pattern ORIGIN =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}|[0-9a-f]{64}");

  Signers from(String... chosen) {
    List<String> all = List.of(chosen);
    if (all.isEmpty()
        || all.size() > MAX_ORIGINS
        || !all.stream().allMatch(ORIGIN.asMatchPredicate())) {
      throw new IllegalArgumentException(
          "origins: %s (expected: 1 to %s names of members, or IDs of 64 lowercase hex digits)"
              .formatted(all, MAX_ORIGINS));
    }
    return new Signers(all, validKeysOnly);
  }

  static String requireOrigin(String origin) {
    if (!ORIGIN.matcher(origin).matches()) {
      throw new IllegalArgumentException(
          "origin: '%s' (expected: the name of a member, or an ID of 64 lowercase hex digits)"
              .formatted(origin));
    }
    return origin;
  }

  Signers withValidKeys() {
    return new Signers(origins, true);
  }

  String addedTo(String patterns) {
    StringBuilder terms = new StringBuilder(patterns);
    origins.forEach(origin -> terms.append(",origin:").append(origin));
    return terms + (validKeysOnly ? ",key:valid" : "");
  }
}
