package dev.sorcha.peer.topics.index;

import java.util.List;

/**
 * What this node keeps of each origin in some topics.
 *
 * @param isTruncated whether a limit has left out selected rows
 */
public record TopicSummaries(List<TopicSummary> rows, boolean isTruncated) {}
