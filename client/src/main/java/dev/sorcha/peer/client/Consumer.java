package dev.sorcha.peer.client;

/** A running handler, as of {@link NamedSubscriber#consume} or {@link Peer#validate}. */
public interface Consumer extends AutoCloseable {

  /**
   * Waits until the consumer has ended. If the calling thread is interrupted, this returns early
   * and leaves its interrupt status set.
   *
   * @throws PeerException if the node ended the consumer, for example with {@link
   *     PeerException.SubscriberTaken}. An {@link Error} of the handler is rethrown too.
   */
  void await();

  /**
   * Lets the handler finish its current delivery, and sends the last acknowledgement. After ten
   * seconds it interrupts the handler instead, and that delivery comes again. A handler may call
   * this method: the consumer then ends when the handler returns.
   */
  @Override
  void close();
}
