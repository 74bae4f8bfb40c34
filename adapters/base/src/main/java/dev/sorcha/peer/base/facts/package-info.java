/** Records that several adapters use. This package knows no other package of the node. */
@NullMarked
package dev.sorcha.peer.base.facts;

import org.jspecify.annotations.NullMarked;
