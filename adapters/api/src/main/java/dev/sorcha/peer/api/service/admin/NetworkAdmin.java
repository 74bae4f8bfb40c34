package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.base.facts.MemberRow;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.RightsEdit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The network of a node as operators see it. The calls block for the disk. */
public interface NetworkAdmin {

  /**
   * The network.
   *
   * @param name empty for the unnamed network
   * @param trust {@code open}, {@code list} or {@code ca}
   * @param self what this node's certificate says
   * @param authority the node with the authority's key; empty without a private network
   * @param issues whether this node invites, renews and removes members
   * @param removals number of known removals
   * @param problem why the certificate could not be renewed, or empty
   * @param rootUntil when the root certificate expires; empty without a private network
   */
  record View(
      String name,
      String trust,
      Optional<Member> self,
      Optional<AuthorityInfo> authority,
      boolean issues,
      int removals,
      String problem,
      Optional<Instant> rootUntil) {}

  /**
   * The node that invites, renews and removes members.
   *
   * @param name its name as a member; empty if this node does not know it
   * @param addresses where members reach it; they may be empty on that node itself
   */
  record AuthorityInfo(PeerId node, String name, List<PeerAddress> addresses) {
    public AuthorityInfo {
      addresses = List.copyOf(addresses);
    }
  }

  /** A request that the node or the authority refuses; the message names the remedy. */
  final class NotPossibleException extends Exception {
    private static final long serialVersionUID = 1L;

    public NotPossibleException(String message) {
      super(message);
    }
  }

  /** Describes the network. */
  View view();

  /** Returns the members, and a removed row for each key that one of them has replaced. */
  List<MemberRow> members();

  /** Returns the invitations of the last month. */
  List<InvitationStatus> invitations();

  /** When this node was restored from a backup, as long as it may not know all members' names. */
  Optional<Instant> recentRestore();

  /**
   * Makes an invitation.
   *
   * @param uses how many nodes may join with it
   * @param at addresses of this node for the guest; empty for all known ones
   * @param by the person who invites
   * @return the line for the guest
   */
  String invite(
      String name, boolean readOnly, int uses, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException;

  /** The invitation for a member's next machine, with the name and the role that it keeps. */
  record Replacement(String line, String name, String role) {}

  /**
   * Retires the keys of a member, and invites the node that continues it.
   *
   * @param who a name, a peer ID, or at least the first eight digits of one
   */
  Replacement inviteReplacement(String who, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException;

  /** Withdraws the open invitations with this name or ID. Nodes that have joined remain members. */
  List<InvitationStatus> withdraw(String which, String by) throws NotPossibleException;

  /**
   * Makes this node the authority.
   *
   * @param key the content of {@code ca.key}
   * @param passphrase decrypts the key; empty for the one with which the node was started
   * @param at addresses of this node for the members; empty for all known ones
   */
  void takeOver(String key, String passphrase, List<PeerAddress> at, String by)
      throws NotPossibleException;

  /** Makes an invitation for leaves, like {@link #invite}. */
  String inviteLeaves(
      String name, LeafRights rights, int uses, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException;

  /**
   * The same leaves before and after a change of their rights.
   *
   * @param wider the open invitations for such leaves that still grant more
   */
  record ChangedRights(
      List<MemberRow> before, List<MemberRow> after, List<InvitationStatus> wider) {}

  /**
   * Changes the rights of leaves.
   *
   * @param who a name, a peer ID, or the beginning of names followed by a star
   */
  ChangedRights changeRights(String who, RightsEdit edit, String by) throws NotPossibleException;

  /** Renews the root certificate, on every member. */
  void renewRoot(String by) throws NotPossibleException;

  /**
   * Removes a member from the network, on every node.
   *
   * @param who a name, a peer ID, or at least the first eight digits of one
   * @param by the person who removes the member, for the event log; may be empty
   */
  MemberRow remove(String who, String reason, String by) throws NotPossibleException;

  /** Gives this node another key in the same place, and starts it again. Returns the new ID. */
  PeerId changeKey() throws NotPossibleException;

  /** Whether a connected peer has shown a certificate of a trusted authority. */
  boolean isMember(PeerId peer);

  /** Returns the signed statements that an export carries: all but those about invitations. */
  List<String> statements();

  /** Applies those statements of a file that are signed with this network's key. */
  void addStatements(List<String> signed);
}
