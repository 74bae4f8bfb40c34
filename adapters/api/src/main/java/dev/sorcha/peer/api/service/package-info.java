/**
 * The services behind every way into a running node: HTTP, gRPC and embedding. They know no
 * transport.
 *
 * <p>This package has what they share: the {@code Backend}, the errors and the budgets. The
 * services themselves are in {@code publishing}, {@code reading}, {@code subscribers}, {@code
 * values} and {@code admin}.
 */
@NullMarked
package dev.sorcha.peer.api.service;

import org.jspecify.annotations.NullMarked;
