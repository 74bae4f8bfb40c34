/** The commands that write and read tables of values. */
@NullMarked
package dev.sorcha.peer.node.cli.values;

import org.jspecify.annotations.NullMarked;
