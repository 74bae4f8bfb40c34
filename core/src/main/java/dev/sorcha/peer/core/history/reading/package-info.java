/**
 * Reads the logs of neighbours. {@code LogReader} has a {@code LogSource} for each, which runs one
 * {@code LogRead} at a time, and whose {@code LogAccount} moves the cursor. Fetched transactions
 * are not announced: other nodes find them in this node's log. A leaf uses the same reader.
 */
@NullMarked
package dev.sorcha.peer.core.history.reading;

import org.jspecify.annotations.NullMarked;
