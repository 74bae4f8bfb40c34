package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.admin.ContentCounter;
import dev.sorcha.peer.base.facts.Contents;
import dev.sorcha.peer.base.facts.SubmissionStats;
import dev.sorcha.peer.core.boundary.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * Delivery of own submissions, counted in transactions. Times are Unix milliseconds, or null.
 *
 * @param accepted number of own submissions since the node's start
 * @param arrived number stored by every peer that they were sent to
 * @param safe number stored by enough peers
 * @param waiting number in the outbox, including earlier runs of the node
 * @param oldest time at which the oldest waiting one was accepted
 * @param reason short reason for the wait; empty if none waits
 * @param refused number of dead letters
 * @param lastArrived time of the last acknowledgement by a peer
 * @param timed number of copies at peers with a known time
 * @param p50Ms median time of the copies of the last ten minutes, or null
 * @param p95Ms 95th percentile of the same times, or null
 * @param acceptedContents the messages and other transactions that {@code accepted} stands for
 * @param waitingContents the same for {@code waiting}; null if the node has not counted them
 * @param discarded number of dead letters discarded since the node's start
 */
public record SubmissionsJson(
    long accepted,
    long arrived,
    long safe,
    int waiting,
    @Nullable Long oldest,
    String reason,
    int refused,
    @Nullable Long lastArrived,
    long timed,
    @Nullable Double p50Ms,
    @Nullable Double p95Ms,
    @Nullable Contents acceptedContents,
    @Nullable Contents waitingContents,
    long discarded) {

  static SubmissionsJson of(SubmissionStats figures, NodeStatus now, ContentCounter contents) {
    return new SubmissionsJson(
        figures.accepted(),
        figures.arrived(),
        figures.safe(),
        now.queue().waiting(),
        ApiJson.millis(now.queue().oldest()),
        reason(now),
        now.queue().dead(),
        ApiJson.millis(figures.lastArrived()),
        figures.timed(),
        millis(figures.p50Seconds()),
        millis(figures.p95Seconds()),
        contents.accepted(figures),
        contents.waiting(now.queue()).orElse(null),
        figures.discarded());
  }

  private static String reason(NodeStatus now) {
    if (now.queue().waiting() == 0) {
      return "";
    }
    if (now.reachable() == 0) {
      return now.leaves().isEmpty()
          ? "no peer is connected"
          : "only leaves are connected; they get their topics, but their copies do not count";
    }
    if (now.queue().peerMissing()) {
      return "every connected peer has it; waiting for a missing peer";
    }
    if (now.queue().inFlight() > 0) {
      return "announced to peers; waiting for acknowledgements";
    }
    return now.queue().copied() > 0
        ? "stored by a peer; waiting for another to confirm its copy"
        : "no peer has taken it; the node will retry";
  }

  private static @Nullable Double millis(double seconds) {
    return seconds > 0 ? Math.round(seconds * 1e6) / 1e3 : null;
  }
}
