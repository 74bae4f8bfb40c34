/**
 * The command line. {@link dev.sorcha.peer.app.cli.Cli} parses it and turns failures into messages
 * and exit codes, and {@code CommandCatalog} lists the commands. They are in subpackages by
 * subject, and write data to standard output and messages to standard error.
 */
@NullMarked
package dev.sorcha.peer.app.cli;

import org.jspecify.annotations.NullMarked;
