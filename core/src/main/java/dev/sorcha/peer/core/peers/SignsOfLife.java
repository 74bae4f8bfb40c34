package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.NodeStatus.Absent;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.boundary.NodeStatus.Signs;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Silence and latency of linked peers. */
final class SignsOfLife {

  /**
   * Remembered round trips per link. The shortest one counts, because busy processors delay others.
   */
  private static final int ROUND_TRIPS = 5;

  private final LinkedHashMap<PeerId, Instant> silent = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, RoundTrips> roundTrips = new LinkedHashMap<>();

  /** Whether a silent peer has been heard since the set was replaced. */
  private boolean hasAnyAnswered;

  private static final class RoundTrips {
    final ArrayDeque<Duration> last = new ArrayDeque<>(ROUND_TRIPS);
    Instant measuredAt = Instant.MIN;

    void add(Duration took, Instant now) {
      if (last.size() == ROUND_TRIPS) {
        last.removeFirst();
      }
      last.addLast(took);
      measuredAt = now;
    }
  }

  /**
   * Replaces the set of silent peers.
   *
   * @param heardAt the silent peers, each with its last sign of life
   * @return whether the set has changed since the last call
   */
  boolean onSilent(Map<PeerId, Instant> heardAt) {
    boolean changed = hasAnyAnswered || !silent.keySet().equals(heardAt.keySet());
    hasAnyAnswered = false;
    silent.clear();
    silent.putAll(heardAt);
    return changed;
  }

  void onHeard(PeerId peer) {
    if (!silent.isEmpty()) {
      hasAnyAnswered |= silent.remove(peer) != null;
    }
  }

  /** A ping on a link was answered. */
  void onRoundTrip(PeerId peer, Duration took, Instant now) {
    roundTrips.computeIfAbsent(peer, any -> new RoundTrips()).add(took, now);
  }

  void onDown(PeerId peer) {
    silent.remove(peer);
    roundTrips.remove(peer);
  }

  int silent() {
    return silent.size();
  }

  /** The signs of life of a peer, for display. */
  Signs of(PeerRecord row, boolean up, Optional<Absent> absence) {
    PeerId peer = row.info.id();
    RoundTrips measured = roundTrips.get(peer);
    if (up) {
      Instant heardAt = silent.get(peer);
      return new Signs(
          heardAt == null ? Presence.ANSWERS : Presence.SILENT,
          Optional.ofNullable(heardAt),
          measured == null ? Optional.empty() : measured.last.stream().min(Duration::compareTo),
          measured == null ? Optional.empty() : Optional.of(measured.measuredAt));
    }
    if (row.isTooOld && row.failures == 0) {
      return new Signs(Presence.REFUSED, Optional.empty(), Optional.empty(), Optional.empty());
    }
    // The duration of a check, which includes handshakes: several round trips.
    return new Signs(
        absence.map(Absent::presence).orElse(Presence.UNLINKED),
        absence.map(Absent::since),
        row.roundTrip,
        row.roundTrip.isPresent() ? row.reachedAt : Optional.empty());
  }
}
