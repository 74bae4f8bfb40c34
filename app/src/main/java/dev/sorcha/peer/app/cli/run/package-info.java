/**
 * The command that runs a node, with its signals, its shutdown and its reports to a service
 * manager.
 */
@NullMarked
package dev.sorcha.peer.app.cli.run;

import org.jspecify.annotations.NullMarked;
