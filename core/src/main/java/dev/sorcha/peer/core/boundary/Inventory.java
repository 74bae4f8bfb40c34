package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.TxId;

/**
 * The transactions whose bodies an archive has, in a form that does not depend on their order. It
 * reveals accidents, but not a node that lies.
 *
 * @param digest the sum of the first 64 bits of their IDs
 */
public record Inventory(long transactions, long digest) {
  public static final Inventory EMPTY = new Inventory(0, 0);

  public Inventory plus(TxId id) {
    return new Inventory(transactions + 1, digest + id.a());
  }
}
