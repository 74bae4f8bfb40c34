/** The JSON documents of the routes that serve the dashboard. */
@NullMarked
package dev.sorcha.peer.api.model.dashboard;

import org.jspecify.annotations.NullMarked;
