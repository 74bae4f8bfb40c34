package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The leaves of a life. Checks that none is sent anything outside its rights. */
final class Leaves {

  /** The topic "orders" and plain transactions are the traffic that a leaf must not get. */
  static final LeafRights RIGHTS = LeafRights.parse("stock,stock.*", "stock,stock.*,orders");

  private static final Duration VALIDITY = Duration.ofDays(90);

  private final World world;

  Leaves(World world) {
    this.world = world;
  }

  Optional<LeafRights> rightsOf(Node asker, PeerId key) {
    if (asker.member.isPresent()) {
      return asker.member.get().node().member.roster().rightsOf(key);
    }
    return world.nodes.stream()
        .filter(it -> it.isLeaf && it.id.equals(key))
        .findFirst()
        .map(_ -> RIGHTS);
  }

  /** Tells a core of a peer's role and of a leaf's admission, where membership is only asserted. */
  void introduce(Node peer, NodeRun to) {
    to.mailbox.put(vouchedFor(peer, VALIDITY));
    if (peer.isLeaf) {
      var admission =
          new Claim.Admission(
              peer.id,
              peer.id,
              peer.name,
              false,
              Simulation.EPOCH,
              "admin",
              "",
              Optional.empty(),
              Simulation.EPOCH.plus(VALIDITY));
      to.mailbox.put(
          new Input.StatementsKnown(
              List.of(new Statement(1, admission.asLeaf(RIGHTS), "admission of " + peer))));
    }
  }

  static Input.Vouched vouchedFor(Node peer, Duration left) {
    return new Input.Vouched(peer.id, peer.isLeaf ? Roles.LEAF : Roles.DEFAULT, left, peer.isLeaf);
  }

  void onSent(Node to, Frame frame) {
    if (to.isLeaf) {
      idsIn(frame)
          .map(world.ledger::tracked)
          .filter(it -> !to.isOwed(it) && !to.history.givenAt.containsKey(it.id()))
          .forEach(it ->
              world.transcript.violated(
                  Promise.LEAVES_GET_ONLY_THEIR_TOPICS, "%s is sent %s in %s", to, it, frame));
    }
  }

  private static Stream<TxId> idsIn(Frame frame) {
    return switch (frame) {
      case Frame.History.Page page ->
          Stream.concat(
              Stream.concat(page.old().stream(), page.recent().stream()).map(Announcement::id),
              page.details().stream().flatMap(it -> it.pruned().stream()));
      case Frame.History.Bodies(var bodies) -> bodies.stream().map(Transaction::id);
      case Frame.Announce announce -> announce.entries().stream().map(Announcement::id);
      case Frame.Push push -> push.entries().stream().map(Pushed::claimed);
      case Frame.Body(var id, _) -> Stream.of(id);
      case Frame.Large.Piece piece -> Stream.of(piece.id());
      default -> Stream.empty();
    };
  }
}
