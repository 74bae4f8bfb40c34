/** The commands that back up, restore and check a node's data folder. */
@NullMarked
package dev.sorcha.peer.app.cli.backup;

import org.jspecify.annotations.NullMarked;
