package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.NodeStatus.Absent;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Absent peers: since when, and why. This list is for operators. {@link PeerChecks} and {@link
 * Departed} decide when a peer is tried again.
 */
final class Absences {

  /** Time for which an absence is shown: a long weekend, as in Consul's list of failed members. */
  static final Duration SHOWN_FOR = Duration.ofDays(3);

  /** Time for which a loss counts against the state of the node. */
  private static final Duration RECENT = Duration.ofMinutes(10);

  /** Remembered absences; the oldest makes room for a new one. A guess: one page of a list. */
  private static final int MAX = 200;

  private final LinkedHashMap<PeerId, Absence> absences = new LinkedHashMap<>();

  /** Peers that said goodbye and still have a link. */
  private final LinkedHashSet<PeerId> leaving = new LinkedHashSet<>();

  private int recentlyGone;

  /** An absent peer. */
  private record Absence(PeerInfo info, Presence presence, Instant since) {

    Absence(PeerInfo info, boolean left, Instant since) {
      this(info, left ? Presence.LEFT : Presence.GONE, since);
    }

    boolean isGone() {
      return presence == Presence.GONE;
    }

    boolean isSince(Instant moment) {
      return !since.isBefore(moment);
    }
  }

  /** The peer announces that it stops. */
  void onGoodbye(PeerId peer) {
    leaving.add(peer);
  }

  /** The last connection to the peer is gone. */
  void onLost(PeerInfo peer, Instant since, Instant now) {
    add(new Absence(peer, leaving.remove(peer.id()), since), now);
  }

  /** The peer has left the table, in this run of the node or in an earlier one. */
  void onDeparted(PeerInfo peer, boolean left, Instant lastSeen, Instant now) {
    if (!absences.containsKey(peer.id())) {
      add(new Absence(peer, left, lastSeen), now);
    }
  }

  void onRevoked(PeerInfo peer, Instant now) {
    add(new Absence(peer, Presence.REVOKED, now), now);
  }

  /** Restores the absence of a departed peer from disk. */
  void onRestored(Departed.Entry entry, Instant now) {
    entry.lastSeen.ifPresent(at -> onDeparted(entry.info, entry.hasLeft, at, now));
  }

  private void add(Absence absence, Instant now) {
    if (absence.isSince(now.minus(SHOWN_FOR))) {
      absences.putLast(absence.info().id(), absence);
      if (absences.size() > MAX) {
        absences.pollFirstEntry();
      }
      count(now);
    }
  }

  /** The peer answered, or an operator has removed it. */
  boolean forget(PeerId peer) {
    leaving.remove(peer);
    Absence absence = absences.remove(peer);
    if (absence != null && absence.isGone() && recentlyGone > 0) {
      recentlyGone--;
    }
    return absence != null;
  }

  /** Drops the peers that left without a goodbye. */
  void forgetGone() {
    absences.values().removeIf(absence -> absence.isGone());
    recentlyGone = 0;
  }

  /**
   * Drops absences that are too old to be shown.
   *
   * @param isAlone whether the node knows no other peers; then the absences explain its state
   */
  void onTick(boolean isAlone, Instant now) {
    if (!absences.isEmpty()) {
      absences.values().removeIf(absence -> !isAlone && !absence.isSince(now.minus(SHOWN_FOR)));
      count(now);
    }
  }

  private void count(Instant now) {
    Instant from = now.minus(RECENT);
    recentlyGone =
        (int)
            absences.values().stream()
                .filter(absence -> absence.isGone() && absence.isSince(from))
                .count();
  }

  /** Number of peers that left without a goodbye in the last ten minutes. */
  int recentlyGone() {
    return recentlyGone;
  }

  /**
   * Returns the number of absent peers of a node that knows no others. If none is listed, it lists
   * the departed peers that the node has met, however long ago.
   */
  int countFormerPeers(Departed departed) {
    if (absences.isEmpty()) {
      for (Departed.Entry entry : departed.entries()) {
        if (entry.lastSeen.isPresent() && absences.size() < MAX) {
          absences.put(
              entry.info.id(), new Absence(entry.info, entry.hasLeft, entry.lastSeen.get()));
        }
      }
    }
    return (int) absences.values().stream().filter(it -> it.presence() != Presence.REVOKED).count();
  }

  boolean hasLeft(PeerId peer) {
    Absence absence = absences.get(peer);
    return absence != null && absence.presence() == Presence.LEFT;
  }

  /** The absence of a peer, without the time of its next try. */
  Optional<Absent> find(PeerId peer) {
    return Optional.ofNullable(absences.get(peer)).map(absence -> shown(absence, Optional.empty()));
  }

  /**
   * The tries of an absent peer.
   *
   * @param next time of the next try
   */
  record Tries(Instant firstSeen, int failed, String lastFailure, Instant next) {}

  /** All absences, the newest first. */
  List<Absent> view(Function<PeerId, Optional<Tries>> tries) {
    Collection<Absence> all = absences.values();
    List<Absent> shown = new ArrayList<>();
    all.forEach(absence -> shown.add(shown(absence, tries.apply(absence.info().id()))));
    shown.sort((a, b) -> b.since().compareTo(a.since()));
    return shown;
  }

  private static Absent shown(Absence absence, Optional<Tries> tries) {
    return new Absent(
        absence.info(),
        absence.presence(),
        absence.since(),
        tries.map(Tries::failed).orElse(0),
        tries.map(Tries::next),
        tries.map(Tries::firstSeen).orElse(absence.since()),
        tries.map(Tries::lastFailure).orElse(""));
  }
}
