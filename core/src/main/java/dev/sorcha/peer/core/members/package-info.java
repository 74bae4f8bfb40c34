/**
 * Members of a private network: the statements of its authority, the list that follows from them,
 * and what certificates permit.
 *
 * <p>Statements spread like membership changes in SWIM: each node passes a new one on to all its
 * links, and two nodes compare their sets when a link opens. Sets merge in any order, so all nodes
 * agree.
 *
 * <p>{@code Lineage} decides which keys a removal covers. The core asks {@code Members} whether a
 * peer is removed, and the adapters ask {@code Roster}. {@code MembershipControl} ends the links of
 * a removed member.
 */
@NullMarked
package dev.sorcha.peer.core.members;

import org.jspecify.annotations.NullMarked;
