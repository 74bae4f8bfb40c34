/** The commands that look at stored transactions and messages. */
@NullMarked
package dev.sorcha.peer.app.cli.stored;

import org.jspecify.annotations.NullMarked;
