package dev.sorcha.peer.topics.order;

import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.Locale;
import java.util.Optional;

/**
 * The node behind a key, as far as this node knows now.
 *
 * @param id the member's first key, which stays the same after a change of key; otherwise the key
 * @param name the member's certified name; empty for an unknown key
 * @param isTrusted whether readers get its messages without asking for those of strangers
 * @param generation this key's {@linkplain Roster#rankOf rank} among those of the member
 * @param validity when this key was admitted to publish
 * @param leaf its rights if it is a leaf, which is trusted only {@linkplain #in in some topics}
 */
public record Origin(
    PeerId id,
    String name,
    Standing standing,
    boolean isTrusted,
    int generation,
    KeyValidity validity,
    Optional<LeafRights> leaf) {

  /** Describes a key whose status has never changed. */
  public Origin(PeerId id, String name, Standing standing, boolean isTrusted, int generation) {
    this(
        id,
        name,
        standing,
        isTrusted,
        generation,
        isTrusted && standing != Standing.UNKNOWN ? KeyValidity.VALID : KeyValidity.UNKNOWN,
        Optional.empty());
  }

  /** Describes a node's first key. */
  public Origin(PeerId id, String name, Standing standing, boolean isTrusted) {
    this(id, name, standing, isTrusted, 0);
  }

  /** What the member list says about a key. Outside private networks it is always unknown. */
  public enum Standing {
    MEMBER,
    REMOVED,
    READ_ONLY,
    UNKNOWN;

    /** The name in the APIs. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * Looks a key up.
   *
   * @param isClosed whether the network admits only its members
   */
  public static Origin of(PeerId key, Optional<Roster> roster, boolean isClosed) {
    return roster
        .flatMap(members -> members.member(key))
        .map(member ->
            new Origin(
                    member.id(),
                    member.name(),
                    standingOf(member),
                    !member.readOnly(),
                    roster.get().rankOf(key))
                .asLeaf(member.leaf()))
        .orElseGet(() -> new Origin(key, "", Standing.UNKNOWN, !isClosed));
  }

  /** Its name for people, or else the start of its ID. */
  public String label() {
    return name.isEmpty() ? PeerNames.NONE.label(id) : name;
  }

  /** Whether this key is retired while its member remains. */
  public boolean isReplaced() {
    return standing == Standing.MEMBER && validity.current() == KeyStatus.RETIRED;
  }

  public Origin with(KeyValidity known) {
    return new Origin(id, name, standing, isTrusted, generation, known, leaf);
  }

  /** The same origin, limited to these rights if there are any. */
  public Origin asLeaf(Optional<LeafRights> rights) {
    return new Origin(id, name, standing, isTrusted, generation, validity, rights);
  }

  /** The origin of a message in this topic. A leaf is read-only wherever it never had a grant. */
  public Origin in(String topic) {
    return leaf.isEmpty() || leaf.get().mayHavePublished(topic)
        ? this
        : new Origin(
            id,
            name,
            standing == Standing.MEMBER ? Standing.READ_ONLY : standing,
            false,
            generation);
  }

  private static Standing standingOf(Roster.Member member) {
    if (member.isRemoved()) {
      return Standing.REMOVED;
    }
    return member.readOnly() ? Standing.READ_ONLY : Standing.MEMBER;
  }
}
