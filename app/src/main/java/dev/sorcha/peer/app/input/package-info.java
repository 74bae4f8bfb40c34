/** Parsers for files and arguments that several commands share. */
@NullMarked
package dev.sorcha.peer.app.input;

import org.jspecify.annotations.NullMarked;
