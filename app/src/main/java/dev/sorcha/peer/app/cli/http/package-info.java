/** The commands' connections to a node, and its server-sent events. */
@NullMarked
package dev.sorcha.peer.app.cli.http;

import org.jspecify.annotations.NullMarked;
