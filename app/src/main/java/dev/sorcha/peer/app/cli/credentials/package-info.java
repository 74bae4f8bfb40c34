/** The commands for API tokens and for a node's certificate. */
@NullMarked
package dev.sorcha.peer.app.cli.credentials;

import org.jspecify.annotations.NullMarked;
