package dev.sorcha.peer.node.embed;

import java.util.Optional;

/**
 * A transaction at its place in the node's order.
 *
 * @deprecated Use {@link dev.sorcha.peer.client.Delivery}, which the readers of {@link
 *     EmbeddedNode#connect} get.
 */
@Deprecated(since = "0.3.0")
public final class Delivery {

  private final dev.sorcha.peer.client.Delivery delivery;

  Delivery(dev.sorcha.peer.client.Delivery delivery) {
    this.delivery = delivery;
  }

  /**
   * Returns the cursor after this transaction. It rises, may skip numbers, and belongs to one node.
   */
  public long sequence() {
    return delivery.sequence();
  }

  /** Returns the SHA-256 of the bytes, 64 lower-case hex digits. */
  public String hash() {
    return delivery.hash();
  }

  /** Returns the bytes of the transaction. The array belongs to the caller. */
  public byte[] bytes() {
    return delivery.bytes();
  }

  /** Returns the gap before this transaction, in which the node may lack some. Usually empty. */
  public Optional<Gap> gap() {
    return delivery.gap().map(gap -> new Gap(gap.after(), gap.through(), gap.cause()));
  }

  @Override
  public String toString() {
    return sequence() + " " + hash() + " (" + bytes().length + " bytes)";
  }
}
