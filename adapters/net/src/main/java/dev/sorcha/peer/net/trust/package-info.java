/**
 * Decides at the start who the node is and whom it trusts, and keeps that current while it runs. It
 * connects certificates, private networks and the peer port.
 */
@NullMarked
package dev.sorcha.peer.net.trust;

import org.jspecify.annotations.NullMarked;
