package durable;

import java.nio.ByteBuffer;
import java.util.List;

/** One system: three servers, a producer at one of them and a consumer at another one. */
interface Target extends AutoCloseable {

  /** Called once for each message, with null if the system has acknowledged it. */
  interface Ack {
    void done(Throwable failure);
  }

  /** Called for each message that the consumer receives, by one thread at a time. */
  interface Sink {
    /**
     * @param body valid only during the call
     * @param order its place in the order of the consumer's server
     */
    void got(ByteBuffer body, long order);
  }

  /** Starts the servers, the producer and the consumer, and returns when they work together. */
  void start(Sink sink) throws Exception;

  List<Server> servers();

  /** Returns the version, and where producer and consumer are connected. */
  String facts() throws Exception;

  /** Gets ready for a load, after the consumer has had its time for the previous one. */
  default void prepare(Load load) throws Exception {}

  /** Sends one message without waiting for its acknowledgement. One thread calls this. */
  void publish(Load load, byte[] body, Ack ack);

  /** Prepares the topics of a {@link Load#isSpread spread} load, if the system needs that. */
  default void createManyTopics() throws Exception {}

  /** Says that no further message is due right now, so a client must not wait for more. */
  default void flush() {}

  /** Returns false while the system pushes back. */
  default boolean isReady() {
    return true;
  }

  /** Kills the server that has neither the producer nor the consumer. */
  default void killThirdServer() throws Exception {
    throw new UnsupportedOperationException("only Sorcha Peer is measured with a server down");
  }

  /** Waits for a few seconds at most until no work is left for acknowledged messages. */
  default void settle() throws Exception {}

  /** Returns how many messages were refused and sent again since the previous call. */
  default long refusals() {
    return 0;
  }

  @Override
  void close() throws Exception;
}
