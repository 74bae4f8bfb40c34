/** The routes about a private network: its members, its invitations and its status. */
@NullMarked
package dev.sorcha.peer.api.http.network;

import org.jspecify.annotations.NullMarked;
