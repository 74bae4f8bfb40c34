/** The commands for the outbox and its dead letters. */
@NullMarked
package dev.sorcha.peer.app.cli.outbox;

import org.jspecify.annotations.NullMarked;
