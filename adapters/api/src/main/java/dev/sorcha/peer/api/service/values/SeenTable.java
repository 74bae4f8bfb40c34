package dev.sorcha.peer.api.service.values;

import dev.sorcha.peer.values.Table;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a table that a watcher has.
 *
 * @param etag or {@code none} if it has no table
 * @param confirmedAt empty if a confirmation is no news to it
 */
public record SeenTable(String etag, OptionalLong confirmedAt) {

  public static final SeenTable NONE = new SeenTable("none", OptionalLong.empty());

  /** Whether the node has nothing else. Its table is empty if it is unknown. */
  public boolean matches(Optional<Table> present) {
    return present
        .map(it ->
            it.etag().equals(etag) && it.confirmedAt() == confirmedAt.orElse(it.confirmedAt()))
        .orElse(etag.equals(NONE.etag));
  }
}
