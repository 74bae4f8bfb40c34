/**
 * Reads envelopes from the log, verifies them, passes them to {@code ordering}, and saves and
 * prunes the index. {@code Indexer} is the entry point, and its thread also runs {@code ordering}
 * and {@code leaves}.
 */
@NullMarked
package dev.sorcha.peer.topics.indexing;

import org.jspecify.annotations.NullMarked;
