package dev.sorcha.peer.core.history.losses;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState.Unserved;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The bodies that a log has listed and then not served, usually because they were damaged. A repair
 * restores them behind the reader's cursor, so the reader must ask for them again.
 *
 * <p>Invariant: the store would recognise each of them if it has arrived in another way since.
 */
public final class UnservedBodies {

  /** These take about a megabyte of the saved state. Beyond a limit, the oldest page is dropped. */
  static final int MAX_BODIES = 10_000;

  /** Each page costs a round trip. */
  static final int MAX_PAGES = 256;

  private final List<Unserved> pages = new ArrayList<>();

  /** The IDs on these pages that have not been stored since. A retry may be using the pages. */
  private final Set<TxId> awaited = new LinkedHashSet<>();

  private final Runnable onChanged;
  private final Consumer<TxId> onArrived;

  public UnservedBodies(Runnable onChanged, Consumer<TxId> onArrived) {
    this.onChanged = onChanged;
    this.onArrived = onArrived;
  }

  public List<Unserved> all() {
    return List.copyOf(pages);
  }

  /** The pages without the bodies that have arrived in another way. */
  public List<Unserved> outstanding() {
    return pages.stream()
        .map(page ->
            page.withBodies(
                page.bodies().stream().filter(it -> awaited.contains(it.id())).toList()))
        .filter(page -> !page.bodies().isEmpty())
        .toList();
  }

  /** Counts each outstanding body for the first log that has listed it. */
  public Map<PeerId, Integer> countByLog() {
    Map<PeerId, Integer> counts = new LinkedHashMap<>();
    Set<TxId> uncounted = new LinkedHashSet<>(awaited);
    for (Unserved page : pages) {
      for (Announcement body : page.bodies()) {
        if (uncounted.remove(body.id())) {
          counts.merge(page.log(), 1, Integer::sum);
        }
      }
    }
    return counts;
  }

  /** A transaction is on this node's disk. */
  public void onStored(TxId id) {
    if (awaited.remove(id)) {
      onArrived.accept(id);
      onChanged.run();
    }
  }

  boolean awaitsAll(List<TxId> ids) {
    return awaited.containsAll(ids);
  }

  private void onPagesRemoved() {
    Set<TxId> listed = new LinkedHashSet<>();
    pages.forEach(page -> page.bodies().forEach(it -> listed.add(it.id())));
    awaited.retainAll(listed);
    onChanged.run();
  }

  public void add(Unserved page) {
    // A page is read again if the node stops before its cursor has moved.
    if (pages.stream()
        .anyMatch(it -> it.log().equals(page.log()) && it.bodies().equals(page.bodies()))) {
      return;
    }
    pages.add(page);
    page.bodies().forEach(it -> awaited.add(it.id()));
    while (pages.size() > MAX_PAGES || countBodies(pages) > MAX_BODIES) {
      pages.removeFirst();
      onPagesRemoved();
    }
    onChanged.run();
  }

  public static int countBodies(List<Unserved> pages) {
    return pages.stream().mapToInt(it -> it.bodies().size()).sum();
  }

  /** A page was asked for again, and this node still lacks these bodies. */
  public void onRetried(Unserved page, List<Announcement> lacking) {
    if (lacking.size() < page.bodies().size() && pages.remove(page)) {
      // A crash may have come between the commit of a body and the next save of these pages.
      Set<Announcement> arrived = new LinkedHashSet<>(page.bodies());
      lacking.forEach(arrived::remove);
      arrived.forEach(it -> onStored(it.id()));
      onPagesRemoved();
      if (!lacking.isEmpty()) {
        add(page.withBodies(lacking));
      }
    }
  }

  /**
   * Drops the pages that were listed before a time, and those whose bodies this node could have
   * stored and forgotten since. A tenth of the memory is a reserve, as for any read.
   *
   * @param keptAfter see {@link LossSearches#keptAfter}
   */
  public void expire(OptionalInstant listedBefore, LogMemory memory, long keptAfter) {
    long recognisedFrom =
        memory.forgottenThrough() == 0 && memory.horizon().isEmpty()
            ? 0
            : memory.forgottenThrough() + memory.reserve();
    if (pages.removeIf(
        it ->
            listedBefore.isAfter(it.listedAt())
                || it.ownPosition() < Math.min(recognisedFrom, keptAfter))) {
      onPagesRemoved();
    }
  }
}
