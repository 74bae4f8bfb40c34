/**
 * Numbers, packs and signs this node's messages, and submits their envelopes. {@code Publisher} is
 * the entry point.
 */
@NullMarked
package dev.sorcha.peer.topics.publishing;

import org.jspecify.annotations.NullMarked;
