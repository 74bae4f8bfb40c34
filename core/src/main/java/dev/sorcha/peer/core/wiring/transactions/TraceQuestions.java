package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.trace.Traces;
import dev.sorcha.peer.core.wiring.catchup.CatchUp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides whom {@link Traces} asks about a transaction, and what each asker may learn.
 *
 * <p>Nobody learns whether a transaction is here unless a request for its bytes would show that
 * too. A leaf never hears a hash outside its topics, and a stranger gets no text of the validator.
 */
public final class TraceQuestions {

  private final Traces traces;
  private final Links links;
  private final Members members;
  private final Gossip gossip;
  private final CatchUp catchUp;
  private final boolean isClosed;

  /**
   * @param isClosed whether a certificate or a list has admitted every peer
   */
  public TraceQuestions(
      Traces traces,
      Links links,
      Members members,
      Gossip gossip,
      CatchUp catchUp,
      boolean isClosed) {
    this.traces = traces;
    this.links = links;
    this.members = members;
    this.gossip = gossip;
    this.catchUp = catchUp;
    this.isClosed = isClosed;
  }

  /** Asks the peers that understand our frames, and the leaves that may receive the topic. */
  public void onAsked(Input.TraceAsked asked, Instant now, Effects out) {
    List<PeerId> peers = new ArrayList<>(links.reachable());
    peers.removeIf(peer ->
        !(links.route(peer) instanceof Router.Route.Stream(_, var dialect))
            || dialect != Dialect.OURS);
    List<PeerId> absent = new ArrayList<>();
    Set<PeerId> linked = new LinkedHashSet<>(links.leaves());
    for (Roster.Member leaf : asked.topic().map(members::leavesReceiving).orElse(List.of())) {
      leaf.keys().stream()
          .filter(linked::contains)
          .findFirst()
          .ifPresentOrElse(peers::add, () -> absent.add(leaf.key()));
    }
    traces.onAsked(asked.id(), peers, absent, asked.replyTo(), now, out);
  }

  public void onAsk(PeerId from, TxId id, Instant now, Effects out) {
    if (!traces.mayAnswer(from, now)) {
      return;
    }
    if (links.isLeaf(from)) {
      answerLeaf(from, id, now, out);
      return;
    }
    boolean isAdmitted = isClosed || members.isPresent(from);
    // A body that is stored during the check must not count as pruned.
    boolean wasStored = gossip.holdings().isSeen(id) && !gossip.holdings().isSaving(id);
    if (gossip.seen().isInvalid(id)) {
      traces.tell(from, id, HopState.INVALID, isAdmitted ? traces.rejectionOf(id) : "", now, out);
    } else if (!isAdmitted && !gossip.holdings().has(id)) {
      // A stranger must not make the disk read bodies of an unknown size.
      boolean mayBeOlder = gossip.seen().isFull();
      traces.tell(from, id, mayBeOlder ? HopState.UNSHARED : HopState.LACKS, "", now, out);
    } else if (!gossip.tryCheckStored(
        from, id, (held, at, next) -> answerPeer(from, id, held, wasStored, at, next))) {
      traces.tell(from, id, HopState.UNSHARED, "", now, out);
    }
  }

  private void answerPeer(
      PeerId peer, TxId id, boolean held, boolean wasStored, Instant now, Effects out) {
    if (held) {
      traces.tellHeld(peer, id, now, out);
    } else if (gossip.holdings().isSaving(id)) {
      traces.tell(peer, id, HopState.LACKS, "it waits for the validator or the disk", now, out);
    } else {
      traces.tell(peer, id, wasStored ? HopState.PRUNED : HopState.LACKS, "", now, out);
    }
  }

  /** A leaf cannot tell an absent transaction from a forbidden one, and learns of no links. */
  private void answerLeaf(PeerId leaf, TxId id, Instant now, Effects out) {
    catchUp.lookUpForLeaf(
        leaf,
        id,
        (isPermitted, next) ->
            traces.tell(
                leaf, id, isPermitted ? HopState.FORGOTTEN : HopState.UNSHARED, "", now, next),
        out);
  }
}
