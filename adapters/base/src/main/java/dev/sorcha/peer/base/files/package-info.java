/** Files of operators and secrets. This package knows no other package of the node. */
@NullMarked
package dev.sorcha.peer.base.files;

import org.jspecify.annotations.NullMarked;
