package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.TopicPatterns;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a hub adds to the page that answers a {@link LeafQuery}.
 *
 * @param digest the {@linkplain TopicPatterns#digest digest} of the patterns that the hub applies
 * @param changed those patterns, if the leaf has asked for others. The page is then empty and moves
 *     no cursor
 * @param doubt present if one of the page's losses says only that the hub began later than the leaf
 */
public record LeafScope(int digest, Optional<List<String>> changed, Optional<Doubt> doubt) {

  /** The loss with this ID concerns nothing that is younger than the age. */
  public record Doubt(long lossId, Duration age) {}

  public static LeafScope of(List<String> patterns) {
    return new LeafScope(TopicPatterns.digest(patterns), Optional.empty(), Optional.empty());
  }

  public static LeafScope changedTo(List<String> patterns) {
    return new LeafScope(TopicPatterns.digest(patterns), Optional.of(patterns), Optional.empty());
  }

  public LeafScope with(Doubt added) {
    return new LeafScope(digest, changed, Optional.of(added));
  }
}
