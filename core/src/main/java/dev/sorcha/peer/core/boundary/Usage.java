package dev.sorcha.peer.core.boundary;

/**
 * The use of a bounded resource of the core.
 *
 * @param limit the use never exceeds it
 */
public record Usage(Resource resource, long used, long limit) {

  /** The bounded resources that have no metric of their own. */
  public enum Resource {
    /** Transactions that peers announced and the node has not. */
    ANNOUNCEMENTS,
    /** Requests for bodies that peers have not answered. */
    BODY_REQUESTS,
    /** Bytes of recent bodies in memory. */
    RECENT_BODY_BYTES,
    /** Callers that wait for the copies of a submission. */
    COPY_CALLERS,
    /** Pruned bodies that readers want from peers. */
    REFILLS,
    /** Relayed connections that begin, end or pass here. */
    TUNNELS,
    /** Bodies to read from disk for peers. */
    BODY_READS,
    /** Large transactions that are being fetched or wait for it. */
    LARGE_TRANSACTIONS,
    /** Chunks to read from disk for peers. */
    CHUNK_READS,
    /** Peers that read the history from this node. */
    HISTORY_READERS,
    /** Reconciliation rounds that peers began. */
    RECONCILIATION_ROUNDS,
    /** Calls that are repeated later. */
    REPEATED_CALLS,
    /** Addresses of peers whose ID is unknown. */
    UNIDENTIFIED_ADDRESSES,
    /** Peers that wait for a dial back. */
    DIAL_BACKS,
    /** Peers whose calls and bytes are counted. */
    COUNTED_PEERS,
    /** Peers with a reputation. */
    REPUTATIONS,
    /** Removed members of a private network. */
    REMOVALS,
    /** Signed admissions, invitations and withdrawals of a private network. */
    STATEMENTS,
    /** Health summaries of nodes, including this one. */
    SUMMARIES
  }
}
