package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;

/**
 * The credit that this node grants one peer for its pushes. A push moves credit from {@code unused}
 * to {@code unsaved}, the save frees it, and a grant returns it to the peer.
 *
 * <p>Invariant: neither amount is negative, and a grant never takes their sum beyond the window.
 */
final class PushWindow {

  /** Freed credit is granted again at this amount at the latest, whatever the window. */
  private static final long MAX_UNRENEWED = 512 << 10;

  private final Runnable onGrantDue;

  /** The credit that the peer should have; 0 until it supports pushes. */
  private long size;

  /** Whether the peer is asked to push every new body, and what it was last told about that. */
  private boolean isEager;

  private boolean wasToldEager;
  private long unused;
  private long unsaved;
  private boolean isGrantDue;

  PushWindow(Runnable onGrantDue) {
    this.onGrantDue = onGrantDue;
  }

  /** Sets the limit for pushed bodies that are not saved, and whether the peer shall push all. */
  void resize(boolean eager, long bytes) {
    if (size != bytes || isEager != eager) {
      size = bytes;
      isEager = eager;
      planGrant();
    }
  }

  boolean isOpen() {
    return size > 0;
  }

  /** Whether the peer has enough credit to push a body of this size. */
  boolean fits(long sizeBytes) {
    return Frame.Push.cost(sizeBytes) <= unused;
  }

  /** Charges a push. If the credit suffices, returns true, and {@link #release} must follow. */
  boolean acquire(long cost) {
    if (cost > unused) {
      return false;
    }
    unused -= cost;
    unsaved += cost;
    return true;
  }

  /** A pushed body is saved, or need not be. */
  void release(long cost) {
    unsaved -= cost;
    // A large window is renewed early, so that most of it stays open for the next batches.
    if (free() >= Math.min(size - size / 2, MAX_UNRENEWED)) {
      planGrant();
    }
  }

  private long free() {
    return size - unused - unsaved;
  }

  private void planGrant() {
    isGrantDue = true;
    onGrantDue.run();
  }

  /** Sends a grant, if one is due. */
  void flush(PeerId to, Effects out) {
    long more = Math.max(0, free());
    if (isGrantDue && (more > 0 || isEager != wasToldEager)) {
      unused += more;
      wasToldEager = isEager;
      out.send(to, new Frame.Credit(isEager, more));
    }
    isGrantDue = false;
  }

  /**
   * @param saving the cost of this peer's pushed bodies that are on their way to the disk
   */
  void checkInvariants(long saving) {
    Check.invariant(unused >= 0, "a peer pushes within its credit");
    Check.invariant(unsaved == saving, "a pushed body holds its credit until it is saved");
  }
}
