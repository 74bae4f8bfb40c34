package dev.sorcha.peer.core.members;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementPage;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Applies the certificates and statements of a private network to the connections of this node. */
public final class MembershipControl {

  /** The connections of this node. */
  public interface Connections {
    List<PeerId> reachable();

    /** Where a peer without a stream is called. */
    Optional<PeerAddress> unaryAddressOf(PeerId peer);

    /** Closes every connection to a peer. */
    void cutOff(PeerId peer, CloseReason why, String reason, Instant now, Effects out);

    /**
     * The authority has removed a member, so nothing of it counts.
     *
     * @param successor its present key, if it has only changed keys
     */
    void onRemoved(PeerId peer, Optional<PeerId> successor, Instant now, Effects out);

    /** The same for a member whose certificate is revoked. It stays listed as such. */
    void onRevoked(PeerId peer, Instant now, Effects out);

    /** A member is no longer revoked. */
    void onReinstated(PeerId peer);

    /** Closes every connection of this node for good. */
    void retire(String reason, Instant now, Effects out);
  }

  /** A node that still runs this long after its key was replaced does not have the new one. */
  private static final Duration KEY_CHANGE_TIMEOUT = Duration.ofMinutes(1);

  private final PeerId self;
  private final Members members;
  private final Replication replication = new Replication();
  private final Connections connections;
  private Instant changingKeyUntil = Instant.MIN;

  public MembershipControl(PeerId self, Members members, Connections connections) {
    this.self = self;
    this.members = members;
    this.connections = connections;
  }

  /** A peer showed a certificate. */
  public void onVouched(Input.Vouched vouched, Instant now, Effects out) {
    if (vouched.isLeaf()) {
      members.onLeafCertificate(vouched.peer());
    }
    members
        .onVouched(vouched.peer(), vouched.roles(), vouched.left(), now)
        .ifPresent(peer ->
            connections.cutOff(peer, CloseReason.FULL, "too many certificates to watch", now, out));
    if (!vouched.left().isPositive()) {
      cutOff(vouched.peer(), "its certificate is no longer accepted", now, out);
    }
  }

  /** Learns which keys are revoked. This node learns of its own revocation from its peers. */
  public void onRevoked(List<PeerId> peers, Instant now, Effects out) {
    Set<PeerId> keys = new LinkedHashSet<>(peers);
    keys.remove(self);
    Set<PeerId> before = members.replaceRevoked(keys);
    before.stream().filter(it -> !keys.contains(it)).forEach(connections::onReinstated);
    keys.stream()
        .filter(it -> !before.contains(it))
        .forEach(it -> connections.onRevoked(it, now, out));
  }

  /** The newest keys of the present full members; none if the network has never had a leaf. */
  public List<PeerId> hubs() {
    return members.hubs();
  }

  /** Whether the member list has this key, and not as a leaf's. It may have been removed since. */
  public boolean isListed(PeerId key) {
    return replication.admits(key);
  }

  /** Whether the authority removed a peer. */
  public boolean isRemoved(PeerId peer) {
    return members.isRemoved(peer);
  }

  /** Whether this node's key was just replaced, so that it is about to start with the new one. */
  public boolean isChangingKey(Instant now) {
    return now.isBefore(changingKeyUntil);
  }

  /** A hello showed that the peer understands our frames. */
  public void onOurs(PeerId peer, Effects out) {
    if (!members.isCertified(peer)) {
      return;
    }
    if (members.isLeaf(peer) || members.isLeaf(self)) {
      // A leaf relays nothing and pushes nothing, so its line is spared the early query.
      replication.onPeerUp(peer, out);
    } else {
      replication.onFullMemberUp(peer, out);
    }
  }

  /** Tells a peer which statements this node has. */
  public void sendDigest(PeerId peer, Effects out) {
    replication.sendDigest(peer, out);
  }

  /** Whether a peer had other statements than this node when it last sent its digest. */
  public boolean differsFrom(PeerId peer) {
    return replication.differsFrom(peer);
  }

  /**
   * Returns a linked full member that has the same statements. Without one, it asks them all what
   * they have now, so that a later call can succeed.
   */
  public Optional<PeerId> findAgreeing(Effects out) {
    List<PeerId> full =
        certified().stream().filter(it -> members.isPresent(it) && !members.isLeaf(it)).toList();
    Optional<PeerId> agreeing = full.stream().filter(replication::agreesWith).findFirst();
    if (agreeing.isEmpty()) {
      full.forEach(peer -> replication.askForDigests(peer, out));
    }
    return agreeing;
  }

  /** Ends the connections of peers whose certificates have expired, and looks for statements. */
  public void onLinksDue(Instant now, Effects out) {
    members
        .expired(connections.reachable(), now)
        .forEach(peer -> cutOff(peer, "its certificate has expired", now, out));
    replication.onTick(certified(), now, out);
    ask(out);
  }

  /**
   * Asks peers without a stream for news: they cannot tell this node unasked, and it may have no
   * other peers.
   */
  private void ask(Effects out) {
    for (PeerId peer : certified()) {
      if (connections.unaryAddressOf(peer).isPresent()) {
        call(peer, replication.firstCall(), out);
      }
    }
  }

  /** A peer without a stream compares its statements with ours. */
  public Response.Statements onCalled(
      PeerId from, Request.Statements call, Instant now, Effects out) {
    onStatements(StatementPage.of(call.offered()), Optional.of(from), true, now, out);
    return members.isPresent(from) ? replication.onCalled(call) : Response.Statements.none(call);
  }

  /** A peer without a stream answered with statements. */
  public void onAnswered(PeerId from, Response.Statements answer, Instant now, Effects out) {
    onStatements(answer.page(), Optional.of(from), true, now, out);
    if (members.isPresent(from)) {
      replication.nextCall(answer).ifPresent(next -> call(from, next, out));
    }
  }

  public void onFrame(PeerId from, Frame.Members frame, Instant now, Effects out) {
    switch (frame) {
      case Frame.Members.Digest(var digest) -> replication.onDigest(from, digest, out);
      case Frame.Members.Query(var query) -> {
        if (members.isPresent(from)) {
          replication.onQuery(from, query, out);
        }
      }
      case Frame.Members.Statements(var page) -> {
        onStatements(page, Optional.of(from), true, now, out);
        replication.onPage(from, page, out);
      }
    }
  }

  /** This machine has signed, verified or loaded statements. */
  public void onKnown(Input.StatementsKnown known, Instant now, Effects out) {
    StatementPage page = StatementPage.of(known.statements());
    onStatements(page, Optional.empty(), !known.areStored(), now, out);
  }

  /**
   * Learns of statements: passes them on, and ends all connections to every key of a removed
   * member. If this node is removed itself, it ends all its connections, and makes no new ones:
   * every member would refuse them.
   *
   * @param from the peer that sent them; empty if they come from this machine
   * @param isNews whether to report the removals of other members
   */
  private void onStatements(
      StatementPage page, Optional<PeerId> from, boolean isNews, Instant now, Effects out) {
    List<Statement> statements = page.statements();
    if (statements.isEmpty()) {
      return;
    }
    // A member that these statements remove is still among them, and so learns the reason.
    List<PeerId> others = new ArrayList<>(certified());
    from.ifPresent(others::remove);
    List<Statement> added = replication.merge(page, others, out);
    if (Replication.affectLeaves(added)
        || (members.hasLeaves() && Replication.affectMembers(added))) {
      members.onLeaves(replication.roster());
    }
    List<Removal> removals = new ArrayList<>(members.onRemovals(Statement.removalsIn(statements)));
    if (Replication.affectRemovals(added)) {
      removals.addAll(members.onCovered(replication.coveredKeys()));
    }
    removals.stream()
        .map(removal -> new NodeEvent.MemberRemoved(removal, removal.peer().equals(self)))
        .filter(removed -> isNews || removed.self())
        .forEach(out::publish);
    for (Removal removal : removals) {
      if (removal.peer().equals(self)) {
        removal.successor().ifPresent(_ -> changingKeyUntil = now.plus(KEY_CHANGE_TIMEOUT));
        connections.retire("this node is removed from the network", now, out);
      } else {
        connections.onRemoved(removal.peer(), members.presentKeyOf(removal.peer()), now, out);
      }
    }
  }

  /** Calls a peer, unless it has a stream. */
  private void call(PeerId peer, Request request, Effects out) {
    connections.unaryAddressOf(peer).ifPresent(at -> out.call(peer, at, request));
  }

  private List<PeerId> certified() {
    return members.isPrivate()
        ? connections.reachable().stream().filter(members::isCertified).toList()
        : List.of();
  }

  private void cutOff(PeerId peer, String reason, Instant now, Effects out) {
    connections.cutOff(peer, CloseReason.EXCLUDED, reason, now, out);
  }

  /** Used and maximum entries for removals and other statements. */
  public List<Usage> usages() {
    return List.of(members.usage(), replication.usage());
  }
}
