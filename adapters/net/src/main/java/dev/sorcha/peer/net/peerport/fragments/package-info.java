/**
 * Sends long frames in fragments, at the pace of the line. Short frames then wait for about a
 * second at most, and a frame that a lost link has interrupted continues on the next one. A link
 * with priority topics paces all its frames, so that a priority frame can overtake them.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.fragments;

import org.jspecify.annotations.NullMarked;
