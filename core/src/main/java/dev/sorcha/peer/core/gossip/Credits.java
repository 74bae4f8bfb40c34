package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;

/**
 * Grants peers the credit to push bodies here, and decides how long to wait for a push.
 *
 * <p>Every peer that supports pushes gets credit; the more neighbours, the smaller it is. A few,
 * the eager peers ({@link EagerPeers}), get more and are asked to push every body. None are needed
 * where origins push to all. With an explicit fan-out there are no pushes.
 */
final class Credits {

  private GossipConfig config;
  private final Neighbours neighbours;
  private final EagerPeers eagerPeers = new EagerPeers();
  private final Origins origins = new Origins();
  private final PushWait wait;

  /** Whether a peer that supports pushes is waiting for its first credit. */
  private boolean newcomers;

  Credits(GossipConfig config, Neighbours neighbours) {
    this.config = config;
    this.neighbours = neighbours;
    this.wait = new PushWait(config.push());
  }

  void onReconfigured(GossipConfig changed) {
    config = changed;
  }

  /** Notes that a neighbour supports pushes. May be called repeatedly. */
  void onOurs(PeerId peer) {
    newcomers |= eagerPeers.onPeerUp(peer);
  }

  void onPeerDown(PeerId peer) {
    eagerPeers.onPeerDown(peer);
  }

  /**
   * Handles an announcement.
   *
   * @param isNew whether the transaction is missing here
   * @return whether some peer may be about to push it
   */
  boolean onAnnounced(Neighbour from, Announcement what, boolean isNew, Instant now) {
    if (!from.window().isOpen() || !from.takesPushes()) {
      return false;
    }
    boolean pushable = what.sizeBytes() <= config.push().pushBytes();
    eagerPeers.onHeard(what.id(), from.id(), isNew, false, now);
    if (!pushable || !from.window().fits(what.sizeBytes())) {
      eagerPeers.excuse(what.id(), from.id());
    }
    return pushable;
  }

  /**
   * Handles a push within credit.
   *
   * @param isNew whether the transaction was missing here
   */
  void onPushed(PeerId from, TxId id, boolean isNew, Instant now) {
    eagerPeers.onHeard(id, from, isNew, true, now).ifPresent(wait::onPushed);
  }

  /** Notes that a body arrived for the first time. */
  void onLearned(int sizeBytes, BodyPath path) {
    if (sizeBytes <= config.push().smallBytes()) {
      origins.onLearned(path.hops() == 1);
    }
  }

  /** Notes that an origin pushed a body that had already arrived in another way. */
  void onLate() {
    origins.onLate();
  }

  /** How long to wait for a push after the first announcement of a body. */
  Duration pushTimeout() {
    return wait.current();
  }

  /** Ends a batch: peers whose credit changed are notified. */
  void onBatchEnded() {
    if (eagerPeers.review(eagerPeersWanted()) || (newcomers && config.fanout() == 0)) {
      newcomers = false;
      neighbours.all().stream()
          .filter(neighbour -> eagerPeers.knows(neighbour.id()))
          .forEach(this::grantCredit);
    }
  }

  /** Eager peers needed. A node linked to nearly all peers gets each body from its origin. */
  private int eagerPeersWanted() {
    boolean needsNone = config.fanout() > 0 || (neighbours.areNearlyAll() && origins.pushHere());
    return needsNone ? 0 : config.push().providers();
  }

  private void grantCredit(Neighbour neighbour) {
    boolean provides = eagerPeers.chosen().contains(neighbour.id());
    PushConfig push = config.push();
    // Rounded to a power of two, so that few newcomers change the credit of all peers.
    long share = push.creditShared() / Math.max(2, Integer.highestOneBit(neighbours.size()));
    neighbour
        .window()
        .resize(provides, Math.max(share, provides ? push.providerWindow() : push.window()));
  }
}
