/**
 * What operators see of a node and change in it, apart from its subscribers. {@code Admin} is the
 * entry point, and the node implements {@code NodeControl} and {@code NodeMonitor}.
 */
@NullMarked
package dev.sorcha.peer.api.service.admin;

import org.jspecify.annotations.NullMarked;
