package dev.sorcha.peer.core.boundary;

/** The requester of a look-up of missing transactions. */
public sealed interface LookupFor {

  /** The read of a peer's log, for the page that ends at this position. */
  record Page(long through) implements LookupFor {}

  /** The last check before a shortfall counts as a loss. */
  record Shortfall() implements LookupFor {}

  /** The reader of a peer's hints. */
  record Hints() implements LookupFor {}
}
