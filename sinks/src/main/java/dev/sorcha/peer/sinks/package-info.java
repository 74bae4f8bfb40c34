/**
 * A program that reads a node's transactions as a named subscriber, and writes them elsewhere. As
 * an MQTT bridge, it also publishes a broker's messages at the node.
 */
@NullMarked
package dev.sorcha.peer.sinks;

import org.jspecify.annotations.NullMarked;
