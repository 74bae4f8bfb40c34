/** The idempotency keys of what this node has published. {@code RetryWindow} is the entry point. */
@NullMarked
package dev.sorcha.peer.topics.retry;

import org.jspecify.annotations.NullMarked;
