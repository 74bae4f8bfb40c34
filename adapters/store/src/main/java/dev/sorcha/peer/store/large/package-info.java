/**
 * The files of bodies above 1 MiB, from their first staged chunk until they are pruned. A chunk is
 * addressed by its <em>index</em> in the body.
 */
@NullMarked
package dev.sorcha.peer.store.large;

import org.jspecify.annotations.NullMarked;
