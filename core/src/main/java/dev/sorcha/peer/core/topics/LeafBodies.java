package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LeafPage;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.history.reading.ReadPage;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Sends leaves the bodies that they may have. One message can wake hundreds, so they take turns and
 * none is sent away.
 *
 * <p>Invariants: a leaf has at most one frame between the disk and its link. The frames above
 * {@value #SHORT_FRAME_BYTES} bytes share {@value #MAX_LONG_BYTES}, so slow lines delay no short
 * one.
 */
public final class LeafBodies {

  /** All that a reader can have requested. */
  static final int MAX_REQUESTED = LogQuery.MAX_PAGES * LeafPage.MAX;

  static final int SHORT_FRAME_BYTES = 24 << 10;

  /** A third of the memory that the peer port allows its links. */
  static final int MAX_LONG_BYTES = 8 << 20;

  /** A full member's read waits for the disk behind at most this many. */
  static final int MAX_LOADS = 8;

  private static final class Reader {
    final ArrayDeque<Announcement> requested = new ArrayDeque<>();

    /** The size of the frame that is being read or sent; 0 if there is none. */
    long frameBytes;

    /** When a long frame must have left. It is set once another leaf waits for room. */
    Optional<Instant> deadline = Optional.empty();

    long longBytes() {
      return frameBytes > SHORT_FRAME_BYTES ? frameBytes : 0;
    }
  }

  /** The leaves with work, in the order of their turns. */
  private final LinkedHashMap<PeerId, Reader> readers = new LinkedHashMap<>();

  /** A load outlives its link, and its result must not reach the next one. */
  private final LinkedHashMap<PeerId, Reader> loading = new LinkedHashMap<>();

  private long longBytes;

  /** Queues bodies of up to {@link Frame#MAX_WHOLE} bytes, which the index has permitted. */
  public void onRequested(PeerId leaf, List<Announcement> bodies, Effects out) {
    Reader reader = readers.computeIfAbsent(leaf, _ -> new Reader());
    // A leaf that has waited too long begins a new read, and asks for the same again.
    Set<Announcement> all = new LinkedHashSet<>(reader.requested);
    all.addAll(bodies);
    if (all.size() > MAX_REQUESTED) {
      out.send(leaf, new Frame.History.Refused());
      return;
    }
    reader.requested.clear();
    reader.requested.addAll(all);
    loadNext(out);
  }

  private void loadNext(Effects out) {
    readers.values().removeIf(it -> it.requested.isEmpty() && it.frameBytes == 0);
    for (Map.Entry<PeerId, Reader> next : readers.entrySet()) {
      Reader reader = next.getValue();
      if (loading.size() < MAX_LOADS
          && reader.frameBytes == 0
          && !loading.containsKey(next.getKey())
          && (ReadPage.cost(reader.requested.element()) <= SHORT_FRAME_BYTES
              || longBytes < MAX_LONG_BYTES)) {
        load(next.getKey(), reader, out);
      }
    }
  }

  private void load(PeerId leaf, Reader reader, Effects out) {
    List<TxId> ids = new ArrayList<>();
    for (Announcement what : reader.requested) {
      if (ids.size() == Frame.MAX_PUSHED
          || (!ids.isEmpty() && reader.frameBytes + ReadPage.cost(what) > SHORT_FRAME_BYTES)) {
        break;
      }
      ids.add(what.id());
      reader.frameBytes += ReadPage.cost(what);
    }
    longBytes += reader.longBytes();
    loading.put(leaf, reader);
    out.history(new Effect.LoadLogBodies(leaf, /* isForLeaf= */ true, ids));
  }

  public void onLoaded(Input.LogBodiesLoaded loaded, Effects out) {
    PeerId leaf = loaded.request().reader();
    Reader reader = Objects.requireNonNull(loading.remove(leaf));
    if (reader == readers.get(leaf)) {
      send(leaf, reader, loaded, out);
    }
    loadNext(out);
  }

  private void send(PeerId leaf, Reader reader, Input.LogBodiesLoaded loaded, Effects out) {
    Set<TxId> missing = new LinkedHashSet<>(loaded.ids());
    loaded.bodies().forEach(body -> missing.remove(body.id()));
    loaded.ids().forEach(_ -> reader.requested.remove());
    if (loaded.ids().isEmpty()) {
      reader.requested.clear();
      out.send(leaf, new Frame.History.Refused());
    } else if (!missing.isEmpty()) {
      out.send(leaf, new Frame.History.Unavailable(List.copyOf(missing), List.of()));
    }
    if (loaded.bodies().isEmpty()) {
      endTurn(leaf, reader);
    } else {
      out.send(leaf, new Frame.History.Bodies(loaded.bodies()));
    }
  }

  /** A link has sent a frame with bodies. */
  public void onLeft(PeerId peer, Effects out) {
    Reader reader = readers.get(peer);
    if (reader != null && !loading.containsKey(peer)) {
      endTurn(peer, reader);
      loadNext(out);
    }
  }

  private void endTurn(PeerId leaf, Reader reader) {
    longBytes -= reader.longBytes();
    reader.frameBytes = 0;
    reader.deadline = Optional.empty();
    readers.putLast(leaf, reader);
  }

  /** Other frames share a leaf's line, so their time does not count against its long frame. */
  public void onSendQueueAdvanced(PeerId peer) {
    Reader reader = readers.get(peer);
    if (reader != null) {
      Duration others = LineActivity.slowestTime(LineActivity.PROGRESS_BYTES);
      reader.deadline = reader.deadline.map(it -> it.plus(others));
    }
  }

  /** Returns the leaves that have kept others waiting for longer than the slowest line would. */
  public List<PeerId> findStalled(Instant now) {
    if (longBytes < MAX_LONG_BYTES || readers.values().stream().allMatch(it -> it.frameBytes > 0)) {
      return List.of();
    }
    List<PeerId> stalled = new ArrayList<>();
    readers.forEach((leaf, reader) -> {
      if (reader.deadline.filter(now::isAfter).isPresent()) {
        stalled.add(leaf);
      } else if (reader.deadline.isEmpty()
          && reader.longBytes() > 0
          && !loading.containsKey(leaf)) {
        Duration sending = LineActivity.slowestTime(reader.frameBytes);
        reader.deadline = Optional.of(now.plus(sending).plus(LineActivity.LONG_PAUSE));
      }
    });
    return Collections.unmodifiableList(stalled);
  }

  public void onLinkGone(PeerId peer, Effects out) {
    Reader reader = readers.remove(peer);
    if (reader != null) {
      longBytes -= reader.longBytes();
      loadNext(out);
    }
  }

  /** Throws if an invariant of this class is broken. */
  public void checkInvariants() {
    Check.invariant(
        longBytes == readers.values().stream().mapToLong(Reader::longBytes).sum(),
        "the long frames of leaves are counted");
  }
}
