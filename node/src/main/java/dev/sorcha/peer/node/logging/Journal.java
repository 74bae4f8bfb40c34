package dev.sorcha.peer.node.logging;

import dev.sorcha.peer.base.facts.Resource;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.health.Board;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.events.EventFile;
import dev.sorcha.peer.telemetry.metrics.EventLine;
import dev.sorcha.peer.telemetry.metrics.EventLines;
import dev.sorcha.peer.telemetry.metrics.EventLog;
import dev.sorcha.peer.telemetry.metrics.EventThinner;
import dev.sorcha.peer.telemetry.metrics.RepeatedRounds;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.event.Level;

/**
 * Distributes events: nearly all of them to the log, a selection to the event log on disk.
 * Thread-safe; callers wait only for each other.
 */
public final class Journal {

  /** A low or failed disk refuses every transaction, and their lines would fill the log's disk. */
  private static final Duration STORAGE_FAILURE_INTERVAL = Duration.ofSeconds(10);

  private final EventLog log = new EventLog();
  private final RepeatedRounds rounds = new RepeatedRounds();
  private final EventThinner thinner = new EventThinner();
  private final Optional<EventFile> file;
  private final InstantSource clock;
  private volatile Instant nextStorageFailure = Instant.MIN;

  /**
   * @param file empty for a node without local listeners
   */
  public Journal(Optional<EventFile> file, InstantSource clock) {
    this.file = file;
    this.clock = clock;
  }

  /** Opens the journal. It has a file only if local listeners exist through which to read it. */
  public static Journal open(StartContext context, Path dataDir) throws StoreException {
    return new Journal(
        context.settings().localListeners()
            ? Optional.of(context.parts().add(EventFile.open(dataDir)))
            : Optional.empty(),
        context.clock());
  }

  /** Adds the names of peers to later log lines. The supplier must not block. */
  public void useNames(Supplier<PeerNames> names) {
    log.useNames(names);
  }

  /** Returns the bounded resources of the event file. */
  public List<Resource> resources() {
    return file.map(EventFile::resources).orElse(List.of());
  }

  /** Handles an event of the core. */
  public void published(NodeEvent event) {
    if (rounds.knows(event)) {
      return;
    }
    if (event instanceof NodeEvent.StorageFailed) {
      Instant now = clock.instant();
      if (now.isBefore(nextStorageFailure)) {
        return;
      }
      nextStorageFailure = now.plus(STORAGE_FAILURE_INTERVAL);
    }
    log.publish(event);
    if (file.isPresent()) {
      synchronized (thinner) {
        keep(thinner.keep(event, clock.instant()));
      }
    }
  }

  /** Handles an event from outside the core. */
  public void happened(EventLine line) {
    log.write(line);
    if (file.isPresent()) {
      synchronized (thinner) {
        keep(thinner.keep(line, clock.instant()));
      }
    }
  }

  /**
   * Reports raised and cleared findings. Also writes pending summaries, which a quiet node would
   * otherwise delay.
   */
  public void onHealthChecked(Board.Look look) {
    look.raised().forEach(shown -> happened(EventLines.raised(shown)));
    look.cleared().forEach(finding -> happened(EventLines.cleared(finding)));
    synchronized (thinner) {
      keep(thinner.turn(clock.instant()));
    }
  }

  /** Returns the event log on disk. */
  public Optional<EventFile> file() {
    return file;
  }

  private void keep(List<EventLine> lines) {
    for (EventLine line : lines) {
      file.ifPresent(kept ->
          kept.add(
              NodeClock.shown(clock.instant()),
              line.code(),
              line.kind().name().toLowerCase(Locale.ROOT),
              severity(line.level()),
              line.fields()));
    }
  }

  private static String severity(Level level) {
    return switch (level) {
      case ERROR -> "critical";
      case WARN -> "warning";
      case INFO, DEBUG, TRACE -> "info";
    };
  }
}
