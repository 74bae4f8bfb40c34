package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.members.LeafGrants;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The leaves of a life. Checks that none is sent anything outside its rights. */
final class Leaves {

  /** The topic "orders" and plain transactions are the traffic that a leaf must not get. */
  static final LeafRights RIGHTS = LeafRights.parse("stock,stock.*", "stock,stock.*,orders");

  private static final Duration VALIDITY = Duration.ofDays(90);

  /** A hub still sends what it had looked up this long before it learnt of a withdrawal. */
  private static final Duration IN_FLIGHT = Duration.ofSeconds(2);

  private final World world;
  private final Map<Node, AssertedGrants> asserted = new HashMap<>();
  private final Map<List<Node>, RightsHistory> known = new HashMap<>();

  private record Request(Node hub, Node leaf, TxId id) {}

  /**
   * The unanswered requests that leaves made within their rights. A thin line delays the bodies.
   */
  private final Set<Request> permitted = new HashSet<>();

  Leaves(World world) {
    this.world = world;
  }

  Optional<LeafGrants> grantsOf(Node asker, PeerId key) {
    if (asker.member.isPresent()) {
      return asker.member.get().node().member.roster().grantsOf(key);
    }
    return leafWith(key).map(it -> assertedFor(it).grants());
  }

  Optional<LeafRights> rightsOf(Node asker, PeerId key) {
    Optional<LeafRights> rights = grantsOf(asker, key).map(LeafGrants::rights);
    rights.ifPresent(it ->
        leafWith(key).ifPresent(leaf -> knownAt(asker, leaf).set(world.simulation.nanos(), it)));
    return rights;
  }

  private Optional<Node> leafWith(PeerId key) {
    return world.nodes.stream().filter(it -> it.isLeaf && it.id.equals(key)).findFirst();
  }

  /** The rights of a leaf by the statements that have reached a hub. */
  RightsHistory knownAt(Node hub, Node leaf) {
    return known.computeIfAbsent(List.of(hub, leaf), _ -> new RightsHistory(leaf.rights.first()));
  }

  /**
   * Whether a leaf's cursor at a hub must account for a topic: it always has, or had time to go
   * back.
   */
  boolean follows(Node leaf, Node hub, Tracked tracked) {
    RightsHistory rights = knownAt(hub, leaf);
    return rights.isUnbrokenSince(world.contacts.knownUntil(leaf, hub), tracked);
  }

  private AssertedGrants assertedFor(Node leaf) {
    return asserted.computeIfAbsent(leaf, _ -> new AssertedGrants(leaf, VALIDITY));
  }

  /** Records a change of rights. Where membership is only asserted, this also makes it. */
  void change(Node leaf, LeafRights rights) {
    change(leaf, rights, Duration.ZERO);
  }

  /** The same by an authority whose clock is this far ahead. */
  void change(Node leaf, LeafRights rights, Duration error) {
    world.transcript.note("%s gets %s", leaf, rights);
    leaf.rights.set(world.simulation.nanos(), rights);
    if (leaf.member.isEmpty()) {
      assertedFor(leaf)
          .change(rights, Simulation.EPOCH.plusNanos(world.simulation.nanos()).plus(error));
      world.running().forEach(run -> tellOf(leaf, run));
    }
  }

  /** Tells a core of a peer's role and of a leaf's admission, where membership is only asserted. */
  void introduce(Node peer, NodeRun to) {
    to.mailbox.put(vouchedFor(peer, VALIDITY));
    if (peer.isLeaf) {
      tellOf(peer, to);
    }
  }

  private void tellOf(Node leaf, NodeRun to) {
    to.mailbox.put(new Input.StatementsKnown(assertedFor(leaf).statements()));
  }

  static Input.Vouched vouchedFor(Node peer, Duration left) {
    return new Input.Vouched(peer.id, peer.isLeaf ? Roles.LEAF : Roles.DEFAULT, left, peer.isLeaf);
  }

  void onSent(Node from, Node to, Frame frame) {
    if (from.isLeaf && frame instanceof Frame.History.Get(_, var ids)) {
      for (TxId id : ids) {
        if (maySend(to, from, world.ledger.tracked(id))) {
          permitted.add(new Request(to, from, id));
        }
      }
    } else if (from.isLeaf && frame instanceof Frame.Hello) {
      permitted.removeIf(it -> it.leaf() == from && it.hub() == to);
    } else if (to.isLeaf) {
      idsIn(frame)
          .filter(id ->
              !(frame instanceof Frame.History.Bodies
                  && permitted.remove(new Request(from, to, id))))
          .map(world.ledger::tracked)
          .filter(it -> !maySend(from, to, it) && !to.history.givenAt.containsKey(it.id()))
          .forEach(it ->
              world.transcript.violated(
                  Promise.LEAVES_GET_ONLY_THEIR_TOPICS, "%s is sent %s in %s", to, it, frame));
    }
  }

  /** Notes which changes of rights an envelope has come through on its way to a node. */
  void onStored(Node node, SignedEnvelope envelope) {
    if (node == envelope.origin()) {
      return;
    }
    world.transcript.reachedIf(
        !RIGHTS.mayPublish(envelope.header.topic()) && envelope.origin().isLeaf,
        Situation.MESSAGE_UNDER_A_NEW_RIGHT_TO_PUBLISH);
    if (node.isLeaf
        && !RightsHistory.permits(
            node.rights.since(envelope.signedAt).findFirst().orElseThrow(), envelope.tracked)) {
      world.transcript.reached(
          envelope.signedAt < node.rights.firstGrantOf(envelope.tracked)
              ? Situation.LEAF_GETS_WHAT_PREDATES_ITS_GRANT
              : Situation.LEAF_GETS_WHAT_WAS_PUBLISHED_DURING_A_WITHDRAWAL);
    }
  }

  private boolean maySend(Node hub, Node leaf, Tracked tracked) {
    return leaf.rights.firstGrantOf(tracked) != Holdings.NEVER
        && knownAt(hub, leaf)
            .since(world.simulation.nanos() - IN_FLIGHT.toNanos())
            .anyMatch(it -> RightsHistory.permits(it, tracked));
  }

  static Stream<TxId> idsIn(Frame frame) {
    return switch (frame) {
      case Frame.History.Page page ->
          Stream.concat(
              Stream.concat(page.old().stream(), page.recent().stream()).map(Announcement::id),
              page.details().pruned().stream());
      case Frame.History.Bodies(var bodies) -> bodies.stream().map(Transaction::id);
      case Frame.History.Hints hints -> hints.all().stream().map(Announcement::id);
      case Frame.Announce announce -> announce.entries().stream().map(Announcement::id);
      case Frame.Push push -> push.entries().stream().map(Pushed::claimed);
      case Frame.Body(var id, _) -> Stream.of(id);
      case Frame.Large.Piece piece -> Stream.of(piece.id());
      default -> Stream.empty();
    };
  }
}
