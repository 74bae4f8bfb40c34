/** The commands that create a private network and manage its members. */
@NullMarked
package dev.sorcha.peer.app.cli.network;

import org.jspecify.annotations.NullMarked;
