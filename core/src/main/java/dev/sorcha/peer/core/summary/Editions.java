package dev.sorcha.peer.core.summary;

import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.Durations;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when a node's summary is worth a new edition, which every other node then receives. A
 * change of health is sent at once. Links and figures wait longer in a larger network, so that the
 * traffic per node has a bound. All times are guesses.
 */
final class Editions {

  private static final Duration STATE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration LINKS_INTERVAL_PER_MEMBER = Duration.ofMillis(60);
  private static final Duration FIGURES_INTERVAL = Duration.ofSeconds(5);
  private static final Duration FIGURES_INTERVAL_PER_MEMBER = Duration.ofMillis(200);
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);

  /** The backlogs of a busy site change all the time, and each edition costs about 200 bytes. */
  private static final Duration METERED_BACKLOG_INTERVAL = Duration.ofSeconds(30);

  /** Other programs write to the disk all the time, so a change below this fraction is ignored. */
  private static final int DISK_TOLERANCE = 20;

  /**
   * An absent member's lag grows with every transaction, so growth below this fraction waits for
   * the refresh.
   */
  private static final int LAG_TOLERANCE = 10;

  private Editions() {}

  /**
   * @param age the age of the last edition
   * @param members the size of the network
   */
  static boolean isDue(
      SharedSummary last,
      Duration age,
      NodeSummary now,
      List<Integer> links,
      int members,
      boolean isMetered) {
    if (age.compareTo(STATE_INTERVAL) < 0) {
      return false;
    }
    if (age.compareTo(REFRESH_INTERVAL) >= 0 || !hasSameState(last.summary(), now)) {
      return true;
    }
    if (!last.links().equals(links)
        && age.compareTo(Durations.times(LINKS_INTERVAL_PER_MEMBER, members)) >= 0) {
      return true;
    }
    NodeSummary.Figures before = last.summary().figures();
    boolean isBacklogDue =
        (before.outbox() != now.figures().outbox()
                || before.behind() != now.figures().behind()
                || !last.summary().tables().equals(now.tables()))
            && (!isMetered || age.compareTo(METERED_BACKLOG_INTERVAL) >= 0);
    return (isBacklogDue
            || !hasSameFigures(last.summary(), now)
            || hasGrownLag(last.summary(), now))
        && age.compareTo(FIGURES_INTERVAL) >= 0
        && age.compareTo(Durations.times(FIGURES_INTERVAL_PER_MEMBER, members)) >= 0;
  }

  private static boolean hasSameState(NodeSummary one, NodeSummary other) {
    return one.name().equals(other.name())
        && one.sizeLimit() == other.sizeLimit()
        && isIdle(one) == isIdle(other)
        && one.readOnly() == other.readOnly()
        && one.certificateUntil().equals(other.certificateUntil())
        && one.revocations().equals(other.revocations())
        && one.health().equals(other.health())
        && one.stuckSubscribers().equals(other.stuckSubscribers())
        && kinds(one).equals(kinds(other));
  }

  /** A stale claim to be idle would make two archives look different. */
  private static boolean isIdle(NodeSummary summary) {
    return summary.contents().filter(NodeSummary.ArchiveContents::isIdle).isPresent();
  }

  /** Leaves out the details of findings, which contain times and change with every look. */
  private static List<String> kinds(NodeSummary summary) {
    return summary.findings().stream().map(one -> one.code() + " " + one.severity()).toList();
  }

  private static boolean hasGrownLag(NodeSummary last, NodeSummary now) {
    Map<Integer, Long> shared = new LinkedHashMap<>();
    last.lags().forEach(lag -> shared.merge(lag.member(), lag.transactions(), Math::max));
    return now.lags().stream()
        .anyMatch(lag -> {
          long before = shared.getOrDefault(lag.member(), 0L);
          return lag.transactions() - before > before / LAG_TOLERANCE;
        });
  }

  /**
   * Leaves out the lengths of backlogs, and the traffic, which every edition would itself change.
   */
  private static boolean hasSameFigures(NodeSummary last, NodeSummary now) {
    NodeSummary.Figures one = last.figures();
    NodeSummary.Figures other = now.figures();
    return one.deadLetters() == other.deadLetters()
        && last.contents().equals(now.contents())
        && (one.behind() == 0) == (other.behind() == 0)
        && one.historyRemaining() == other.historyRemaining()
        && Math.abs(one.diskFreeBytes() - other.diskFreeBytes())
            <= one.diskFreeBytes() / DISK_TOLERANCE;
  }
}
