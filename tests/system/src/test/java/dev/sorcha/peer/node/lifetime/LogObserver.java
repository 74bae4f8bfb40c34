package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.node.lifetime.Holdings.Copy;
import dev.sorcha.peer.node.lifetime.Holdings.Fate;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.TransactionLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Watches the log of one process, enters each change in the {@link Holdings}, and checks that the
 * configured limits justify all pruning. It reads no bodies, so it reveals no damage to the node.
 */
final class LogObserver {
  /** A store prunes down to 63/64 of a limit. */
  private static final double GOAL = 0.98;

  /** A record whose ID the log has. */
  private static final class Row {
    final SegmentEntry entry;
    Copy copy;
    boolean hasBody;
    boolean awaitsRepair;

    /** Why pruning has passed it. The outbox may keep the bytes for longer. */
    Optional<Fate> due = Optional.empty();

    Row(SegmentEntry entry, Copy copy, boolean hasBody) {
      this.entry = entry;
      this.copy = copy;
      this.hasBody = hasBody;
    }
  }

  private final World world;
  private final Node node;
  private final StoreConfig limits;
  private final TransactionLog log;
  private final List<Row> rows = new ArrayList<>();

  /** The rows that can change although the marks do not move. */
  private final Set<Row> overdue = new LinkedHashSet<>();

  private Horizon.Marks marks;
  private long last;
  private long damageFound;
  private long damageLeft;

  /** Compares the log that a process has opened with what the node had before. */
  LogObserver(World world, Node node, TransactionLog log, StoreConfig limits) {
    this.world = world;
    this.node = node;
    this.limits = limits;
    this.log = log;
    this.marks = log.horizon().marks();
    readNewRecords();
    Set<Copy> present = rows.stream().map(it -> it.copy).collect(Collectors.toSet());
    for (Copy copy : world.holdings.copies(node)) {
      if (!present.contains(copy)) {
        copy.end(Fate.DESTROYED, node.disturbedAt);
        copy.forgottenAt = Math.min(copy.forgottenAt, node.disturbedAt);
      }
    }
    for (Row row : rows) {
      // A node may keep the records behind damage, although they had not been flushed.
      Optional.ofNullable(node.history.bySequence.get(row.copy.position))
          .filter(it -> it.tracked == row.copy.tracked && row.copy.isHeld())
          .ifPresent(it -> it.isUndone = false);
      if (!row.hasBody) {
        row.copy.end(Fate.DESTROYED, node.disturbedAt);
      } else if (!marks.hasBody(row.entry)) {
        row.due = Optional.of(Fate.DISPLACED);
        overdue.add(row);
      }
    }
  }

  /** Must be called whenever the store may have changed the log. */
  void update() {
    if (log.last() > last) {
      readNewRecords();
    }
    noteRepairs();
    Horizon.Marks next = log.horizon().marks();
    if (!next.equals(marks)) {
      judgePruning(next);
      marks = next;
      rows.forEach(this::notePruning);
      rows.removeIf(it -> !log.horizon().hasId(it.entry));
    }
    overdue.forEach(this::notePruning);
    overdue.removeIf(it -> !it.hasBody);
  }

  private void readNewRecords() {
    try {
      for (LogCursor at = log.reads().after(last); at.next(); ) {
        if (log.horizon().hasId(at.entry())) {
          add(at.entry());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    last = log.last();
  }

  private void add(SegmentEntry entry) {
    Tracked tracked = world.ledger.tracked(entry.id());
    boolean hasBody = log.horizon().hasBody(entry);
    // A crash or a restore can bring back what was pruned or destroyed. Damage stays.
    Copy copy =
        world.holdings.copies(node, tracked).reversed().stream()
            .filter(it -> it.position == entry.position())
            .findFirst()
            .filter(it -> !hasBody || (!it.isPruned() && it.forgottenAt == Holdings.NEVER))
            .orElseGet(() -> world.holdings.add(node, tracked, entry.position(), now()));
    rows.add(new Row(entry, copy, hasBody));
  }

  private void noteRepairs() {
    var damage = log.reads().damage();
    if (damage.found() == damageFound && damage.count() == damageLeft) {
      return;
    }
    damageFound = damage.found();
    damageLeft = damage.count();
    for (Row row : rows) {
      boolean isDamaged = damage.has(row.entry.position());
      if (row.awaitsRepair && !isDamaged && row.hasBody && row.copy.isDestroyed()) {
        row.copy = world.holdings.add(node, row.copy.tracked, row.copy.position, now());
      }
      row.awaitsRepair = isDamaged;
    }
  }

  private void notePruning(Row row) {
    if (row.hasBody && !log.horizon().hasBody(row.entry)) {
      row.hasBody = false;
      row.copy.end(row.due.orElse(Fate.DISPLACED), now());
    }
    if (!log.horizon().hasId(row.entry)) {
      row.copy.forgottenAt = Math.min(row.copy.forgottenAt, now());
    }
  }

  /** The number and size of some bodies. */
  private static final class Usage {
    long count;
    long bytes;

    void add(Row row, int sign) {
      count += sign;
      bytes += (long) sign * row.entry.sizeBytes();
    }

    boolean reaches(RetentionLimits limit) {
      return count >= GOAL * limit.count() || bytes >= GOAL * limit.bytes();
    }
  }

  /** Goes through what the marks have passed, oldest first, and finds the limit behind each. */
  private void judgePruning(Horizon.Marks next) {
    Usage own = new Usage();
    Usage received = new Usage();
    Function<Row, Usage> kindOf = row -> marks.countsAsOwn(row.entry) ? own : received;
    rows.stream().filter(it -> it.hasBody).forEach(it -> kindOf.apply(it).add(it, 1));
    long ids = rows.size();
    for (Row row : rows) {
      long position = row.entry.position();
      boolean isForgotten = position > marks.ids() && position <= next.ids();
      if (isForgotten && ids-- < GOAL * limits.maxRows()) {
        world.transcript.violated(
            Promise.PRUNING_HAS_A_CAUSE, "%s forgets %s among %d IDs", node, row.copy.tracked, ids);
      }
      if (!row.hasBody || row.due.isPresent() || next.hasBody(row.entry)) {
        continue;
      }
      RetentionLimits limit = marks.countsAsOwn(row.entry) ? limits.own() : limits.peers();
      boolean isFull =
          isForgotten
              || node.disk.isLow
              || kindOf.apply(row).reaches(limit)
              || own.bytes + received.bytes >= GOAL * limits.maxBytes();
      long storedAt = world.holdings.copies(node, row.copy.tracked).getFirst().storedAt;
      if (node.isArchive
          || !(isFull || world.simulation.since(storedAt).compareTo(limit.age()) >= 0)) {
        world.transcript.violated(
            Promise.PRUNING_HAS_A_CAUSE,
            "%s prunes %s within its limits: %s",
            node,
            row.copy.tracked,
            row.copy);
      }
      row.due = Optional.of(isFull ? Fate.DISPLACED : Fate.EXPIRED);
      if (log.horizon().hasBody(row.entry)) {
        overdue.add(row);
      } else {
        kindOf.apply(row).add(row, -1);
      }
    }
  }

  private long now() {
    return world.simulation.nanos();
  }
}
