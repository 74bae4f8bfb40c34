/** The service that writes and reads tables of values. */
@NullMarked
package dev.sorcha.peer.api.service.values;

import org.jspecify.annotations.NullMarked;
