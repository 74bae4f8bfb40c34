package dev.sorcha.peer.app.cli.run;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Returns unused heap to the system with one full collection after the start, and one after each
 * load. G1 can do that only periodically, even if nothing has happened, and a leaf's serial
 * collector not at all.
 *
 * <p>A load makes the heap grow, or causes several collections within an interval. It has ended
 * when an interval passes without any.
 */
final class HeapShrinker {

  /**
   * Two must fit into the 40 s in which an idle node with full tables fills its young generation.
   */
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  /** One collection can count three times, together with the two pauses of a concurrent cycle. */
  private static final int MAX_IDLE_COLLECTIONS = 3;

  private final LongSupplier collections;
  private final LongSupplier heapBytes;
  private final Runnable collect;
  private long seenCollections;
  private long shrunkBytes;
  private boolean wasLoaded;

  HeapShrinker(LongSupplier collections, LongSupplier heapBytes, Runnable collect) {
    this.collections = collections;
    this.heapBytes = heapBytes;
    this.collect = collect;
    this.seenCollections = collections.getAsLong();
  }

  /** Watches the heap until the process ends. */
  static void start() {
    Thread.ofPlatform().daemon().name("heap-shrinker").start(HeapShrinker::run);
  }

  private static void run() {
    var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    // An operator who chooses the collector or its interval has decided about pauses.
    boolean isOurs = isSet(vm, "UseG1GC") || (JvmProfile.isForLeaf() && isSet(vm, "UseSerialGC"));
    if (!isOurs || vm.getVMOption("G1PeriodicGCInterval").getOrigin() != VMOption.Origin.DEFAULT) {
      return;
    }
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    var shrinker =
        new HeapShrinker(
            () -> collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum(),
            Runtime.getRuntime()::totalMemory,
            System::gc);
    try {
      while (true) {
        Thread.sleep(INTERVAL);
        shrinker.onIntervalEnded();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isSet(HotSpotDiagnosticMXBean vm, String flag) {
    return Boolean.parseBoolean(vm.getVMOption(flag).getValue());
  }

  void onIntervalEnded() {
    long recent = collections.getAsLong() - seenCollections;
    wasLoaded |= recent > MAX_IDLE_COLLECTIONS || heapBytes.getAsLong() > shrunkBytes;
    if (wasLoaded && recent == 0) {
      collect.run();
      shrunkBytes = heapBytes.getAsLong();
      wasLoaded = false;
    }
    seenCollections = collections.getAsLong();
  }
}
