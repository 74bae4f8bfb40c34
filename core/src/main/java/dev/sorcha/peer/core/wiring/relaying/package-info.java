/** Calls and confirmations between members that reach each other only through a relay. */
@NullMarked
package dev.sorcha.peer.core.wiring.relaying;

import org.jspecify.annotations.NullMarked;
