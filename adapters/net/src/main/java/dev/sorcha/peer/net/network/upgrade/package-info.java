/** Migrations of the files that earlier releases kept in the folder {@code network}. */
@NullMarked
package dev.sorcha.peer.net.network.upgrade;

import org.jspecify.annotations.NullMarked;
