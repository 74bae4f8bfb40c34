/** The commands that publish and read messages, list topics and verify envelopes. */
@NullMarked
package dev.sorcha.peer.app.cli.topics;

import org.jspecify.annotations.NullMarked;
