package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.telemetry.metrics.EventLine.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.event.Level;

/**
 * Selects the events for the event log on disk, which has ten thousand lines. Neither a thousand
 * transactions a second nor a hostile peer can displace an important event such as a partition.
 *
 * <p>One line per {@link #WINDOW} summarises the transactions in it. At most {@value #MAX_ALIKE}
 * events per other code are kept in that time, and a line reports the number of further ones.
 * Events below INFO are not kept. For one thread at a time.
 */
public final class EventThinner {

  private static final Duration WINDOW = Duration.ofSeconds(10);

  /**
   * Most events per code and window: after a restart a node meets hundreds of peers, which the list
   * of peers shows better.
   */
  static final int MAX_ALIKE = 50;

  private final Map<String, Integer> alike = new LinkedHashMap<>();
  private Instant windowEnds = Instant.MIN;
  private int accepted;
  private int learned;
  private int inCustody;
  private long bytes;

  /** Returns the lines to keep for an event of the core, oldest first. */
  public List<EventLine> keep(NodeEvent event, Instant now) {
    List<EventLine> kept = new ArrayList<>(turn(now));
    switch (event) {
      case NodeEvent.Accepted(var id, var sizeBytes) -> {
        accepted++;
        bytes += sizeBytes;
      }
      case NodeEvent.Learned(var id, var from, var sizeBytes) -> {
        learned++;
        bytes += sizeBytes;
      }
      case NodeEvent.InCustody custody -> inCustody++;
      // Below INFO. A flood of them would cost most of the core's time.
      case NodeEvent.DuplicateBody _,
          NodeEvent.PullExhausted _,
          NodeEvent.AnnouncementIgnored _ -> {}
      default -> add(EventLines.of(event), kept);
    }
    return kept;
  }

  /** Returns the lines to keep for another event. */
  public List<EventLine> keep(EventLine line, Instant now) {
    List<EventLine> kept = new ArrayList<>(turn(now));
    add(line, kept);
    return kept;
  }

  private void add(EventLine line, List<EventLine> kept) {
    if (line.level().compareTo(Level.INFO) <= 0
        && alike.merge(line.code(), 1, Integer::sum) <= MAX_ALIKE) {
      kept.add(line);
    }
  }

  /** Returns the summary of a completed window. Call this regularly. */
  public List<EventLine> turn(Instant now) {
    if (now.isBefore(windowEnds)) {
      return List.of();
    }
    List<EventLine> lines = new ArrayList<>();
    if (accepted + learned + inCustody > 0) {
      lines.add(
          EventLines.info(Kind.TRANSACTION, "transactions")
              .with("accepted", accepted)
              .with("learned", learned)
              .with("in-custody", inCustody)
              .with("bytes", bytes));
    }
    alike.forEach((code, count) -> {
      if (count > MAX_ALIKE) {
        lines.add(
            EventLines.warn(Kind.ERROR, "events-alike")
                .with("code", code)
                .with("more", count - MAX_ALIKE));
      }
    });
    alike.clear();
    accepted = 0;
    learned = 0;
    inCustody = 0;
    bytes = 0;
    windowEnds = now.plus(WINDOW);
    return Collections.unmodifiableList(lines);
  }
}
