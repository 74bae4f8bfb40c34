/** The files, sign-in and live data of the dashboard. */
@NullMarked
package dev.sorcha.peer.api.dashboard;

import org.jspecify.annotations.NullMarked;
