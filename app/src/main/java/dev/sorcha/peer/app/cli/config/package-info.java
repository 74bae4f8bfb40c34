/** The commands that check, show and reload a node's configuration. */
@NullMarked
package dev.sorcha.peer.app.cli.config;

import org.jspecify.annotations.NullMarked;
