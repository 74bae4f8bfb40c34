package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.worker.SharedThreads;
import dev.sorcha.peer.base.worker.WorkerRunner;
import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.store.StoreConfig;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of a store. The lifetime test replaces them with steps in virtual time.
 *
 * <p>None is a virtual thread: file I/O occupies its carrier, so a stalled disk would stop the
 * APIs, too.
 *
 * @param writer runs the {@link StoreWriter}
 * @param reader runs the reads of the {@link StoreReader}, one at a time
 * @param background runs work that the writer must not wait for, such as compaction
 * @param staging writes the chunks of uploads one at a time, and rejects them when too many wait
 */
record StoreThreads(
    WorkerRunner writer, ThreadPoolExecutor reader, Executor background, Executor staging) {

  /** More than the uploads of all APIs have in progress. Only abandoned uploads can fill it. */
  private static final int MAX_WAITING_CHUNKS = 192;

  /** Real threads, which start when they get work. */
  static StoreThreads of(StoreConfig config) {
    ThreadFactory readers = Thread.ofPlatform().daemon().name("store-reader").factory();
    return new StoreThreads(
        // A daemon thread, so that a node that fails to start can end. Commits survive a kill.
        config.sharesThread() ? SharedThreads.forStore() : WorkerThread.own("store", true),
        new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(config.maxWaitingReads()), readers),
        new ThreadPoolExecutor(
            0,
            1,
            5,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Thread.ofPlatform().daemon().name("store-background").factory()),
        new ThreadPoolExecutor(
            0,
            1,
            5,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_CHUNKS),
            Thread.ofPlatform().daemon().name("store-staging").factory()));
  }

  /** Waits briefly for work in the background, which must not change a folder that is closed. */
  void finishBackground() {
    if (background instanceof ExecutorService service) {
      service.shutdown();
      try {
        var _ = service.awaitTermination(2, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
