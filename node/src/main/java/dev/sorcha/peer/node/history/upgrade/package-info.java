/** Migrations of the file {@code history.json}. */
@NullMarked
package dev.sorcha.peer.node.history.upgrade;

import org.jspecify.annotations.NullMarked;
