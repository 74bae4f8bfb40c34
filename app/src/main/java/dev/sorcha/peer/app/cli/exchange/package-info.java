/** The commands that carry transactions between nodes in files. */
@NullMarked
package dev.sorcha.peer.app.cli.exchange;

import org.jspecify.annotations.NullMarked;
