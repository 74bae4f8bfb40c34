/**
 * Holds transactions between the core and the store until a validator has judged them. {@link
 * dev.sorcha.peer.node.validation.ValidationQueue} has the rules. The package has no thread and no
 * clock of its own.
 */
@NullMarked
package dev.sorcha.peer.node.validation;

import org.jspecify.annotations.NullMarked;
