package dev.sorcha.peer.core.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The change that an operator asks for in the rights of leaves. A list is first replaced, then
 * loses the topics to remove, and then gains the patterns to add.
 *
 * @param receive the new list, or empty to start from the present one
 * @param publish likewise
 */
public record RightsEdit(
    Optional<List<String>> receive,
    Optional<List<String>> publish,
    LeafRights remove,
    LeafRights add) {

  /** Replaces both lists. */
  public static RightsEdit to(LeafRights rights) {
    return new RightsEdit(
        Optional.of(rights.receive()),
        Optional.of(rights.publish()),
        LeafRights.NONE,
        LeafRights.NONE);
  }

  /** Keeps all other patterns. */
  public static RightsEdit of(LeafRights remove, LeafRights add) {
    return new RightsEdit(Optional.empty(), Optional.empty(), remove, add);
  }

  /**
   * Returns the new rights of the leaf with this name.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public LeafRights applyTo(LeafRights before, String name) {
    LeafRights start =
        new LeafRights(receive.orElse(before.receive()), publish.orElse(before.publish()))
            .forName(name);
    return new LeafRights(
            edited(start, LeafRights.Kind.RECEIVE, name),
            edited(start, LeafRights.Kind.PUBLISH, name))
        .after(before);
  }

  private List<String> edited(LeafRights start, LeafRights.Kind kind, String name) {
    List<String> removed = remove.forName(name).patterns(kind);
    List<String> kept =
        start.patterns(kind).stream().filter(it -> !TopicPatterns.matches(removed, it)).toList();
    List<String> added = add.forName(name).patterns(kind);
    for (String pattern : removed) {
      if (added.contains(pattern)) {
        throw new IllegalArgumentException(
            "the right to %s '%s' is both removed and added: leave out one of the two"
                .formatted(kind.word(), pattern));
      }
      for (String wider : kept) {
        if (TopicPatterns.overlap(wider, pattern)) {
          throw new IllegalArgumentException(
              "'%s' could still %s '%s' through '%s': remove that pattern, and add those that should stay"
                  .formatted(name, kind.word(), pattern, wider));
        }
      }
    }
    return Stream.concat(
            kept.stream(), added.stream().filter(it -> !TopicPatterns.matches(kept, it)))
        .distinct()
        .toList();
  }
}
