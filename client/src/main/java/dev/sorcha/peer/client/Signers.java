package dev.sorcha.peer.client;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The signers that a reader trusts. Requests name them among their topics, so that a node which
 * cannot filter refuses them.
 *
 * @param origins empty for all
 */
record Signers(List<String> origins, boolean validKeysOnly) {

  static final Signers ANY = new Signers(List.of(), false);

  private static final int MAX_ORIGINS = 64;
  private static final Pattern ORIGIN =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}|[0-9a-f]{64}");
  private static final Pattern TAKEN_FOR_A_TOPIC = Pattern.compile("topic: '(origin:|key:valid')");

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

  /** Adds the remedy to the refusal of a node that cannot filter. */
  static PeerException explained(PeerException refusal) {
    if (refusal instanceof PeerException.BadTopic
        && TAKEN_FOR_A_TOPIC.matcher(String.valueOf(refusal.getMessage())).find()) {
      String detail = "the node cannot filter by origin or key: upgrade it to 0.3.0 or later";
      return new Refusal(refusal.code(), refusal.status(), detail, -1).exception();
    }
    return refusal;
  }
}
