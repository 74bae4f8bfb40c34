package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState.Unserved;
import dev.sorcha.peer.core.boundary.LogMemory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The bodies that a log has listed and then not served, usually because they were damaged. A repair
 * restores them behind the reader's cursor, so the reader must ask for them again.
 *
 * <p>Invariant: the store would recognise each of them if it has arrived in another way since.
 */
final class UnservedBodies {

  /** These take about a megabyte of the saved state. Beyond a limit, the oldest page is dropped. */
  static final int MAX_BODIES = 10_000;

  /** Each page costs a round trip. */
  static final int MAX_PAGES = 256;

  private final List<Unserved> pages = new ArrayList<>();
  private final Runnable onChanged;

  UnservedBodies(Runnable onChanged) {
    this.onChanged = onChanged;
  }

  List<Unserved> all() {
    return List.copyOf(pages);
  }

  void add(Unserved page) {
    // A page is read again if the node stops before its cursor has moved.
    if (pages.stream()
        .anyMatch(it -> it.log().equals(page.log()) && it.bodies().equals(page.bodies()))) {
      return;
    }
    pages.add(page);
    while (pages.size() > MAX_PAGES || countBodies(pages) > MAX_BODIES) {
      pages.removeFirst();
    }
    onChanged.run();
  }

  static int countBodies(List<Unserved> pages) {
    return pages.stream().mapToInt(it -> it.bodies().size()).sum();
  }

  /** A page was asked for again, and this node still lacks these bodies. */
  void onRetried(Unserved page, List<Announcement> lacking) {
    if (lacking.size() < page.bodies().size() && pages.remove(page)) {
      onChanged.run();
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
  void expire(Instant listedBefore, LogMemory memory, long keptAfter) {
    long recognisedFrom =
        memory.forgottenThrough() == 0 && memory.horizon().isEmpty()
            ? 0
            : memory.forgottenThrough() + memory.capacity() / 10;
    if (pages.removeIf(
        it ->
            it.listedAt().isBefore(listedBefore)
                || it.ownPosition() < Math.min(recognisedFrom, keptAfter))) {
      onChanged.run();
    }
  }
}
