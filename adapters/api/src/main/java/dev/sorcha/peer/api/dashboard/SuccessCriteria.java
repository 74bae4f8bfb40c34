package dev.sorcha.peer.api.dashboard;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.dashboard.ScoreboardJson;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.base.facts.Measured;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.NetworkState;
import io.javalin.http.Context;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Compares the node's measurements since its start with the success criteria of the original
 * service. Each row also states the limits of a single node's view.
 */
public final class SuccessCriteria {
  private static final double MEBIBYTE = 1 << 20;
  private static final String STANDALONE = "the node is standalone";

  /** With fewer checks, a single slow answer would miss the target for uptime. */
  private static final int MIN_CHECKS = 1_000;

  private final NodeMonitor monitor;
  private final Admin admin;
  private final NodeSampler sampler;

  SuccessCriteria(Services services, NodeSampler sampler) {
    this.monitor = services.monitor();
    this.admin = services.admin();

    this.sampler = sampler;
  }

  public void show(Context ctx) {
    NodeStatus status = admin.status();
    Times times =
        new Times(
            sampler.age(monitor.facts().startedAt()),
            status.queue().oldest().map(sampler::age).orElse(Duration.ZERO));
    HttpListener.json(ctx, 200, of(monitor.measured(), status, sampler.polls(), times));
  }

  /**
   * @param running time since the node's start
   * @param outboxWait time for which the oldest entry of the outbox has waited
   */
  record Times(Duration running, Duration outboxWait) {}

  static ScoreboardJson.Board of(
      Measured measured, NodeStatus status, NodeSampler.PollCounts polls, Times times) {
    return new ScoreboardJson.Board(
        ScoreboardJson.SCHEMA,
        List.of(
            bootstrap(measured, status, times.running()),
            peers(status.peers().size(), polls),
            reach(measured, status, times.outboxWait()),
            latency(measured, status),
            notifications(measured),
            memory(measured, status.peers().size()),
            uptime(polls, times.running())));
  }

  private static ScoreboardJson.Row bootstrap(Measured now, NodeStatus status, Duration running) {
    String title = "A bootstrap node answers";
    String target = "within 10 s";
    String how = "time from the node's start to the first answer";
    double seconds = now.bootstrapSeconds();
    if (seconds == 0 && status.network().bootstraps() == 0) {
      return ScoreboardJson.Row.notApplicable("SC-001", title, target, "none is configured", how);
    }
    // After a restart, the bootstrap node may dial this node first, so that no dial is timed.
    if (seconds == 0 && status.peers().stream().anyMatch(it -> it.bootstrap() && it.reachable())) {
      return ScoreboardJson.Row.unknown("SC-001", title, target, "connected, but not timed", how);
    }
    if (seconds == 0 && running.toSeconds() >= 10) {
      return ScoreboardJson.Row.of("SC-001", title, target, false, "no answer", how);
    }
    return seconds == 0
        ? ScoreboardJson.Row.unknown("SC-001", title, target, "no answer yet", how)
        : ScoreboardJson.Row.of(
            "SC-001",
            title,
            target,
            seconds <= 10,
            String.format(Locale.ROOT, "%.1f s", seconds),
            how);
  }

  private static ScoreboardJson.Row peers(int known, NodeSampler.PollCounts polls) {
    String title = "The peer list has 50 peers";
    String target = "within 2 min";
    String how = "time from the node's start, checked every 10 s";
    boolean isLate = polls.manyPeersMillis() > 120_000;
    if (polls.wasSmall() && (polls.manyPeersMillis() < 0 || isLate)) {
      String why =
          isLate
              ? "the network was smaller at the start"
              : "the network has only " + counted(known);
      return ScoreboardJson.Row.notApplicable("SC-002", title, target, why, how);
    }
    if (polls.manyPeersMillis() < 0) {
      return ScoreboardJson.Row.unknown("SC-002", title, target, counted(known) + " known", how);
    }
    double seconds = polls.manyPeersMillis() / 1e3;
    return ScoreboardJson.Row.of(
        "SC-002", title, target, !isLate, String.format(Locale.ROOT, "%.0f s", seconds), how);
  }

  private static ScoreboardJson.Row reach(Measured now, NodeStatus status, Duration outboxWait) {
    String title = "A transaction reaches 90 % of the network";
    String target = "within 1 min";
    String how =
        "time until 99 % of own submissions were confirmed and seen to spread; a node"
            + " does not see the whole network";
    if (status.state() == NetworkState.STANDALONE) {
      return ScoreboardJson.Row.notApplicable("SC-003", title, target, STANDALONE, how);
    }
    // The percentile covers only submissions that are confirmed.
    if (status.queue().copied() == 0 && outboxWait.toSeconds() > 60) {
      return ScoreboardJson.Row.of(
          "SC-003",
          title,
          target,
          false,
          "a submission has waited for " + outboxWait.toMinutes() + " min",
          how);
    }
    return now.latencyP99Seconds() == 0
        ? ScoreboardJson.Row.unknown("SC-003", title, target, nothing(now), how)
        : ScoreboardJson.Row.of(
            "SC-003", title, target, now.latencyP99Seconds() <= 60, p99(now), how);
  }

  private static ScoreboardJson.Row latency(Measured now, NodeStatus status) {
    String title = "Distribution latency, 95th percentile";
    String target = "under 500 ms";
    String how =
        String.format(
            Locale.ROOT,
            "time until a peer has an own submission, in the last ten minutes; %d copies since the"
                + " start",
            now.timed());
    if (status.state() == NetworkState.STANDALONE) {
      return ScoreboardJson.Row.notApplicable("SC-004", title, target, STANDALONE, how);
    }
    double seconds = now.latencyP95Seconds();
    return seconds == 0
        ? ScoreboardJson.Row.unknown("SC-004", title, target, nothing(now), how)
        : ScoreboardJson.Row.of(
            "SC-004",
            title,
            target,
            seconds < 0.5,
            String.format(Locale.ROOT, "%.0f ms", seconds * 1e3),
            how);
  }

  private static String p99(Measured now) {
    return now.latencyP99Seconds() < 1
        ? String.format(Locale.ROOT, "%.0f ms", now.latencyP99Seconds() * 1e3)
        : String.format(Locale.ROOT, "%.1f s", now.latencyP99Seconds());
  }

  private static ScoreboardJson.Row notifications(Measured now) {
    String title = "Size of an announcement";
    String target = "under 10 KB";
    String how = "estimated bytes per peer and transaction";
    if (now.notifications() == 0) {
      return ScoreboardJson.Row.unknown("SC-005", title, target, "no announcements", how);
    }
    double bytes = now.notificationBytes() / (double) now.notifications();
    return ScoreboardJson.Row.of(
        "SC-005", title, target, bytes < 10_000, String.format(Locale.ROOT, "%.0f B", bytes), how);
  }

  private static ScoreboardJson.Row memory(Measured now, int peers) {
    double used = now.memoryBytes() / MEBIBYTE;
    return ScoreboardJson.Row.of(
        "SC-006",
        "Memory",
        "under 500 MB with 1,000 peers",
        used < 500,
        String.format(Locale.ROOT, "%.0f MB with %s", used, counted(peers)),
        "resident memory of the whole process; outside Linux, the memory that the JVM has"
            + " committed");
  }

  /** A node does not see its own downtime, so it can fail this target but never pass it. */
  private static ScoreboardJson.Row uptime(NodeSampler.PollCounts polls, Duration running) {
    String title = "Uptime";
    String target = "over 99.9 %";
    String how = "a node cannot measure its own downtime: monitor its readiness probe from outside";
    double share = 100.0 * polls.answered() / Math.max(1, polls.all());
    if (polls.all() >= MIN_CHECKS && share <= 99.9) {
      return ScoreboardJson.Row.of(
          "SC-007",
          title,
          target,
          false,
          String.format(Locale.ROOT, "answered %.2f %% of its own checks", share),
          how);
    }
    return ScoreboardJson.Row.unknown(
        "SC-007",
        title,
        target,
        "running for " + running.toHours() + " h " + running.toMinutesPart() + " min",
        how);
  }

  private static String nothing(Measured now) {
    return now.timed() == 0 ? "no measurements" : "no measurements in the last ten minutes";
  }

  private static String counted(int peers) {
    return peers == 1 ? "1 peer" : peers + " peers";
  }
}
