package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.node.lifetime.Holdings.Fate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The test's own record of which node has held each transaction, from when, and what became of the
 * copy. {@link LogObserver} and the faults write it. Nothing in it comes from a node's reports.
 * Times are nanoseconds of the simulation.
 */
final class Holdings {
  static final long NEVER = Long.MAX_VALUE;

  /** What has become of a copy. */
  enum Fate {
    HELD,
    /** It was pruned because of its age alone. */
    EXPIRED,
    /** It was pruned because of a limit on number or space, or a low disk. */
    DISPLACED,
    /** Damage, a power cut, a restore or the removal of its node has taken it. */
    DESTROYED
  }

  /** A period in which a node had the bytes of a transaction. A repair begins a new one. */
  static final class Copy {
    final Node node;
    final Tracked tracked;

    /** Its place in the log. That is its sequence, unless the bytes have returned after pruning. */
    final long position;

    final long storedAt;
    long endedAt = NEVER;

    /** When the log lost the ID too. */
    long forgottenAt = NEVER;

    Fate fate = Fate.HELD;

    /** Why it was pruned, even if damage had destroyed it before. */
    Optional<Fate> pruning = Optional.empty();

    private Copy(Node node, Tracked tracked, long position, long storedAt) {
      this.node = node;
      this.tracked = tracked;
      this.position = position;
      this.storedAt = storedAt;
    }

    boolean isHeld() {
      return fate == Fate.HELD;
    }

    boolean isPruned() {
      return fate == Fate.EXPIRED || fate == Fate.DISPLACED;
    }

    boolean isDestroyed() {
      return fate == Fate.DESTROYED;
    }

    boolean wasHeldAt(long nanos) {
      return storedAt <= nanos && nanos < endedAt;
    }

    /** Ends the period, unless it has ended already. */
    void end(Fate how, long nanos) {
      if (how != Fate.DESTROYED) {
        pruning = Optional.of(how);
      }
      if (isHeld()) {
        fate = how;
        endedAt = nanos;
      }
    }

    @Override
    public String toString() {
      return "%s:%d from %.1f s".formatted(node, position, storedAt / 1e9)
          + (isHeld() ? "" : ", %s at %.1f s".formatted(fate, endedAt / 1e9))
          + (forgottenAt == NEVER ? "" : ", forgotten at %.1f s".formatted(forgottenAt / 1e9));
    }
  }

  private final Map<Tracked, List<Copy>> byTransaction = new HashMap<>();
  private final Map<Node, List<Copy>> byNode = new HashMap<>();

  Copy add(Node node, Tracked tracked, long position, long nanos) {
    Copy copy = new Copy(node, tracked, position, nanos);
    byTransaction.computeIfAbsent(tracked, _ -> new ArrayList<>()).add(copy);
    byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(copy);
    return copy;
  }

  /** The copies of a transaction on all nodes, oldest first. */
  List<Copy> copies(Tracked tracked) {
    return byTransaction.getOrDefault(tracked, List.of());
  }

  /** All copies that a node has ever had, oldest first. */
  List<Copy> copies(Node node) {
    return byNode.getOrDefault(node, List.of());
  }

  List<Copy> copies(Node node, Tracked tracked) {
    return copies(tracked).stream().filter(it -> it.node == node).toList();
  }

  /** Whether the bytes are on a node's disk now, even if the node is stopped. */
  boolean holds(Node node, Tracked tracked) {
    return copies(node, tracked).stream().anyMatch(Copy::isHeld);
  }

  boolean heldAt(Node node, Tracked tracked, long nanos) {
    return copies(node, tracked).stream().anyMatch(it -> it.wasHeldAt(nanos));
  }

  boolean wasPruned(Node node, Tracked tracked) {
    return copies(node, tracked).stream().anyMatch(Copy::isPruned);
  }

  boolean wasDestroyed(Node node, Tracked tracked) {
    return copies(node, tracked).stream().anyMatch(Copy::isDestroyed);
  }
}
