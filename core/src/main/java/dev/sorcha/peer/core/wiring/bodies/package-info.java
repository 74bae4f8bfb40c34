/**
 * The bodies that gossip does not carry: large ones, imported ones, and replacements for damaged
 * ones.
 */
@NullMarked
package dev.sorcha.peer.core.wiring.bodies;

import org.jspecify.annotations.NullMarked;
