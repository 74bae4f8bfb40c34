package dev.sorcha.peer.node.topics.order;

import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Locale;
import java.util.Optional;

/**
 * The node behind a key, as far as this node knows now.
 *
 * @param id the member's first key, which stays the same after a change of key; otherwise the key
 * @param name the member's certified name; empty for an unknown key
 * @param isTrusted whether readers get its messages without asking for those of strangers
 */
public record Origin(PeerId id, String name, Standing standing, boolean isTrusted) {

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
            new Origin(member.id(), member.name(), standingOf(member), !member.readOnly()))
        .orElseGet(() -> new Origin(key, "", Standing.UNKNOWN, !isClosed));
  }

  private static Standing standingOf(Roster.Member member) {
    if (member.isRemoved()) {
      return Standing.REMOVED;
    }
    return member.readOnly() ? Standing.READ_ONLY : Standing.MEMBER;
  }

  /** Whether a newer member list may still make it trusted. */
  boolean mayBeNewMember() {
    return !isTrusted && standing == Standing.UNKNOWN;
  }
}
