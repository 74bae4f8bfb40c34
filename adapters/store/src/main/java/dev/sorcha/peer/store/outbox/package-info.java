/**
 * The stored outbox and dead letters. The core decides what happens to them, and this package
 * records it.
 */
@NullMarked
package dev.sorcha.peer.store.outbox;

import org.jspecify.annotations.NullMarked;
