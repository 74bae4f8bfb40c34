/**
 * The routes of the HTTP API and of the probes, and their description in OpenAPI. {@code
 * Operations} declares the routes of the API, and {@code Handlers} creates the objects that serve
 * them.
 */
@NullMarked
package dev.sorcha.peer.api.http;

import org.jspecify.annotations.NullMarked;
