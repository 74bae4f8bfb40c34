package dev.sorcha.peer.base.facts;

/**
 * Measurements since the node's start, for the success criteria.
 *
 * @param bootstrapSeconds time from the start to the first answer of a bootstrap node; 0 if none
 *     has answered
 * @param timed number of copies of own submissions with a known time to a peer
 * @param latencyP95Seconds 95th percentile of these times in the last ten minutes; 0 if there are
 *     none
 * @param latencyP99Seconds 99th percentile of the time until enough peers hold an own submission,
 *     in the last ten minutes; 0 if there are none
 * @param notifications announcements, counted per transaction and peer
 * @param notificationBytes estimated size of all announcements
 * @param memoryBytes resident memory of the process
 * @param submissions delivery of own submissions
 */
public record Measured(
    double bootstrapSeconds,
    long timed,
    double latencyP95Seconds,
    double latencyP99Seconds,
    long notifications,
    long notificationBytes,
    long memoryBytes,
    SubmissionStats submissions) {}
