package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.topics.ordering.WaitingStrand;
import java.util.List;

/**
 * The state of the topic index.
 *
 * @param waiting the envelopes that wait for earlier ones
 * @param waitingStrands the pairs of origin and topic to which they belong
 * @param stalled the first few of those that have made no progress for a minute
 * @param strands the pairs of origin and topic whose order is tracked
 * @param invalid the transactions since the start that began like an envelope but were none
 * @param isRebuilding whether a lost or damaged index is being built again from the log
 * @param damage why the index had to be rebuilt since the start; empty if it was not damaged
 * @param problem why the index does not grow; empty if it works
 */
public record TopicStatus(
    int waiting,
    int waitingStrands,
    List<WaitingStrand> stalled,
    int strands,
    long invalid,
    boolean isRebuilding,
    String damage,
    String problem) {}
