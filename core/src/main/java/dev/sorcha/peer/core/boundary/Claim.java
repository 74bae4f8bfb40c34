package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link Statement} says about a private network.
 *
 * <p>Facts that must never be undone have subjects of their own, so that no later statement can
 * supersede them: a withdrawal, a removal, and that a key belongs to a member.
 *
 * <p>Claims about leaves have subjects of their own, so that no node takes a leaf for a member that
 * may read everything.
 */
public sealed interface Claim {

  /** The kind of the claim, followed by the IDs that it is about, separated by slashes. */
  String subject();

  /**
   * A key belongs to a member.
   *
   * @param member the member's ID, which is the peer ID of its first key
   * @param invitation the hash of the secret that the member joined with, or empty
   * @param replaces the member's previous key
   * @param until the end of the key's newest certificate
   * @param request the random ID of the request with which this key joined, or empty. It tells a
   *     repeated request from that of another machine with a copy of the key
   * @param leaf present for a leaf: its rights when this was signed. A {@link Rights} claim
   *     overrides them
   */
  @RecordBuilder
  record Admission(
      PeerId key,
      PeerId member,
      String name,
      boolean readOnly,
      Instant joined,
      String invitedBy,
      String invitation,
      Optional<PeerId> replaces,
      Instant until,
      String request,
      Optional<LeafRights> leaf)
      implements Claim, ClaimAdmissionBuilder.With {

    /** The admission of a member that is not a leaf, without the ID of a request. */
    public Admission(
        PeerId key,
        PeerId member,
        String name,
        boolean readOnly,
        Instant joined,
        String invitedBy,
        String invitation,
        Optional<PeerId> replaces,
        Instant until) {
      this(
          key,
          member,
          name,
          readOnly,
          joined,
          invitedBy,
          invitation,
          replaces,
          until,
          "",
          Optional.empty());
    }

    /** Whether it was made from a certificate, which does not name the inviter. */
    public boolean isAdopted() {
      return invitedBy.isEmpty() && invitation.isEmpty();
    }

    @Override
    public String subject() {
      return (leaf.isPresent() ? "leaf-admission/" : "admission/") + key + "/" + member;
    }

    /** The same admission for a leaf with these rights. */
    public Admission asLeaf(LeafRights rights) {
      return withReadOnly(false).withLeaf(Optional.of(rights));
    }

    /** The same admission with a certificate that ends at another time. */
    public Admission renewed(Instant end) {
      return withUntil(end);
    }

    /** The same admission as the successor of another key. */
    public Admission replacing(PeerId previous) {
      return withReplaces(Optional.of(previous));
    }

    /** The admission of the member's next key. */
    public Admission succeededBy(PeerId next) {
      return withKey(next).replacing(key).withRequest("");
    }
  }

  /**
   * Whoever knows a secret may join.
   *
   * @param secretHash the SHA-256 of the secret, in hex
   * @param uses how many members may join with it
   * @param leaf present if they join as leaves
   */
  record Invitation(
      String secretHash,
      String name,
      boolean readOnly,
      int uses,
      Instant created,
      Instant until,
      String by,
      Optional<LeafRights> leaf)
      implements Claim {

    @Override
    public String subject() {
      return (leaf.isPresent() ? "leaf-invitation/" : "invitation/") + secretHash;
    }
  }

  /**
   * The rights of a leaf have changed. This is not part of its admission, which a node that has
   * missed the change may sign again for a renewal.
   *
   * @param granted for each pattern to receive, in their order, when the leaf first had any of its
   *     topics; empty if the statement has no dates
   */
  record Rights(PeerId member, LeafRights rights, Optional<List<Instant>> granted)
      implements Claim {
    public Rights {
      granted = granted.filter(dates -> dates.size() == rights.receive().size()).map(List::copyOf);
    }

    /** A change without dates. */
    public Rights(PeerId member, LeafRights rights) {
      this(member, rights, Optional.empty());
    }

    @Override
    public String subject() {
      return "leaf-rights/" + member;
    }
  }

  /**
   * A leaf has lost the topics of a pattern, whatever its {@link Rights} say. To return them, an
   * authority must sign this claim again, and so must know of it.
   *
   * @param id differs between the runs of authorities, so that none supersedes a withdrawal
   *     unknowingly
   * @param except the patterns that the leaf had when this was signed, which are not affected
   * @param granted the leaf could receive none of the pattern's topics before this time
   */
  record WithdrawnRight(
      PeerId member,
      String id,
      LeafRights.Kind kind,
      String pattern,
      List<String> except,
      Instant granted)
      implements Claim {
    public WithdrawnRight {
      TopicPatterns.requirePattern(pattern);
      except.forEach(TopicPatterns::requirePattern);
      except = List.copyOf(except);
    }

    @Override
    public String subject() {
      return "withdrawn-right/" + member + "/" + id;
    }
  }

  /** An invitation admits nobody else. */
  record Withdrawal(String secretHash, Instant at, String by) implements Claim {

    @Override
    public String subject() {
      return "withdrawal/" + secretHash;
    }
  }

  /**
   * A member acts as the network's authority.
   *
   * @param addresses where it can be reached; at most {@value #MAX_ADDRESSES} are kept
   * @param former the member IDs of earlier authorities; the first {@value #MAX_FORMER} are kept
   */
  record Authority(PeerId member, List<PeerAddress> addresses, Instant since, List<PeerId> former)
      implements Claim {

    /** A guess: members that have missed more take-overs than this are rare. */
    public static final int MAX_FORMER = 8;

    /** As many addresses as fit into a statement if all are host names of the greatest length. */
    public static final int MAX_ADDRESSES = 16;

    public Authority {
      addresses = addresses.stream().limit(MAX_ADDRESSES).toList();
      former = former.stream().limit(MAX_FORMER).toList();
    }

    @Override
    public String subject() {
      return "authority";
    }
  }

  /**
   * The network's root certificate was renewed.
   *
   * @param certificate DER in Base64
   */
  record Root(String certificate) implements Claim {

    @Override
    public String subject() {
      return "root";
    }
  }

  /** A member was removed, or one of its keys was replaced. */
  record Removed(Removal removal) implements Claim {

    @Override
    public String subject() {
      return removal
          .successor()
          .map(next -> "replacement/" + removal.peer() + "/" + next)
          .orElseGet(() -> "removal/" + removal.peer());
    }
  }

  /** A claim of a later release. It is stored and passed on like any other. */
  record Unknown(String subject) implements Claim {}
}
