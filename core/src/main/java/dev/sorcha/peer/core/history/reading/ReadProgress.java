package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;

/** Tells operators how far the reads have come, by events and figures. */
public final class ReadProgress {

  /**
   * On a thin line, even one message can take minutes. A read is shown after this time. A guess.
   */
  private static final Duration SLOW_READ = Duration.ofSeconds(10);

  private final HistoryConfig config;
  private final HistoryState state;
  private final Collection<LogSource> reading;

  /** The linked archive nodes. */
  private final LinkedHashSet<PeerId> archives = new LinkedHashSet<>();

  /** The peers whose present read was published as begun. */
  private final LinkedHashSet<PeerId> begun = new LinkedHashSet<>();

  /** When the log of an archive node was last read to its end. */
  private Optional<Instant> historyReadAt = Optional.empty();

  private long transactions;
  private long bytes;

  ReadProgress(HistoryConfig config, HistoryState state, Collection<LogSource> reading) {
    this.state = state;
    this.reading = reading;
    this.config = config;
  }

  void onLinked(PeerId peer, boolean isArchive) {
    if (isArchive) {
      archives.add(peer);
    }
  }

  void onUnlinked(PeerId peer) {
    archives.remove(peer);
  }

  boolean isArchive(PeerId linked) {
    return archives.contains(linked);
  }

  void onFetched(long sizeBytes) {
    transactions++;
    bytes += sizeBytes;
  }

  /** Whether a read fetches a backlog. Later reads on a link only move the cursor, as a rule. */
  private static boolean isBacklog(LogSource source) {
    LogRead read = source.current();
    return read.lacksSome()
        && (!source.isRead() || read.meter().done() + read.meter().remaining() > HistoryPage.MAX);
  }

  void onStep(LogSource source, Effects out) {
    if (isBacklog(source) && begun.add(source.peer())) {
      out.publish(new NodeEvent.HistoryBegun(source.peer(), source.current().start()));
    }
  }

  void onEnded(LogSource source, String reason, Instant now, Effects out) {
    LogRead read = source.current();
    if (read.isFinished() && archives.contains(source.peer())) {
      historyReadAt = Optional.of(now);
    }
    if (begun.remove(source.peer())) {
      Duration took = Duration.between(read.startedAt(), now);
      out.publish(
          new NodeEvent.HistoryEnded(
              source.peer(),
              read.meter().fetched(),
              read.meter().fetchedBytes(),
              took,
              read.isFinished(),
              reason));
      if (read.isFinished()) {
        out.publish(
            new NodeEvent.OrderRead(
                source.peer(),
                Math.clamp(read.meter().done(), 0, Integer.MAX_VALUE),
                Math.clamp(read.meter().fetched(), 0, Integer.MAX_VALUE)));
      }
    }
  }

  /** Whether this node wants the whole history, and has not read it since its start. */
  public boolean awaitsArchive() {
    return config.wantsFullHistory() && historyReadAt.isEmpty();
  }

  /** Whether this node has the whole history, and reads nothing at the moment. */
  public boolean isResting() {
    return historyReadAt.isPresent() && reading.isEmpty();
  }

  /** Whether this node has no link to an archive node, and needs one. */
  public boolean wantsArchive(Instant now) {
    return config.wantsFullHistory()
        && archives.isEmpty()
        && historyReadAt
            .filter(at -> at.plus(config.cursorExchangeInterval()).isAfter(now))
            .isEmpty();
  }

  /**
   * The progress with the history of archive nodes.
   *
   * @param readers how many peers fetch from this node
   * @param mayLackSome whether it cannot store, or is looking for what a log could not supply
   */
  public NodeStatus.History history(int readers, boolean mayLackSome) {
    Optional<LogSource> from =
        reading.stream()
            .filter(_ -> config.wantsFullHistory())
            .filter(source ->
                begun.contains(source.peer())
                    || (awaitsArchive() && archives.contains(source.peer())))
            .findFirst();
    Optional<LogRead> read = from.flatMap(LogSource::read);
    NodeStatus.HistoryPhase phase;
    if (!config.wantsFullHistory()) {
      phase = NodeStatus.HistoryPhase.OFF;
    } else if (from.isPresent()) {
      phase = NodeStatus.HistoryPhase.FETCHING;
    } else if (state.hasFullHistory() && !mayLackSome) {
      phase = NodeStatus.HistoryPhase.COMPLETE;
    } else if (state.historyRead() == CatchUpState.HistoryRead.NONE
        && state.memory().pruned() != LogMemory.Pruned.BODIES) {
      phase = NodeStatus.HistoryPhase.WAITING;
    } else {
      phase = NodeStatus.HistoryPhase.PARTIAL;
    }
    return new NodeStatus.History(
        config.serves(),
        phase,
        from.map(LogSource::peer),
        config.wantsFullHistory() ? transactions : 0,
        config.wantsFullHistory() ? bytes : 0,
        read.map(it -> it.meter().done()).orElse(0L),
        read.map(it -> it.meter().done() + it.meter().remaining()).orElse(0L),
        readers);
  }

  /** Whether a read has found a backlog. */
  public boolean hasBacklog() {
    return !begun.isEmpty();
  }

  /** The progress of the read that has the most left to do, if one has a backlog or is slow. */
  public Optional<NodeStatus.Backlog> backlog(Instant now) {
    return reading.stream()
        .filter(source -> begun.contains(source.peer()) || isSlow(source.current(), now))
        .map(LogSource::current)
        .max(Comparator.comparingLong(read -> read.meter().remaining()))
        .map(read -> read.meter().backlog(read.isAtEnd(), now));
  }

  private static boolean isSlow(LogRead read, Instant now) {
    return read.lacksSome()
        && read.meter().remaining() > 0
        && !now.isBefore(read.startedAt().plus(SLOW_READ));
  }
}
