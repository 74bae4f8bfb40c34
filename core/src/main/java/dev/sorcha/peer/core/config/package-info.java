/** The core's configuration, which gathers the settings of all state machines. */
@NullMarked
package dev.sorcha.peer.core.config;

import org.jspecify.annotations.NullMarked;
