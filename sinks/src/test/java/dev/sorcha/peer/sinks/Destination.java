package dev.sorcha.peer.sinks;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The destination of a sink of {@code docs/develop/sinks.md} in a test. */
interface Destination extends AutoCloseable {

  /**
   * A transaction there.
   *
   * @param gap the gap before it as JSON; empty if there is none
   */
  record Entry(long sequence, String hash, String gap) {
    Entry(long sequence, String hash) {
      this(sequence, hash, "");
    }
  }

  /** A message at a broker. The key of a NATS message is its ID. */
  record Stored(String key, Map<String, String> headers, String text) {}

  /** Returns the name of the sink's section, by which the example on the page is found. */
  String section();

  /** Returns texts of the example and what stands there in the test. */
  Map<String, String> changes();

  /** Returns the server, which a test may kill; empty if there is no process. */
  default Optional<Program> server() {
    return Optional.empty();
  }

  /** Returns all transactions in their order. */
  List<Entry> entries() throws Exception;

  @Override
  void close();
}
