package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.Collections;
import java.util.List;

/**
 * The bodies to push to one peer at the end of the batch, and the credit that it has granted.
 *
 * <p>Invariant: each queued body is paid for, and the credit stays between zero and {@link
 * Frame#MAX_CREDIT}.
 */
final class PushQueue {

  private final Runnable onQueued;

  /** Whether this node pushes at all. It does not with an explicit fan-out. */
  private boolean isEnabled;

  private boolean isGranted;
  private boolean wantsAll;
  private boolean isLineFast;
  private long credit;
  private List<Pushed> relayed = Collections.emptyList();
  private List<Pushed> own = Collections.emptyList();

  PushQueue(Runnable onQueued) {
    this.onQueued = onQueued;
  }

  void setEnabled(boolean enabled) {
    isEnabled = enabled;
  }

  /** Whether the peer has granted credit on its stream, and this node uses it. */
  boolean isOpen() {
    return isGranted && isEnabled;
  }

  /** Whether the peer wants every new body pushed at once. */
  boolean wantsAll() {
    return wantsAll;
  }

  void onCredit(boolean eager, long bytes) {
    isGranted = true;
    wantsAll = eager;
    credit = Math.min(Frame.MAX_CREDIT, credit + bytes);
  }

  void setLineFast(boolean isFast) {
    isLineFast = isFast;
  }

  /** Whether the line and the credit allow a body above {@link PushConfig#pushBytes}. */
  boolean takesLong(int sizeBytes) {
    return isOpen()
        && isLineFast
        && sizeBytes <= Frame.MAX_WHOLE
        && Frame.Push.cost(sizeBytes) <= credit;
  }

  /** The unused credit, see {@link Frame.Push#cost}. */
  long credit() {
    return credit;
  }

  /** Queues a body. Returns false if the credit does not suffice. */
  boolean offer(Pushed body, boolean wantsCustody) {
    long cost = Frame.Push.cost(body.transaction().size());
    if (cost > credit) {
      return false;
    }
    credit -= cost;
    onQueued.run();
    if (wantsCustody) {
      own = Batches.append(own, body);
    } else {
      relayed = Batches.append(relayed, body);
    }
    return true;
  }

  void withdraw(TxId id) {
    relayed.removeIf(body -> body.claimed().equals(id));
  }

  /** Sends all queued bodies, and adds their IDs to {@code sent}. */
  void flush(PeerId to, List<TxId> sent, Effects out) {
    send(to, relayed, false, sent, out);
    relayed = Collections.emptyList();
    send(to, own, true, sent, out);
    own = Collections.emptyList();
  }

  private static void send(
      PeerId to, List<Pushed> bodies, boolean wantsCustody, List<TxId> sent, Effects out) {
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < bodies.size(); i++) {
      long size = bodies.get(i).transaction().size();
      if (i > from && (i - from == Frame.MAX_PUSHED || bytes + size > Frame.MAX_PUSHED_BYTES)) {
        out.send(to, new Frame.Push(bodies.subList(from, i), wantsCustody));
        from = i;
        bytes = 0;
      }
      bytes += size;
      sent.add(bodies.get(i).claimed());
    }
    if (from < bodies.size()) {
      out.send(to, new Frame.Push(bodies.subList(from, bodies.size()), wantsCustody));
    }
  }

  boolean isEmpty() {
    return relayed.isEmpty() && own.isEmpty();
  }

  void checkInvariants() {
    Check.invariant(0 <= credit && credit <= Frame.MAX_CREDIT, "pushes stay within their credit");
  }
}
