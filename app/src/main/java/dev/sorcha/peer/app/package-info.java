/** The program's entry point, and the set-up of its log. */
@NullMarked
package dev.sorcha.peer.app;

import org.jspecify.annotations.NullMarked;
