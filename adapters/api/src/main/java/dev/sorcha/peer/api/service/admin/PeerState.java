package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** State of a known peer. */
public enum PeerState {
  /** The peer is linked or answered its last check. */
  ONLINE,
  /** The peer did not answer its last check or dial, or is too old for a link. */
  FAILING,
  /** The node has not tried the peer's reported address since its start. */
  UNVERIFIED;

  /**
   * Returns the state of a peer.
   *
   * @param startedAt start time of this node; earlier contacts do not count
   */
  public static PeerState of(PeerView peer, Instant startedAt) {
    if (peer.reachable()) {
      return ONLINE;
    }
    if (peer.failures() > 0 || peer.presence() == NodeStatus.Presence.REFUSED) {
      return FAILING;
    }
    return peer.reachedAt().filter(at -> !at.isBefore(startedAt)).isPresent() ? ONLINE : UNVERIFIED;
  }

  /** Returns the word used in JSON. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the state with this word. */
  static Optional<PeerState> ofWord(String word) {
    return Arrays.stream(values()).filter(state -> state.word().equals(word)).findFirst();
  }

  /** Returns all words. */
  public static List<String> words() {
    return Arrays.stream(values()).map(PeerState::word).toList();
  }
}
