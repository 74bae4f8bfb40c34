/** The MQTT packets of the bridge, and their handling below the client library. */
@NullMarked
package dev.sorcha.peer.sinks.packets;

import org.jspecify.annotations.NullMarked;
