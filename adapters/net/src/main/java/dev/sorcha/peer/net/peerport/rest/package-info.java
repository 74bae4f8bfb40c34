/**
 * The original services over HTTP/1.1, for peers without a better transport. {@code RestCalls}
 * makes the calls, and {@code RestHandler} serves them with {@code RestRoutes}.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.rest;

import org.jspecify.annotations.NullMarked;
