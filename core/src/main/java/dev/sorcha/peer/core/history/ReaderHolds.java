package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** How far members and leaves have read from this node, which holds its retention back. */
public final class ReaderHolds {

  private final LinkedHashMap<PeerId, Long> readers = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Long> leaves = new LinkedHashMap<>();
  private final Runnable onChanged;

  ReaderHolds(Runnable onChanged) {
    this.onChanged = onChanged;
  }

  void onStarted(CatchUpState saved) {
    readers.putAll(saved.readers());
    leaves.putAll(saved.leaves());
  }

  /** A member has read this node's log up to a position. It may go back after its own restore. */
  public void hold(PeerId member, long position) {
    noteChange(!Objects.equals(readers.remove(member), position));
    readers.put(member, position);
    if (readers.size() > Cursors.MAX_ROWS) {
      readers.pollFirstEntry();
    }
  }

  /** A member no longer holds retention back. */
  public void release(PeerId member) {
    noteChange(readers.remove(member) != null);
    noteChange(leaves.remove(member) != null);
  }

  /** Passes a member's hold to its present key, unless that has a cursor of its own. */
  public void moveHold(PeerId retired, PeerId present) {
    Optional.ofNullable(readers.get(retired)).ifPresent(it -> readers.putIfAbsent(present, it));
    release(retired);
  }

  /** How far each member has read this node's log. */
  public Map<PeerId, Long> readers() {
    return Collections.unmodifiableMap(readers);
  }

  /** A leaf has read this node's topic index up to a position. */
  void holdForLeaf(PeerId leaf, long position) {
    noteChange(!Objects.equals(leaves.putLast(leaf, position), position));
    if (leaves.size() > Cursors.MAX_ROWS) {
      leaves.pollFirstEntry();
    }
  }

  /** Passes a leaf's hold to its newest key, unless that has a cursor of its own. */
  public void moveLeafHold(PeerId retired, PeerId newest) {
    if (!retired.equals(newest)) {
      Optional.ofNullable(leaves.get(retired)).ifPresent(it -> leaves.putIfAbsent(newest, it));
      release(retired);
    }
  }

  /** How far each leaf has read this node's topic index. */
  public Map<PeerId, Long> leaves() {
    return Collections.unmodifiableMap(leaves);
  }

  private void noteChange(boolean hasChanged) {
    if (hasChanged) {
      onChanged.run();
    }
  }
}
