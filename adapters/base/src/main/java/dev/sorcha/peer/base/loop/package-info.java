/**
 * One thread, one mailbox, one timer queue: the only place that calls the core. Blocking work
 * happens elsewhere and returns as another input.
 */
@NullMarked
package dev.sorcha.peer.base.loop;

import org.jspecify.annotations.NullMarked;
