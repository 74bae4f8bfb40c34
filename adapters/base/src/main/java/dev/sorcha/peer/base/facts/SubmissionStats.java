package dev.sorcha.peer.base.facts;

import java.time.Instant;
import java.util.Optional;

/**
 * Delivery of own submissions since the node's start.
 *
 * @param accepted number of own submissions
 * @param arrived number stored by every peer that they were sent to
 * @param safe number stored by enough peers
 * @param discarded number of dead letters that an operator has discarded
 * @param lastArrived time of the last acknowledgement by a peer
 * @param timed number of copies at peers with a known time
 * @param p50Seconds median of these times in the last ten minutes; 0 if there are none
 * @param p95Seconds 95th percentile of the same times
 */
public record SubmissionStats(
    long accepted,
    long arrived,
    long safe,
    long discarded,
    Optional<Instant> lastArrived,
    long timed,
    double p50Seconds,
    double p95Seconds) {}
