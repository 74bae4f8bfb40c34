package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.api.service.FeedReader;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.lifetime.Holdings.Copy;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An application that reads one node, as a named subscriber or with a cursor of its own. It is
 * sometimes away, and checks every row against the node's history.
 */
final class Application implements FeedReader.Listener {
  private static final String NAME = "ledger";

  final Node node;

  private final World world;
  private final boolean isNamed;
  private final Set<TxId> received = new HashSet<>();
  private final Set<TxId> receivedTwice = new HashSet<>();
  private final Map<Tracked, Cause> skipped = new HashMap<>();
  private final Set<Gap> gaps = new HashSet<>();
  private @Nullable NodeRun connectedTo;
  private @Nullable FeedReader reader;
  private long cursor;

  /** The highest sequence received, and the highest whose acknowledgement the node confirmed. */
  private long highest;

  private long acknowledged;
  private int rollbacks;
  private long awayUntil;

  /** When the application was last warned of transactions that may never have reached the log. */
  private long warnedAt = -1;

  Application(World world, Node node, boolean isNamed) {
    this.world = world;
    this.node = node;
    this.isNamed = isNamed;
  }

  /** Reads unless the application is away, and sometimes goes away for up to a minute. */
  void readSometimes() {
    if (world.simulation.nanos() >= awayUntil) {
      read();
      long pause = world.random.nextInt(20) == 0 ? 60_000 : 3_000;
      awayUntil =
          world.simulation.nanos() + Duration.ofMillis(world.random.nextLong(pause)).toNanos();
    }
  }

  /** Reads one batch and acknowledges it. */
  void read() {
    NodeRun run = node.running().orElse(null);
    if (run == null) {
      return;
    }
    if (reader == null || connectedTo != run) {
      connectedTo = run;
      reader = new FeedReader(run.backend, run.topics, this);
    }
    if (rollbacks != node.history.rollbacks) {
      rollbacks = node.history.rollbacks;
      acknowledged = 0;
    }
    try {
      if (isNamed) {
        readNamed(reader);
      } else {
        cursor = reader.readAfter(cursor);
      }
    } catch (NodeRun.DiedException died) {
      reader = null;
    }
  }

  private void readNamed(FeedReader feed) {
    OptionalLong last = feed.readAs(NAME);
    if (last.isPresent()) {
      if (world.random.nextInt(8) > 0 && feed.acknowledge(NAME, last.getAsLong())) {
        acknowledged = last.getAsLong();
      } else {
        feed.hangUp();
      }
    }
  }

  @Override
  public void delivered(Delivered row, Optional<byte[]> body) {
    NodeHistory.Entry entry = node.history.bySequence.get(row.sequence());
    if (entry == null || !entry.tracked.id().equals(row.id())) {
      world.transcript.violated(
          Promise.SEQUENCES_RISE,
          "%s gets %s as %d, which is not its sequence",
          this,
          row.id(),
          row.sequence());
      return;
    }
    if (body.isPresent() && !Arrays.equals(body.get(), entry.tracked.transaction.bytes())) {
      world.transcript.violated(
          Promise.BYTES_ARE_VERIFIED, "%s gets wrong bytes for %s", this, entry.tracked);
    }
    if (row.sequence() <= (isNamed ? acknowledged : highest)) {
      world.transcript.violated(Promise.CURSOR_CONTINUES, "%s gets %d again", this, row.sequence());
    }
    if (body.isEmpty()
        && world.holdings.copies(node, entry.tracked).stream().allMatch(Copy::isHeld)) {
      world.transcript.violated(
          Promise.REACHES_EVERYONE, "%s gets %s without its bytes", this, entry.tracked);
    }
    if (row.sequence() > highest) {
      node.history
          .bySequence
          .subMap(highest, false, row.sequence(), false)
          .values()
          .forEach(this::onSkipped);
      highest = row.sequence();
      if (received.contains(row.id())) {
        receivedTwice.add(row.id());
      }
    }
    received.add(row.id());
    // The node may die before the end of the batch.
    cursor = row.sequence();
  }

  private void onSkipped(NodeHistory.Entry entry) {
    if (!entry.isUndone && !wasToldOf(entry.sequence)) {
      world.transcript.violated(
          Promise.GAPS_ARE_REPORTED,
          "%s is not told that it skips %d, %s",
          this,
          entry.sequence,
          entry.tracked);
    }
    world
        .gapCauses
        .ofSkipping(node, entry, isNamed && node.history.rollbacks == 0)
        .ifPresentOrElse(
            cause -> skipped.put(entry.tracked, cause),
            () ->
                world.transcript.violated(
                    Promise.REACHES_EVERYONE,
                    "%s skips %s, %s",
                    this,
                    entry.tracked,
                    world.holdings.copies(node, entry.tracked)));
  }

  boolean has(Tracked tracked) {
    return received.contains(tracked.id());
  }

  /** Why the application has got a transaction under two sequences, if it has. */
  Optional<Cause> causeOfRepeat(Tracked tracked) {
    return Optional.ofNullable(node.history.repeats.get(tracked))
        .filter(_ -> receivedTwice.contains(tracked.id()));
  }

  /** Why the application lacks a delivery of its node. */
  Optional<Cause> causeOfSkipping(NodeHistory.Entry entry) {
    return Optional.ofNullable(skipped.get(entry.tracked))
        .or(() -> world.gapCauses.ofSkipping(node, entry, false));
  }

  @Override
  public void gap(Gap gap) {
    if (gaps.add(gap)) {
      world.transcript.note("%s is told: %s", this, gap.describe());
      world.transcript.reachedIf(
          gap.cause() == Gap.Cause.PRUNED, Situation.READER_BEYOND_THE_RETENTION);
      world.transcript.reachedIf(gap.cause() == Gap.Cause.ABSENT, Situation.LOSS_REPORTED);
      world.gapCauses.onTold(node, gap);
    }
    // A pruned range stands for all other gaps inside it.
    if (gap.cause() != Gap.Cause.PRUNED
        || node.running()
            .flatMap(it -> it.store.gaps().notice(gap.after(), gap.through() + 1))
            .isPresent()) {
      warnedAt = world.simulation.nanos();
    }
  }

  @Override
  public void refused(String problem) {
    world.transcript.violated(Promise.CURSOR_CONTINUES, "%s is refused: %s", this, problem);
  }

  private boolean wasToldOf(long sequence) {
    return gaps.stream().anyMatch(it -> it.after() < sequence && sequence <= it.through());
  }

  /** Whether the application has a transaction, or has been told that it may have missed it. */
  boolean hasOrWasWarned(Tracked tracked) {
    NodeHistory.Entry entry = node.history.latest.get(tracked.id());
    if (received.contains(tracked.id()) || (entry != null && wasToldOf(entry.sequence))) {
      return true;
    }
    return (entry == null || entry.isUndone) && warnedAt > tracked.acceptedAt;
  }

  /** Returns to an earlier time with the node's machine, whose history is rolled back already. */
  void rollBack(long nanos) {
    long last = node.history.lastSequence();
    highest = Math.min(highest, last);
    cursor = Math.min(cursor, last);
    warnedAt = Math.min(warnedAt, nanos);
    received.retainAll(node.history.latest.keySet());
    // The node will use the later sequences again, and no earlier gap speaks of those.
    List<Gap> earlier = gaps.stream().filter(it -> it.after() <= last).toList();
    gaps.clear();
    earlier.forEach(it -> gaps.add(new Gap(it.after(), Math.min(it.through(), last), it.cause())));
  }

  /** A gap stands for the newest deliveries only if the node really cannot hand them out. */
  boolean isUpToDate() {
    return node.history.bySequence.tailMap(highest, false).values().stream()
        .allMatch(it -> wasToldOf(it.sequence) && isGone(it));
  }

  private boolean isGone(NodeHistory.Entry entry) {
    return entry.isUndone
        || node.history.destroyedAt.getOrDefault(entry.tracked.id(), -1L) >= entry.storedAt
        || causeOfSkipping(entry).isPresent();
  }

  @Override
  public String toString() {
    return (isNamed ? "the subscriber of " : "the cursor reader of ") + node;
  }
}
