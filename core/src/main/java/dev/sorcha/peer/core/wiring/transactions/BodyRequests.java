package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.gossip.Pulls;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.refill.LeafRepairs;
import dev.sorcha.peer.core.refill.Refills;
import dev.sorcha.peer.core.topics.HintReader;
import dev.sorcha.peer.core.wiring.catchup.PriorityHints;
import java.time.Instant;
import java.util.List;

/**
 * Passes the response to a {@link Frame.Get} to the requesters that wait for it. Each keeps its own
 * queue, limits and timeouts. Only gossip also takes bodies that nobody has requested.
 */
public record BodyRequests(
    Links links,
    PriorityHints hints,
    LeafRepairs leafRepairs,
    Refills refills,
    Pulls pulls,
    IncomingTransactions incoming,
    LeafSubmissions fromLeaves,
    Senders senders) {

  /** In the order in which they get a body that several of them wait for. */
  private enum Requester {
    HINTS,
    REFILL,
    LEAF_REPAIR,
    GOSSIP
  }

  /** The table of who waits for a body from a peer. */
  private boolean waits(Requester requester, PeerId peer, TxId id) {
    return switch (requester) {
      case HINTS -> hints.reader().isRequested(peer, id);
      case LEAF_REPAIR -> leafRepairs.isRequested(peer, id);
      case REFILL -> refills.isRequested(peer, id);
      case GOSSIP -> pulls.wasAsked(peer, id);
    };
  }

  public void onBody(PeerId from, Frame.Body body, Instant now, Effects out) {
    TxId id = body.claimed();
    if ((waits(Requester.HINTS, from, id) && takesHinted(from, body, now, out))
        || takesRefill(from, id, body.transaction(), now, out)) {
      return;
    }
    if (waits(Requester.LEAF_REPAIR, from, id) && !leafRepairs.onBody(from, body, out)) {
      senders.onOffence(from, Offence.WRONG_BYTES, "other bytes for the repair of " + id, now, out);
    } else if (!links.isLeaf(from) && !senders.isReadOnly(from)) {
      incoming.onBody(from, id, body.transaction(), now, out);
    } else if (links.isLeaf(from) && waits(Requester.GOSSIP, from, id)) {
      fromLeaves.onBody(from, body, now, out);
    }
  }

  /** Returns whether a body is dealt with. Apart from gossip, only refills use unary calls. */
  public boolean takesRefill(PeerId from, TxId id, Transaction body, Instant now, Effects out) {
    return waits(Requester.REFILL, from, id) && refills.onBody(from, id, body, now, out);
  }

  /** A refused body is left to gossip, which declines it with the reason. */
  private boolean takesHinted(PeerId from, Frame.Body body, Instant now, Effects out) {
    HintReader reader = hints.reader();
    TxId id = body.claimed();
    if (!reader.isAsHinted(from, body)) {
      reader.onAnswered(from, id, false, now);
      senders.onOffence(from, Offence.WRONG_BYTES, "other bytes than hinted for " + id, now, out);
      return true;
    }
    if (links.isLeaf(from)
        ? !fromLeaves.takesHinted(from, body, now, out)
        : senders.isReadOnly(from)) {
      reader.onAnswered(from, id, false, now);
      return false;
    }
    if (reader.wantsCustody(from, id)) {
      // The next hints wait for this fsync.
      incoming.onUrgent(from, List.of(id), now, out);
    }
    hints.save(from, body.transaction(), now, out);
    return true;
  }

  /** A peer has said on its link that it lacks a body, or does not serve it. */
  public void onNotFound(PeerId from, TxId id, Instant now, Effects out) {
    for (Requester requester : Requester.values()) {
      if (waits(requester, from, id)) {
        switch (requester) {
          case HINTS -> hints.reader().onAnswered(from, id, false, now);
          case LEAF_REPAIR -> leafRepairs.endRequest(from, id);
          case REFILL -> refills.onNotFound(from, id, now, out);
          case GOSSIP -> {
            fromLeaves.onNotFound(from, id);
            incoming.onNotServed(from, id, false, now, out);
          }
        }
      }
    }
  }

  /** A call for a body has failed, or the peer has answered it without the body. */
  public void onGetFailed(PeerId from, TxId id, boolean isRefusal, Instant now, Effects out) {
    if (waits(Requester.REFILL, from, id)) {
      refills.onNotFound(from, id, now, out);
    }
    if (waits(Requester.GOSSIP, from, id)) {
      incoming.onGetFailed(from, id, isRefusal, out);
    }
  }
}
