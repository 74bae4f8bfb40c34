/**
 * Tables of values: the latest value of each key, at every site. {@code Values} is the entry point.
 *
 * <p>This is a local service that only publishes and reads messages. {@code ValueWriter} turns
 * writes into snapshots and changes, and {@code ValueFollower} applies those of all origins to
 * {@code ValueFile}. {@code ValueRule} makes every decision, and has no I/O.
 */
@NullMarked
package dev.sorcha.peer.values;

import org.jspecify.annotations.NullMarked;
