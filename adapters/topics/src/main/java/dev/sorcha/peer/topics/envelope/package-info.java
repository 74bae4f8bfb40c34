/** The format of envelopes, their signatures, and the limits on topics and messages. */
@NullMarked
package dev.sorcha.peer.topics.envelope;

import org.jspecify.annotations.NullMarked;
