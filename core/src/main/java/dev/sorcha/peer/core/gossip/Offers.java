package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.BodiesFor;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Paces the first announcement of own transactions that have had to wait, or whose bodies are only
 * on disk. They go out as fast as peers grant credit for pushes, so that each body is read once and
 * travels in frames of many.
 *
 * <p>This also keeps their order: a body that is only announced arrives a round trip later than the
 * next one that is pushed, so a peer's credit does not count while it is fetching. A peer that
 * grants no credit gets announcements after a timeout.
 */
final class Offers {

  /** Bodies read at once, enough to fill a push. */
  private static final int BATCH = 64;

  /** Credit for bodies that are being read and not pushed. A guess: eight frames. */
  private static final long MAX_READING = 8L * Frame.MAX_PUSHED_BYTES;

  /** The wait for the first credit of a new peer: more than the slowest line's round trip. */
  private static final Duration FIRST_CREDIT = Duration.ofSeconds(3);

  /** The wait for further credit, which follows the commits of the peer. A guess. */
  private static final Duration NEXT_CREDIT = Duration.ofSeconds(10);

  /** The wait for credit that may not come. A guess. */
  private static final Duration UNCERTAIN_CREDIT = Duration.ofSeconds(1);

  /** A backlog of this length is announced at once, without waiting for a first credit. */
  private static final int FEW = 64;

  private static final long NO_TAKER = -1;

  private final PushConfig config;

  /** Transactions whose bodies are being read, or are about to be. */
  private final LinkedHashMap<TxId, Announcement> reading = new LinkedHashMap<>();

  private final List<TxId> batch = new ArrayList<>();
  private long batchBytes;
  private final List<List<TxId>> batches = new ArrayList<>();
  private long readingCost;
  private boolean newcomer;
  private Instant lastPeerUp = Instant.MIN;

  /** When credit ran out; {@link Instant#MIN} while it lasts. */
  private Instant stalledSince = Instant.MIN;

  private Optional<Instant> deadline = Optional.empty();

  Offers(PushConfig config) {
    this.config = config;
  }

  void onPeerUp() {
    newcomer = true;
  }

  /**
   * Whether a transaction may be announced. If {@link #isReading} holds then, its body is read
   * first.
   */
  boolean takes(Announcement what, int backlog, Neighbours neighbours, Instant now) {
    deadline = Optional.empty();
    if (isReading(what.id())) {
      // The link was lost during the read, so the outbox offers it again.
      return true;
    }
    if (newcomer && !lastPeerUp.plus(FIRST_CREDIT).isAfter(now)) {
      lastPeerUp = now;
    }
    newcomer = false;
    boolean isForAll =
        what.sizeBytes() <= (neighbours.areNearlyAll() ? config.pushBytes() : config.smallBytes());
    boolean anyStreams = false;
    boolean anyPushes = false;
    long credit = NO_TAKER;
    for (Neighbour neighbour : neighbours.all()) {
      anyStreams |= neighbour.hasStream();
      anyPushes |= neighbour.takesPushes();
      if (neighbour.takesPushes() && (isForAll || neighbour.pushes().wantsAll())) {
        credit = Math.max(credit, neighbour.isFetching() ? 0 : neighbour.pushes().credit());
      }
    }
    if (!anyPushes) {
      stalledSince = Instant.MIN;
      return backlog <= FEW || !anyStreams || !waits(lastPeerUp, FIRST_CREDIT, now);
    }
    if (what.sizeBytes() > config.pushBytes() || credit == NO_TAKER) {
      return true;
    }
    long cost = Frame.Push.cost(what.sizeBytes());
    if (credit - readingCost >= cost && readingCost + cost <= MAX_READING) {
      stalledSince = Instant.MIN;
      read(what, cost);
      return true;
    }
    stalledSince = stalledSince.equals(Instant.MIN) ? now : stalledSince;
    // A peer renews its credit when half is used, so a body above that may never fit.
    Duration timeout = 2 * cost <= config.window() ? NEXT_CREDIT : UNCERTAIN_CREDIT;
    return readingCost == 0 && !waits(stalledSince, timeout, now);
  }

  private boolean waits(Instant since, Duration timeout, Instant now) {
    if (since.equals(Instant.MIN) || !since.plus(timeout).isAfter(now)) {
      return false;
    }
    deadline = Optional.of(since.plus(timeout));
    return true;
  }

  private void read(Announcement what, long cost) {
    reading.put(what.id(), what);
    readingCost += cost;
    if (batch.size() == BATCH || batchBytes + what.sizeBytes() > Frame.MAX_PUSHED_BYTES) {
      endBatch();
    }
    batch.add(what.id());
    batchBytes += what.sizeBytes();
  }

  private void endBatch() {
    if (!batch.isEmpty()) {
      batches.add(List.copyOf(batch));
      batch.clear();
      batchBytes = 0;
    }
  }

  boolean isReading() {
    return !reading.isEmpty();
  }

  boolean isReading(TxId id) {
    return reading.containsKey(id);
  }

  /** Ends a batch: requests the chosen bodies from the store. */
  void read(Effects out) {
    endBatch();
    batches.forEach(ids -> out.loadBodies(ids, new BodiesFor.Offers()));
    batches.clear();
  }

  /** The body was read, or could not be. */
  Optional<Announcement> onRead(TxId id) {
    Optional<Announcement> what = Optional.ofNullable(reading.remove(id));
    what.ifPresent(it -> readingCost -= Frame.Push.cost(it.sizeBytes()));
    return what;
  }

  /** Takes the time at which the last transaction asked about has waited long enough for credit. */
  Optional<Instant> takeDeadline() {
    Optional<Instant> taken = deadline;
    deadline = Optional.empty();
    return taken;
  }
}
