/** Describes the contents of requests and responses in JSON Schema, for the OpenAPI document. */
@NullMarked
package dev.sorcha.peer.api.schema;

import org.jspecify.annotations.NullMarked;
