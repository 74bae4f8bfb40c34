package dev.sorcha.peer.node.lifetime;

/** What the ledger checks. The keys in the comments are those of docs/concepts/guarantees.md. */
enum Promise {
  /** D1, D3: an accepted or imported transaction is on this disk, intact and flushed. */
  ACCEPTED_IS_STORED,
  /** D2: nothing remains of a refused submission. */
  REFUSED_IS_GONE,
  /** D4: an accepted transaction stays in the outbox until it has custody or five attempts fail. */
  OUTBOX_KEEPS,
  /** D4: a submitter hears only of acknowledged copies, and of no fewer than it has asked for. */
  CUSTODY_IS_REAL,
  /** D5: the outbox drains when all nodes are healthy. */
  OUTBOX_DRAINS,
  /** D7: a node acknowledges only bytes that are on its disk, intact and flushed. */
  ACKNOWLEDGED_IS_STORED,
  /** Linked and healthy nodes get a transaction within seconds, whatever happens to the others. */
  SPREADS_AT_ONCE,
  /** D4, D8: every application gets every transaction, or is told that it may have missed some. */
  REACHES_EVERYONE,
  /**
   * A node has what a neighbour could give it, within its rights and the history that it asks for.
   */
  AVAILABLE_IS_FETCHED,
  /** A node that lacks a transaction shows that to its operator. */
  STATUS_IS_TRUE,
  /** A node warns of a gap only if it or its hub lacks a transaction that some log has lost. */
  GAPS_HAVE_A_CAUSE,
  /** A member has what lies before the cursor that it reports, or has recorded a loss. */
  CURSOR_IS_TRUE,
  /** A node starts with the losses and holds that it has saved. */
  SAVED_STATE_SURVIVES,
  /** T1: an accepted message is stored, and each reader gets it or is told of a gap. */
  PUBLISHED_IS_DELIVERED,
  /** T2: a delivered message names the node that signed it. */
  ORIGIN_IS_TRUE,
  /** T3: the messages of an origin in a topic come in order, after a gap, or marked as late. */
  ORDER_IS_KEPT,
  /** T3: no message is late or missing unless the life has given it a cause. */
  HOLES_HAVE_A_CAUSE,

  /** By default, a subscriber gets no late or retired message, and the node keeps each for it. */
  UNSAFE_MESSAGES_ARE_SET_ASIDE,
  /** T4: a repeated request creates no second message. */
  RETRY_MAKES_NO_SECOND,
  /** A complete table has the values that its origin had at that version. */
  COMPLETE_TABLES_ARE_TRUE,
  /** An origin keeps an acknowledged write, and stays the owner, unless a fault takes that away. */
  WRITTEN_VALUES_STAY,
  /** After a restore or a change of key, an origin publishes nothing until {@code replace}. */
  ONLY_OWNERS_PUBLISH,
  /** A table takes each indexed message within seconds, and never goes back. */
  TABLES_FOLLOW_THEIR_MESSAGES,
  /** Once all faults have ended, every node gets the newest table of every running origin. */
  TABLES_SETTLE,
  /** D5: a node that returns gets the backlog of each sender, in its order. */
  BACKLOG_ARRIVES_IN_ORDER,
  /** D6: sequences rise and are never used twice. */
  SEQUENCES_RISE,
  /** D3: a node does not deliver a transaction under a second sequence. */
  OLD_IS_NEVER_NEW,
  /** D6, D9: a reader continues from its cursor, in order. */
  CURSOR_CONTINUES,
  /** D6: a reader skips no delivery unless it is told of the gap. */
  GAPS_ARE_REPORTED,
  /** D10: no reader gets wrong bytes. */
  BYTES_ARE_VERIFIED,
  /** D10: damaged bytes come back if a peer has them, and are reported otherwise. */
  DAMAGE_IS_REPAIRED,
  /** Connected members agree on the list, no removed one has a link, and all others can renew. */
  MEMBERS_AGREE,

  /** A leaf is sent no ID or body outside its topics, apart from its own. */
  LEAVES_GET_ONLY_THEIR_TOPICS,
  /** A hub has every message that only a linked leaf can give it. */
  LEAVES_SUPPLY_THEIR_HUBS,
  /** A hub never shows a leaf as less far behind than it is. */
  BACKLOG_OF_A_LEAF_IS_TRUE,
  /** A reader gets no message outside its topics and origins. */
  READERS_GET_ONLY_THEIR_SELECTION,

  /** A settled network carries new transactions once, without a repeat or a warning. */
  NETWORK_RECOVERS,
  /** A validating node stores and sends only what its validator has accepted. */
  ONLY_FORGERIES_STAY_OUT,
  /** The topic index keeps its invariants, unless a fault has damaged its file. */
  INDEX_IS_CONSISTENT,
  /** A node prunes only what its limits of age, number or space require. */
  PRUNING_HAS_A_CAUSE,
  /** An archive node deletes nothing. */
  ARCHIVE_KEEPS,
  /** Nodes start, back up, restore and run without a defect, and blame no honest peer. */
  NODES_WORK
}
