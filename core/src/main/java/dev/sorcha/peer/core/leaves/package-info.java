/**
 * What a hub takes from a leaf, and how it gets back messages that only the leaf still has. A leaf
 * is a member that receives and publishes only the topics that the authority has granted it.
 */
@NullMarked
package dev.sorcha.peer.core.leaves;

import org.jspecify.annotations.NullMarked;
