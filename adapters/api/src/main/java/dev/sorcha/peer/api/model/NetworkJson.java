package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.admin.NetworkAdmin;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.base.facts.MemberRow;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The JSON documents about the network and its members. */
public final class NetworkJson {

  private NetworkJson() {}

  /** This node's own certificate. Times are Unix milliseconds. */
  public record Self(String name, String role, long until) {
    public static Self of(Member member) {
      return new Self(member.name(), member.role(), member.until().toEpochMilli());
    }
  }

  /**
   * The network.
   *
   * @param authority the node with the authority's key, or null
   * @param issues whether this node invites and removes members
   * @param strangers connected peers without a certificate of the network's authority
   * @param rootUntil when the root certificate expires, or null
   */
  public record Network(
      String schema,
      String name,
      String trust,
      @Nullable Self self,
      @Nullable Authority authority,
      boolean issues,
      int removals,
      String problem,
      List<Stranger> strangers,
      @Nullable Long rootUntil) {}

  /**
   * The node with the authority's key.
   *
   * @param addresses where members reach it
   * @param name its name as a member; empty if this node does not know it
   */
  public record Authority(String id, List<String> addresses, String name) {
    public static Authority of(NetworkAdmin.AuthorityInfo authority) {
      return new Authority(
          authority.node().hex(),
          authority.addresses().stream().map(PeerAddress::toString).toList(),
          authority.name());
    }
  }

  /** The patterns of the topics that a leaf may receive and publish. */
  public record Rights(List<String> receive, List<String> publish) {
    public static Rights of(LeafRights rights) {
      return new Rights(rights.receive(), rights.publish());
    }
  }

  public record Stranger(String id, String address) {}

  /**
   * A member. Times are Unix milliseconds.
   *
   * @param until end of the certificate
   * @param removed time of the removal, or null
   * @param lastSeen last sign of life at this node, or null
   * @param status removed, or the status of the peer at this node; if this node has no result of
   *     its own, the state in the network status
   * @param displayName what a member calls itself, or empty; show it only beside the name
   * @param rights null unless it is a leaf
   */
  public record Row(
      String id,
      String name,
      String role,
      long joined,
      long until,
      String invitedBy,
      @Nullable Long removed,
      String reason,
      boolean connected,
      @Nullable Long lastSeen,
      String status,
      String displayName,
      @Nullable Rights rights) {}

  /**
   * The member list.
   *
   * @param self the peer ID of this node
   * @param authority the peer ID of the authority, or null
   */
  public record Members(
      String schema, String network, List<Row> members, String self, @Nullable String authority) {}

  /** The patterns that a change has added to the lists of a leaf, and removed from them. */
  public record RightsDifference(String id, String name, Rights added, Rights removed) {
    static RightsDifference of(MemberRow before, MemberRow after) {
      LeafRights was = before.leaf().orElseThrow();
      LeafRights is = after.leaf().orElseThrow();
      return new RightsDifference(
          after.id().hex(), after.member().name(), onlyIn(is, was), onlyIn(was, is));
    }

    private static Rights onlyIn(LeafRights one, LeafRights other) {
      return new Rights(
          one.receive().stream().filter(it -> !other.receive().contains(it)).toList(),
          one.publish().stream().filter(it -> !other.publish().contains(it)).toList());
    }
  }

  /**
   * A list of the leaves whose rights were changed, with the effects of the change.
   *
   * @param widerInvitations the open invitations for such leaves that still grant more
   * @param notices the same effects as text
   */
  public record ChangedRights(
      String schema,
      String network,
      List<Row> members,
      String self,
      @Nullable String authority,
      List<RightsDifference> differences,
      List<InvitationJson.Invitation> widerInvitations,
      @Nullable List<String> notices) {
    public static ChangedRights of(Members list, NetworkAdmin.ChangedRights change) {
      List<RightsDifference> differences =
          IntStream.range(0, change.after().size())
              .mapToObj(i -> RightsDifference.of(change.before().get(i), change.after().get(i)))
              .toList();
      List<InvitationJson.Invitation> wider = InvitationJson.Invitation.allOf(change.wider());
      return new ChangedRights(
          list.schema(),
          list.network(),
          list.members(),
          list.self(),
          list.authority(),
          differences,
          wider,
          Notices.ofRights(differences, wider));
    }
  }

  /** A removed member, and the other consequences of its removal as text. */
  public record Removed(String schema, Row member, @Nullable List<String> notices) {}

  public record Changed(String schema, String id) {}
}
