package dev.sorcha.peer.topics.index;

/** The parts of an open index. An error ends their use, because their caches are then wrong. */
public record IndexTables(
    IndexWriter entries, StrandTable strands, WaitingTable waiting, EnvelopeCopies copies) {}
