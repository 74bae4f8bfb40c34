/**
 * The settings of {@code core.peers}. They stay here because embedding programs name this package.
 */
@NullMarked
package dev.sorcha.peer.core.membership;

import org.jspecify.annotations.NullMarked;
