package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import java.util.List;
import java.util.Optional;

/**
 * Open connection to a destination of transactions. One thread uses it. After a failure it is
 * closed, and a new one is opened.
 */
interface Sink extends AutoCloseable {

  /** Header with a transaction's place in the node's order. */
  String SEQUENCE = "sorcha-sequence";

  /** Header of the first transaction after a gap; its value is {@link Item#gapJson}. */
  String GAP = "sorcha-gap";

  /** Header of an item that a rewind repeats, with the time of that rewind. */
  String REWOUND_AT = "sorcha-rewound-at";

  /** Opens a sink. Any exception is a failure of the destination. */
  @FunctionalInterface
  interface Opener {
    Sink open() throws Exception;
  }

  /** Returns the largest number of transactions in a {@link #write}. */
  int maxBatchSize();

  /** Returns the number of first places in a {@link #write} that may have a deadline. */
  default int maxExpiringBatchSize() {
    return maxBatchSize();
  }

  /** Whether a delivery has expired, as far as this destination is concerned. */
  default boolean isTooLate(Delivery delivery) {
    return delivery.message().filter(Message::isExpired).isPresent();
  }

  /** Returns what the destination itself knows of its newest transactions; empty if nothing. */
  default Optional<Written> written() {
    return Optional.empty();
  }

  /**
   * Writes transactions in this order, and returns when the destination keeps them. A failure
   * leaves none of them behind, or leaves that unknown.
   *
   * @param after what the destination knows afterwards
   * @throws DestinationException if the failure is more specific than an outage
   */
  void write(List<Item> transactions, Written after) throws Exception;

  /** Does what is due with time. It is called about once a second, also without transactions. */
  default void maintain() throws Exception {}

  @Override
  void close();
}
