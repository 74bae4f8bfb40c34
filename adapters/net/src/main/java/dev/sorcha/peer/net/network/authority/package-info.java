/**
 * What the authority of a private network signs: certificates, statements and removals, with their
 * formats and files.
 */
@NullMarked
package dev.sorcha.peer.net.network.authority;

import org.jspecify.annotations.NullMarked;
