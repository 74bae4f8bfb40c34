/**
 * Finds a running node and calls its local API. Commands have no other way to a running node, so a
 * program in any language can do what they do.
 */
@NullMarked
package dev.sorcha.peer.app.cli.client;

import org.jspecify.annotations.NullMarked;
