/** The command {@code bench}: measures the success criteria of the original services. */
@NullMarked
package dev.sorcha.peer.app.demo.criteria;

import org.jspecify.annotations.NullMarked;
