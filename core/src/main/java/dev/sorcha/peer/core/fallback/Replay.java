package dev.sorcha.peer.core.fallback;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * Chooses the recent transactions to announce to a peer that cannot read this node's log: a legacy
 * peer, or one without a stream. Otherwise a broken link could keep them from it.
 *
 * <p>A peer that reconciles, or has no stream, hears only of what arrived since it was last
 * connected, or in the last 40 s.
 */
public final class Replay {

  /** The longest {@link #pause} is 10 s. A guess. */
  private static final int MAX_ROUNDS = 40;

  /** The longest that replays wait for the outbox, which may never empty under load. A guess. */
  private static final Duration MAX_POSTPONEMENT = Duration.ofMinutes(1);

  private final RandomGenerator random;
  private final ReplayMarks marks = new ReplayMarks();
  private final Map<PeerId, List<Announcement>> postponed = new LinkedHashMap<>();
  private Optional<Instant> postponedUntil = Optional.empty();

  public Replay(RandomGenerator random) {
    this.random = random;
  }

  /**
   * Returns how many of the newest stored transactions a peer may lack.
   *
   * @param reconciles whether the peer takes part in reconciliation
   * @param end the number that the next transaction gets
   */
  public int onPeerUp(PeerId peer, boolean hasStream, boolean reconciles, long end, int max) {
    long lacksFrom = marks.onPeerUp(peer, reconciles && hasStream);
    return hasStream && !reconciles ? max : Math.clamp(end - lacksFrom, 0, max);
  }

  public void onPeerDown(PeerId peer, boolean isReplayComplete) {
    marks.onPeerDown(peer, postponed.remove(peer) == null && isReplayComplete);
  }

  /**
   * Keeps a replay back while an offline backlog is sent from the disk, and returns whether it did.
   * The newest transactions are then the end of that backlog, and would overtake the rest (D5).
   */
  public boolean postpones(PeerId peer, List<Announcement> lacked) {
    postponedUntil.ifPresent(_ ->
        postponed.merge(
            peer, lacked, (earlier, later) -> earlier.size() > later.size() ? earlier : later));
    return postponedUntil.isPresent();
  }

  /** Notes whether unsent submissions are only on disk, and begins the replays that are due. */
  public void onOutboxChecked(
      boolean hasUnsentOnDisk,
      boolean isOffline,
      Instant now,
      BiConsumer<PeerId, List<Announcement>> begin) {
    if (hasUnsentOnDisk && isOffline) {
      postponedUntil = Optional.of(now.plus(MAX_POSTPONEMENT));
    } else if (postponedUntil.isPresent()
        && (!hasUnsentOnDisk || now.isAfter(postponedUntil.get()))) {
      postponedUntil = Optional.empty();
      postponed.forEach(begin);
      postponed.clear();
    }
  }

  public void onBatchEnded(long end, Instant now) {
    marks.onBatchEnded(end, now);
  }

  /**
   * In a full mesh, the neighbours of a new peer start about one round apart. By then most of them
   * know what it got from the first.
   */
  public Duration pause(Duration roundInterval, int neighbours) {
    long max = roundInterval.toMillis() * Math.min(neighbours, MAX_ROUNDS);
    return Duration.ofMillis(random.nextLong(max + 1));
  }
}
