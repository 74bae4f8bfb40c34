/** Decides the order in which envelopes are delivered. It does no I/O and has no clock. */
@NullMarked
package dev.sorcha.peer.topics.order;

import org.jspecify.annotations.NullMarked;
