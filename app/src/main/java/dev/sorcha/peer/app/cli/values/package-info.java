/** The commands that write and read tables of values. */
@NullMarked
package dev.sorcha.peer.app.cli.values;

import org.jspecify.annotations.NullMarked;
