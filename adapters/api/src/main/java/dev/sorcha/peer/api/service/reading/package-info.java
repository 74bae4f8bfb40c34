/**
 * Reads and searches what the node has stored. {@code DeliveryReader} reads transactions and {@code
 * MessageReader} messages, and each opens a {@code Feed} for a reader that follows new ones.
 */
@NullMarked
package dev.sorcha.peer.api.service.reading;

import org.jspecify.annotations.NullMarked;
