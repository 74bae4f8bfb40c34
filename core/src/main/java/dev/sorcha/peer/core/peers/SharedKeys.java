package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.PeerAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * Detects another process that runs with a copy of this node's key. A peer keeps one link per key,
 * so it closes the older one as a duplicate, though this node has no other. One such sign may be a
 * link that died in silence; two mean a second process.
 *
 * <p>The two nodes take turns. Each waits before it dials again, longer with each sign. When it is
 * back, it gets the transactions that it has missed.
 */
final class SharedKeys {

  private static final Duration REMEMBERED = Duration.ofMinutes(10);
  private static final int SIGNS = 2;
  private static final int MAX = 16;

  /** Shortest turn. Both limits are guesses: a shorter link is not worth its handshake. */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  private final ArrayDeque<Instant> signs = new ArrayDeque<>();
  private final LinkedHashMap<PeerAddress, Instant> notBefore = new LinkedHashMap<>();

  /**
   * A peer closed its only link to this node as a duplicate.
   *
   * @param dialled the address that this node had dialled for the link
   * @return pause before the next dial
   */
  Duration onReplaced(Optional<PeerAddress> dialled, Instant now) {
    forget(now);
    if (signs.size() == MAX) {
      signs.removeFirst();
    }
    signs.addLast(now);
    Duration pause = Jitter.doubled(FIRST_PAUSE, signs.size(), MAX_PAUSE);
    dialled.ifPresent(at -> notBefore.put(at, now.plus(pause)));
    if (notBefore.size() > MAX) {
      notBefore.pollFirstEntry();
    }
    return pause;
  }

  private void forget(Instant now) {
    while (!signs.isEmpty() && signs.getFirst().isBefore(now.minus(REMEMBERED))) {
      signs.removeFirst();
    }
  }

  /** Whether the other process has its turn at this address. */
  boolean isPaused(PeerAddress address, Instant now) {
    Instant until = notBefore.get(address);
    return until != null && until.isAfter(now);
  }

  /** The first sign of a second process; empty if there seems to be none. */
  Optional<Instant> since(Instant now) {
    forget(now);
    return signs.size() < SIGNS ? Optional.empty() : Optional.of(signs.getFirst());
  }
}
