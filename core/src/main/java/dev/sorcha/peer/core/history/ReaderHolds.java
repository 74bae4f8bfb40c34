package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** How far members and leaves have read from this node, which holds its retention back. */
public final class ReaderHolds {

  private final LinkedHashMap<PeerId, Long> readers = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Long> leaves = new LinkedHashMap<>();
  private final HistoryState state;

  ReaderHolds(HistoryState state) {
    this.state = state;
  }

  void onStarted(CatchUpState saved) {
    readers.putAll(saved.readers());
    leaves.putAll(saved.leaves());
  }

  /** A member has read this node's log up to a position. It may go back after its own restore. */
  public void hold(PeerId member, long position) {
    state.saveIf(Cursors.putRow(readers, member, position, CatchUpState.MAX_ROWS));
  }

  /** A member no longer holds retention back. */
  public void release(PeerId member) {
    state.saveIf(readers.remove(member) != null);
    state.saveIf(leaves.remove(member) != null);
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
  public void holdForLeaf(PeerId leaf, long position) {
    state.saveIf(Cursors.putRow(leaves, leaf, position, CatchUpState.MAX_ROWS));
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
}
