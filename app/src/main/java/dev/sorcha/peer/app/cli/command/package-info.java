/** The base classes of commands, and the options that several commands share. */
@NullMarked
package dev.sorcha.peer.app.cli.command;

import org.jspecify.annotations.NullMarked;
