package dev.sorcha.peer.app.cli.run;

import java.util.Optional;

/** Tells an operator at the start that the heap is too small for the node's limits. */
final class HeapCheck {

  /** The heap that the default limits fit, as {@code FullBoundsIT} shows. */
  private static final long DEFAULT_HEAP_BYTES = 256L << 20;

  private static final long DEFAULT_TRANSACTION_BYTES = 10L << 20;

  /** The APIs admit two bodies of the maximum size, and each exists several times in memory. */
  private static final int BODY_COPIES = 8;

  private HeapCheck() {}

  static Optional<String> warning(long heapBytes, long maxTransactionBytes) {
    long excess = Math.max(0, maxTransactionBytes - DEFAULT_TRANSACTION_BYTES);
    long needed = DEFAULT_HEAP_BYTES + BODY_COPIES * excess;
    // Some collectors report a tenth less than the size that was set.
    if (heapBytes >= needed * 7 / 8) {
      return Optional.empty();
    }
    return Optional.of(
        ("the heap of %d MiB may run out under load%s; give the node a memory limit of %d MiB, or"
                + " set SORCHA_PEER_OPTS=-Xmx%dm if it has none")
            .formatted(
                heapBytes >> 20,
                excess > 0 ? " with this MaxTransactionSize" : "",
                2 * (needed >> 20),
                needed >> 20));
  }
}
