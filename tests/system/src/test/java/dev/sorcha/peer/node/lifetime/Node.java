package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A machine of the simulated network: an identity, a disk, and a process while it is running. */
final class Node {
  final int index;
  final String name;

  final PeerAddress address;
  final boolean isArchive;
  final boolean isDialable;

  /** If false, members and leaves learn its address only from their peers. */
  boolean isBootstrapNode = true;

  /** How many times the scenario's limits of retention this node has. */
  final int retentionFactor;

  final Disk disk;
  final NodeHistory history;
  final SavedStateCheck savedState = new SavedStateCheck();

  /** It changes with a member's key. */
  PeerId id;

  /** Every ID under which it has run or signed. */
  final Set<PeerId> keys = new HashSet<>();

  /**
   * Present if the node has the files of a private network. Otherwise membership is only asserted.
   */
  Optional<Member> member = Optional.empty();

  /** The side of a partition; nodes reach only those on the same side. */
  int side;

  /** The only hub that this branch reaches; null if it reaches all. */
  @Nullable Node onlyHub;

  /** Whether it fetches the history although it is no archive node. */
  boolean wantsHistory;

  boolean isLeaf;

  /** What the operator has granted it, if it is a leaf. */
  final RightsHistory rights = new RightsHistory(Leaves.RIGHTS);

  /** Whether the authority has removed it. Its machine may still be running. */
  boolean isRemoved;

  boolean isValidatorDown;

  final WallClock clock = new WallClock();

  /** When a fault last began or ended here. */
  long disturbedAt;

  /** The nanoseconds for which its earlier processes have run. */
  long earlierUptime;

  /** The node cannot be expected to catch up with what was accepted before this time. */
  long missesUntil;

  @Nullable NodeRun run;

  Node(
      int index,
      boolean isArchive,
      boolean isDialable,
      int retentionFactor,
      Path root,
      long joinedAt) {
    this.index = index;
    this.name = Character.toString((isArchive ? 'A' : 'a') + index);
    this.id = new PeerId(TxId.hash(name.getBytes(StandardCharsets.UTF_8)).hex());
    this.address = new PeerAddress("10.0.0." + (index + 1), NodeSettings.DEFAULT_PORT);
    this.isArchive = isArchive;
    this.isDialable = isDialable;
    this.retentionFactor = retentionFactor;
    this.disk = new Disk(root.resolve(name));
    this.missesUntil = joinedAt;
    this.history = new NodeHistory(joinedAt);
  }

  /** The ID under which readers know it as an origin, whatever its present key. */
  PeerId firstId() {
    return member.map(it -> it.id).orElse(id);
  }

  /** The process, unless it is dead. */
  Optional<NodeRun> running() {
    return Optional.ofNullable(run).filter(NodeRun::isAlive);
  }

  /** Whether packets pass between the two machines. */
  boolean hasRouteTo(Node other) {
    return side == other.side
        && (onlyHub == null || onlyHub == other)
        && (other.onlyHub == null || other.onlyHub == this);
  }

  /** Whether the network must bring this node a transaction. */
  boolean isOwed(Tracked tracked) {
    return (!isLeaf && !tracked.isForged)
        || (isLeaf
            && RightsHistory.permits(rights.now(), tracked)
            && tracked.acceptedAt >= rights.firstGrantOf(tracked));
  }

  /** When it joined, or was first granted the topic of a transaction if that was later. */
  long beginOf(Tracked tracked) {
    long granted = rights.firstGrantOf(tracked);
    return granted == Holdings.NEVER ? history.joinedAt : Math.max(history.joinedAt, granted);
  }

  boolean isHealthy() {
    return running().isPresent() && !disk.isLow && !disk.isFailing && !isValidatorDown;
  }

  /** Whether the node is running and can read intact bytes of a transaction. */
  boolean holds(TxId transaction) {
    return running().filter(it -> it.holds(transaction)).isPresent();
  }

  @Override
  public String toString() {
    return name;
  }
}
