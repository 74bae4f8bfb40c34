/** The database {@code events.db}, which keeps the newest events across restarts. */
@NullMarked
package dev.sorcha.peer.store.events;

import org.jspecify.annotations.NullMarked;
