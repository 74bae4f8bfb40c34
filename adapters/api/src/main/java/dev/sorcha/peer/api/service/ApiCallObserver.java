package dev.sorcha.peer.api.service;

import dev.sorcha.peer.core.model.TxId;

/** Observes calls of applications that do not concern the core. Its methods return at once. */
public interface ApiCallObserver {

  /** Longest accepted {@code traceparent}; version 00 of the standard has 55 characters. */
  int MAX_TRACEPARENT = 128;

  /**
   * An application submits a transaction within its own trace. Called before the core gets the
   * transaction.
   *
   * @param traceparent unparsed value of W3C Trace Context, 1 to {@value #MAX_TRACEPARENT}
   *     characters
   */
  void called(TxId id, String traceparent);

  /**
   * A transaction was written to an application's stream.
   *
   * @param subscriber name of the subscriber, or empty
   */
  void handedOver(TxId id, String subscriber);

  /** Ignores all calls. */
  ApiCallObserver NOBODY =
      new ApiCallObserver() {
        @Override
        public void called(TxId id, String traceparent) {}

        @Override
        public void handedOver(TxId id, String subscriber) {}
      };
}
