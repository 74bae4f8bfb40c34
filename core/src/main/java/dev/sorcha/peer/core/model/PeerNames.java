package dev.sorcha.peer.core.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The lookup from a peer's ID to its name. Instances are immutable. */
public final class PeerNames {

  /** The lookup of a node that knows no names. */
  public static final PeerNames NONE = new PeerNames(new LinkedHashMap<>());

  private final Map<PeerId, PeerName> names;

  private PeerNames(Map<PeerId, PeerName> names) {
    this.names = Collections.unmodifiableMap(names);
  }

  /**
   * Combines both kinds of names. A peer's certified name hides the one that it claims.
   *
   * @param certified the names that the network's authority signed
   * @param claimed the names that peers report for themselves; blank ones are left out
   */
  public static PeerNames of(Map<PeerId, String> certified, Map<PeerId, String> claimed) {
    Map<PeerId, PeerName> names = new LinkedHashMap<>();
    certified.forEach((id, name) -> names.put(id, new PeerName(name, true)));
    claimed.forEach((id, name) -> {
      if (!name.isBlank()) {
        names.putIfAbsent(id, new PeerName(name, false));
      }
    });
    return new PeerNames(names);
  }

  /** Returns these names with display names for some members. */
  public PeerNames withDisplayNames(Map<PeerId, String> displayNames) {
    Map<PeerId, PeerName> all = new LinkedHashMap<>(names);
    displayNames.forEach((id, shown) ->
        all.computeIfPresent(id, (_, name) -> new PeerName(name.text(), name.certified(), shown)));
    return new PeerNames(all);
  }

  public Optional<PeerName> get(PeerId peer) {
    return Optional.ofNullable(names.get(peer));
  }

  /** Returns the peer's name as it was given, or an empty text. */
  public String text(PeerId peer) {
    return get(peer).map(PeerName::text).orElse("");
  }

  /** Returns the name that is shown beside a member's certified name, or an empty text. */
  public String displayName(PeerId peer) {
    return get(peer).map(PeerName::displayName).orElse("");
  }

  public boolean isCertified(PeerId peer) {
    return get(peer).filter(PeerName::certified).isPresent();
  }

  /** Returns the name, if there is one, and the short ID: {@code lab 4fc51a02bc}. */
  public String label(PeerId peer) {
    return get(peer).map(name -> name.shown() + " ").orElse("") + peer.shortHex();
  }

  /** Returns all names, the certified ones first. */
  public Map<PeerId, PeerName> all() {
    return names;
  }
}
