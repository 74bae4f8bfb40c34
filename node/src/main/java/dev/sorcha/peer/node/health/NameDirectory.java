package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.facts.DisplayNames;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.net.tls.TrustRules;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The one source of the names of this node and its peers, for findings, events and the API. A
 * certified name comes from the member list of a private network, and otherwise from the peer's
 * certificate. Any other name is the peer's own claim. Thread-safe.
 */
public final class NameDirectory {

  private final PeerId self;
  private final TrustRules rules;
  private final Supplier<Optional<Roster>> roster;
  private final Supplier<Map<PeerId, String>> remembered;
  private final Supplier<Map<PeerId, String>> summarised;
  private final DisplayNameFile saved;
  private volatile PeerNames latest = PeerNames.NONE;
  private volatile Optional<Derived> derived = Optional.empty();

  /** Names with their sources, which rarely change between two health checks. */
  private record Derived(Roster roster, Map<PeerId, String> claims, PeerNames names) {}

  /**
   * @param roster supplies the members of the private network, if there is one
   * @param remembered supplies the names in all certificates that this node has ever accepted
   * @param summarised supplies the names in the summaries, which also come from distant nodes
   */
  public NameDirectory(
      PeerId self,
      TrustRules rules,
      Supplier<Optional<Roster>> roster,
      Supplier<Map<PeerId, String>> remembered,
      Supplier<Map<PeerId, String>> summarised,
      Path dataDir) {
    this.self = self;
    this.rules = rules;
    this.saved = new DisplayNameFile(dataDir);
    this.roster = roster;
    this.remembered = remembered;
    this.summarised = summarised;
  }

  /** Reads the names again. It may wait for the disk, so the event loop uses {@link #latest}. */
  public PeerNames current() {
    Map<PeerId, String> claims = new LinkedHashMap<>(summarised.get());
    rules.claimedNames().all().forEach(claims::putIfAbsent);
    PeerNames names =
        roster
            .get()
            .map(members -> namesOf(members, claims))
            .orElseGet(() -> withCertificates(withSaved(claims)));
    latest = names;
    return names;
  }

  private Map<PeerId, String> withSaved(Map<PeerId, String> claims) {
    Map<PeerId, String> others = new LinkedHashMap<>(claims);
    others.remove(self);
    Map<PeerId, String> all = new LinkedHashMap<>(claims);
    saved.complete(others).forEach(all::putIfAbsent);
    return all;
  }

  private PeerNames namesOf(Roster members, Map<PeerId, String> claimed) {
    Map<PeerId, String> claims = saved.complete(claimed, members.currentNames());
    Derived current =
        derived
            .filter(last -> last.roster().equals(members) && last.claims().equals(claims))
            .orElseGet(
                () -> new Derived(members, claims, DisplayNames.of(certified(members), claims)));
    derived = Optional.of(current);
    return current.names();
  }

  /**
   * This node's own name counts as certified only in a private network, even if it dials itself. A
   * former peer keeps its name until another key has it.
   */
  private PeerNames withCertificates(Map<PeerId, String> claims) {
    Map<PeerId, String> names = new LinkedHashMap<>();
    Map<PeerId, String> displayNames = new LinkedHashMap<>();
    rules
        .certifiedNames()
        .forEach((id, name) -> {
          names.put(id, name.text());
          displayNames.put(id, name.displayName());
        });
    Set<String> taken = Set.copyOf(names.values());
    remembered
        .get()
        .forEach((id, name) -> {
          if (id.equals(self)) {
            claims.put(self, name);
          } else if (!taken.contains(name)) {
            names.putIfAbsent(id, name);
          }
        });
    names.remove(self);
    return PeerNames.of(names, claims).withDisplayNames(displayNames);
  }

  /** Returns the names as of the last health check, or newer ones. It does not block. */
  public PeerNames latest() {
    return latest;
  }

  /** Includes removed members and replaced keys, because older events refer to them. */
  private static Map<PeerId, String> certified(Roster roster) {
    Map<PeerId, String> names = new LinkedHashMap<>();
    for (Roster.Member member : roster.members()) {
      member.keys().forEach(key -> names.put(key, member.name()));
    }
    return names;
  }
}
