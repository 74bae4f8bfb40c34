/**
 * Topics: signed and ordered messages above transactions. {@code Topics} is the entry point.
 *
 * <pre>
 *   publishing ─► the network and the log ─► indexing ─► ordering ─► index ─► readers and leaves
 * </pre>
 *
 * <p>These steps share a {@code context}. They build on the format in {@code envelope}, the
 * idempotency keys in {@code retry} and the rules in {@code order}. The rest of the node treats an
 * envelope like any other transaction.
 */
@NullMarked
package dev.sorcha.peer.topics;

import org.jspecify.annotations.NullMarked;
