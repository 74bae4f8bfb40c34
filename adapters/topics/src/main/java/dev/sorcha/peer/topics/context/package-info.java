/** What all steps of a message share: the node, its neighbours and the counts for metrics. */
@NullMarked
package dev.sorcha.peer.topics.context;

import org.jspecify.annotations.NullMarked;
