package dev.sorcha.peer.node.cli;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Returns the heap of a past load to the system once the node is quiet. The serial collector
 * shrinks the heap only in full collections, and these happen only when the heap is full.
 */
final class IdleHeap {

  static final Duration BETWEEN_LOOKS = Duration.ofSeconds(30);

  /** Part of a processor that a quiet node uses at most. */
  private static final double QUIET = 0.05;

  /** Growth of the heap that is worth a pause of a tenth of a second. */
  private static final long WORTH_BYTES = 48L << 20;

  private Duration used = Duration.ZERO;

  /** Size of the heap after its last reduction. */
  private long reducedBytes;

  /**
   * @param started completes when the core has taken the stored IDs
   */
  static void watch(CompletableFuture<?> started) {
    var _ =
        started.whenComplete(
            (_, _) -> Thread.ofVirtual().name("idle-heap").start(new IdleHeap()::watchForever));
  }

  private void watchForever() {
    Runtime runtime = Runtime.getRuntime();
    // The list of the stored IDs is garbage: 36 MB for a million, which a busy node would keep.
    if (runtime.totalMemory() > 2 * WORTH_BYTES) {
      System.gc();
      onReduced(runtime.totalMemory());
    }
    try {
      while (true) {
        Thread.sleep(BETWEEN_LOOKS);
        Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        if (mayReduce(cpu, runtime.totalMemory())) {
          System.gc();
          onReduced(runtime.totalMemory());
        }
      }
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Whether the node is quiet since the last look, and the heap has grown since its last reduction.
   *
   * @param cpu processor time of this process so far
   * @param heapBytes size of the heap with its free part
   */
  boolean mayReduce(Duration cpu, long heapBytes) {
    boolean isQuiet = cpu.minus(used).toNanos() < QUIET * BETWEEN_LOOKS.toNanos();
    used = cpu;
    return isQuiet && heapBytes > reducedBytes + WORTH_BYTES;
  }

  void onReduced(long heapBytes) {
    reducedBytes = heapBytes;
  }
}
