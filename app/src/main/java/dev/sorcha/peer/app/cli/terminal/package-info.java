/** What a command shows its caller: the standard streams, text and tables, and exit codes. */
@NullMarked
package dev.sorcha.peer.app.cli.terminal;

import org.jspecify.annotations.NullMarked;
