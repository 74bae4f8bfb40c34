/**
 * An HTTP server without routes. It checks host, origin and token, and turns errors into problem
 * JSON.
 */
@NullMarked
package dev.sorcha.peer.api.httpserver;

import org.jspecify.annotations.NullMarked;
