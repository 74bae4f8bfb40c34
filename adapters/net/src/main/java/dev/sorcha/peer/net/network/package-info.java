/**
 * The administration of a private network: its files in the data folder, invitations, the register
 * of members and their certificates. One node has the authority's key; all others ask it.
 */
@NullMarked
package dev.sorcha.peer.net.network;

import org.jspecify.annotations.NullMarked;
