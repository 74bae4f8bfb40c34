/** API tokens, their rights, and the sessions of the dashboard. */
@NullMarked
package dev.sorcha.peer.api.auth;

import org.jspecify.annotations.NullMarked;
