/**
 * The peer table, discovery from bootstrap nodes and from peers, and whether the node is online.
 * The members of a private network are in {@code core.members}.
 *
 * <pre>
 *   Started ──► dial every bootstrap node ──(all silent)──► wait, longer each time ──► dial again
 *                    │ first answer
 *                    ▼
 *   ask a linked peer for its list ──(brought new peers)──► ask the next one soon
 *                    │ nothing new
 *                    ▼
 *               ask again later, up to the refresh interval
 * </pre>
 */
@NullMarked
package dev.sorcha.peer.core.peers;

import org.jspecify.annotations.NullMarked;
