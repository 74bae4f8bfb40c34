/**
 * The local interfaces for applications and operators. {@code Services} creates the services that
 * they all call. The arrows show what a package uses.
 *
 * <pre>
 *   http ──► dashboard ──► httpserver ──┬──► listener ──► auth ──┬──► service ──► core, store
 *   grpc ───────────────────────────────┴──► model ──────────────┘
 * </pre>
 */
@NullMarked
package dev.sorcha.peer.api;

import org.jspecify.annotations.NullMarked;
