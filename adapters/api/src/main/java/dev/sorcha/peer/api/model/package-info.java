/**
 * The JSON documents of the API, as records that the node writes and the commands read. The name of
 * a record and of the class around it make up its schema name in OpenAPI, so both are part of the
 * API.
 */
@NullMarked
package dev.sorcha.peer.api.model;

import org.jspecify.annotations.NullMarked;
