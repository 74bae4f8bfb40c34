/** The commands that list, inspect and move subscribers, and handle what they rejected. */
@NullMarked
package dev.sorcha.peer.app.cli.subscribers;

import org.jspecify.annotations.NullMarked;
