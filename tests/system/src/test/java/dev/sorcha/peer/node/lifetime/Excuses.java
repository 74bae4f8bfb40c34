package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.seeds.ExcusedShares;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the deliveries that a life owes, one for each reader and item, and those that the checks
 * have excused. A large share for one cause shows where the checks see little.
 */
final class Excuses {
  /** What is delivered. */
  enum Kind {
    TRANSACTIONS,
    MESSAGES
  }

  private record Owed(Kind kind, Object reader, Object item) {}

  private final Map<Owed, Optional<String>> verdicts = new HashMap<>();

  /** Counts a delivery that needs no excuse. The latest verdict on a reader and item stands. */
  void delivered(Kind kind, Object reader, Object item) {
    verdicts.put(new Owed(kind, reader, item), Optional.empty());
  }

  /** Counts a delivery that is missing, late or repeated for a cause in the test's record. */
  void excused(Kind kind, Object reader, Object item, Enum<?> cause) {
    verdicts.put(new Owed(kind, reader, item), Optional.of(cause.name()));
  }

  void addTo(ExcusedShares shares) {
    verdicts.forEach(
        (owed, cause) -> shares.count(owed.kind().name().toLowerCase(Locale.ROOT), cause));
  }
}
