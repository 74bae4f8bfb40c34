package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a member knows about its private network.
 *
 * @param authority the node that invites, renews and removes members; empty if this one does
 * @param rootUntil when the network's root certificate expires
 * @param names the names of the current members by peer ID, in the order in which they joined
 * @param forked the members that have several valid keys
 * @param leaves the current members that are leaves
 * @param hubs the current members that can serve leaves
 */
public record MembershipFacts(
    Optional<Authority> authority,
    Instant rootUntil,
    Map<PeerId, String> names,
    List<Fork> forked,
    List<PeerId> leaves,
    List<PeerId> hubs) {

  public MembershipFacts {
    names = Collections.unmodifiableMap(new LinkedHashMap<>(names));
    forked = List.copyOf(forked);
    leaves = List.copyOf(leaves);
    hubs = List.copyOf(hubs);
  }

  /** A member and its valid keys, of which there are at least two. */
  public record Fork(String name, List<PeerId> keys) {

    public Fork {
      keys = List.copyOf(keys);
    }
  }

  /**
   * The authority as another member sees it.
   *
   * @param removed whether it was removed from the network, which a second authority can do
   * @param unreachableSince since when the member's periodic checks have failed
   * @param problem why the last check failed, or empty
   */
  public record Authority(
      PeerId id, boolean removed, Optional<Instant> unreachableSince, String problem) {}

  /** Returns what selects a member in a command: its name, or its short ID if that is shared. */
  Optional<String> argument(PeerId member) {
    return Optional.ofNullable(names.get(member))
        .map(name -> Collections.frequency(names.values(), name) == 1 ? name : member.shortHex());
  }
}
