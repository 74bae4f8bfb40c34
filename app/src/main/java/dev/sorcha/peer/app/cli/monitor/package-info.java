/** The commands that show the state, the health and the events of a node. */
@NullMarked
package dev.sorcha.peer.app.cli.monitor;

import org.jspecify.annotations.NullMarked;
