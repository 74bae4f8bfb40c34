package dev.sorcha.peer.topics.context;

import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * What a reader's filter needs to know about those who may publish.
 *
 * @param areKnown false in an open network, where no key is ever valid
 * @param named returns the IDs of the present and removed members with some certified names
 */
public record AdmittedOrigins(boolean areKnown, Function<Set<String>, List<PeerId>> named) {

  public boolean hasName(String name) {
    return !named.apply(Set.of(name)).isEmpty();
  }
}
