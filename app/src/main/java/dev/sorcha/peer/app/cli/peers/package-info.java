/** The commands that list, check, remove and ban peers. */
@NullMarked
package dev.sorcha.peer.app.cli.peers;

import org.jspecify.annotations.NullMarked;
