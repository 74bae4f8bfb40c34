/**
 * Files that carry transactions between nodes without a connection (design/protocol.md).
 *
 * <pre>
 *   FileHead ─► records: RecordHead, bytes ... ─► end ─► statements    an export or a bundle
 *   FileHead ─► coded symbols ─► checksum                              a sketch
 * </pre>
 */
@NullMarked
package dev.sorcha.peer.base.exchange;

import org.jspecify.annotations.NullMarked;
