package dev.sorcha.peer.base.worker;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Threads that the nodes of a process share, some for cores and others for stores. The first node
 * that needs them starts them; they end with the process.
 */
public final class SharedThreads {

  /**
   * Stores wait for the disk, where several fsyncs at a time take as long as one. With eight
   * threads a node's transaction costs a quarter more.
   */
  private static final int STORES = 4;

  /** Creates the threads at the first access. */
  private static final class Cores {
    static final SharedThreads ALL = new SharedThreads("peer-loops", count());
  }

  /** Creates the threads at the first access. */
  private static final class Stores {
    static final SharedThreads ALL = new SharedThreads("stores", STORES);
  }

  private final List<WorkerThread> threads;
  private final AtomicInteger next = new AtomicInteger();

  private SharedThreads(String name, int count) {
    this.threads = Stream.generate(() -> WorkerThread.shared(name)).limit(count).toList();
  }

  /** Number of threads for cores: one per two processors. */
  public static int count() {
    return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  /** The thread for the core of another node. */
  public static WorkerThread forCore() {
    return Cores.ALL.next();
  }

  /** The thread for the store of another node. */
  public static WorkerThread forStore() {
    return Stores.ALL.next();
  }

  private WorkerThread next() {
    return threads.get(Math.floorMod(next.getAndIncrement(), threads.size()));
  }
}
