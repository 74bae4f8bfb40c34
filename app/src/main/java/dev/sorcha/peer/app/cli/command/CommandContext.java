package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.terminal.Console;

/**
 * What a command shares with its subcommands.
 *
 * @param node the options that select a node; they keep their defaults if the command has none
 */
record CommandContext(Console console, NodeOptions node) {}
