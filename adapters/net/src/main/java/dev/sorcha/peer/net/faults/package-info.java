/**
 * Injects latency, loss, partitions, firewalls and crashes into real connections between nodes of
 * one process. The demo and the test kit use it; no configuration of a node can turn it on.
 */
@NullMarked
package dev.sorcha.peer.net.faults;

import org.jspecify.annotations.NullMarked;
