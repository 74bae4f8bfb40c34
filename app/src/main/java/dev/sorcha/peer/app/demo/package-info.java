/**
 * The demo: real nodes in one process, each with its own key, data folder and sockets on loopback.
 * A ledger counts every delivery.
 */
@NullMarked
package dev.sorcha.peer.app.demo;

import org.jspecify.annotations.NullMarked;
