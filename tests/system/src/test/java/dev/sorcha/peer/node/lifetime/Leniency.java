package dev.sorcha.peer.node.lifetime;

/**
 * What the judge lets pass without an explanation. A mild life has none of these, a harsh one has
 * all, and a script names those that it needs.
 */
enum Leniency {
  /** A node warns of a gap although it lacks nothing. The search counts these. */
  NEEDLESS_WARNINGS,
  /** A node gives up a message that may still come, and then marks it as late. */
  LATE_MESSAGES,
  /** Linked nodes take longer than a few seconds to pass a transaction on. */
  DELAYS,
  /** A node delivers a transaction again after its ID has left the log. The search counts these. */
  REPEATS,
  /** See {@link Cause#PASSED_OVER}. The node must still warn. */
  PASSING_OVER,
  /** In a large open network, a node assumes that it has what spread while it was up to date. */
  SILENT_GAPS_AMONG_STRANGERS
}
