/** What the HTTP and gRPC servers share: addresses, valid host names and the limit on streams. */
@NullMarked
package dev.sorcha.peer.api.listener;

import org.jspecify.annotations.NullMarked;
