/**
 * Code that the command line shares with this client. It is no API, and may change in any release.
 */
@NullMarked
package dev.sorcha.peer.client.internal;

import org.jspecify.annotations.NullMarked;
