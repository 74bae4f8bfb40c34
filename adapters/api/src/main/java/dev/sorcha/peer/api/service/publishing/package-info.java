/**
 * Accepts what applications send, and waits for its copies on other nodes. {@code Submitter} takes
 * transactions, {@code Uploads} those that arrive in parts, and {@code Publications} messages.
 */
@NullMarked
package dev.sorcha.peer.api.service.publishing;

import org.jspecify.annotations.NullMarked;
