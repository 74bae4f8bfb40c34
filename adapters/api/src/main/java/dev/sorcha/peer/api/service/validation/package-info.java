/** The service through which a validator judges transactions before the node stores them. */
@NullMarked
package dev.sorcha.peer.api.service.validation;

import org.jspecify.annotations.NullMarked;
