package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState.Unserved;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** A page of a neighbour's log at its reader, until each transaction on it is stored or missing. */
public final class ReadPage {

  /** What happens next to a transaction that this node may lack. */
  enum State {
    /** The store is looking it up. */
    UNCHECKED,
    /** It is to be requested from the neighbour. */
    WANTED,
    REQUESTED,
    /** The body is on its way to the disk. */
    SAVING,
    /** Gossip fetches it: it is long, or was announced too. */
    AWAITED,
    /** The neighbour's outbox is sending it. */
    DEFERRED
  }

  private static final class Entry {
    final Announcement what;
    final boolean isOld;
    State state = State.UNCHECKED;

    Entry(Announcement what, boolean isOld) {
      this.what = what;
      this.isOld = isOld;
    }
  }

  private final long after;
  private final LogPosition next;
  private final int records;
  private final Instant arrivedAt;
  private final Optional<PageDetails> details;
  private final LinkedHashMap<TxId, Entry> entries = new LinkedHashMap<>();
  private final EnumMap<State, Integer> counts = new EnumMap<>(State.class);

  /** Transactions that this node lacks and the neighbour cannot serve. */
  private final LinkedHashSet<TxId> missing = new LinkedHashSet<>();

  /** Those of them that the neighbour has listed with a body. */
  private final List<Entry> unserved = new ArrayList<>();

  private final Optional<Unserved> retried;
  private final Instant oldAt;
  private boolean isChecked;
  private boolean lackedSome;
  private boolean lackedOld;
  private boolean hasOversized;

  /**
   * @param isStored whether a transaction is on this node's disk, as far as memory tells
   */
  ReadPage(Frame.History.Page page, LogPosition next, Predicate<TxId> isStored, Instant now) {
    this.after = page.after();
    this.next = next;
    this.arrivedAt = now;
    this.details = Optional.of(page.details());
    this.retried = Optional.empty();
    this.oldAt = now.minus(page.details().oldAge());
    page.old().forEach(what -> entries.put(what.id(), new Entry(what, true)));
    page.recent().forEach(what -> entries.put(what.id(), new Entry(what, false)));
    this.records = entries.size() + page.details().pruned().size();
    entries.keySet().removeIf(isStored);
    counts.put(State.UNCHECKED, entries.size());
    missing.addAll(page.details().pruned());
    missing.removeIf(isStored);
  }

  /** Creates a page that asks again for what an earlier one could not get. */
  ReadPage(Unserved earlier, LogPosition next, Instant now) {
    this.after = earlier.after();
    this.next = next;
    this.arrivedAt = now;
    this.details = Optional.empty();
    this.retried = Optional.of(earlier);
    this.oldAt = earlier.firstSeen();
    earlier.bodies().forEach(what -> entries.put(what.id(), new Entry(what, true)));
    this.records = entries.size();
    counts.put(State.UNCHECKED, entries.size());
  }

  Optional<Unserved> retried() {
    return retried;
  }

  long after() {
    return after;
  }

  LogPosition next() {
    return next;
  }

  /** The number of listed records. Positions do not tell it, because they can jump. */
  int records() {
    return records;
  }

  Instant arrivedAt() {
    return arrivedAt;
  }

  Optional<PageDetails> details() {
    return details;
  }

  /** The transactions to look up in the store. */
  List<TxId> unchecked() {
    return Stream.concat(entries.keySet().stream(), missing.stream()).toList();
  }

  boolean isChecked() {
    return isChecked;
  }

  /**
   * The store lacks these transactions, and has the others.
   *
   * @return those that exceed this node's limit, which are left out
   */
  List<Announcement> onChecked(List<TxId> lacking, long maxBytes) {
    isChecked = true;
    Set<TxId> ids = new LinkedHashSet<>(lacking);
    missing.retainAll(ids);
    lackedOld =
        !missing.isEmpty()
            || entries.values().stream().anyMatch(it -> it.isOld && ids.contains(it.what.id()));
    List<Announcement> tooLarge = new ArrayList<>();
    for (Entry entry : List.copyOf(entries.values())) {
      TxId id = entry.what.id();
      if (!ids.contains(id)) {
        remove(id);
      } else if (entry.what.sizeBytes() > maxBytes) {
        tooLarge.add(entry.what);
        remove(id);
      } else {
        // A broken link may have carried a part of a recent long body, and only gossip resumes it.
        boolean mayResume = !entry.isOld && isLong(entry.what);
        move(id, isServed(id) && !mayResume ? State.WANTED : State.AWAITED);
      }
    }
    hasOversized = !tooLarge.isEmpty();
    lackedSome = !lacking.isEmpty();
    return tooLarge;
  }

  /** Whether a body travels in a frame of its own, which may take minutes. */
  public static boolean isLong(Announcement what) {
    return what.sizeBytes() > Frame.MAX_PUSHED_BYTES;
  }

  /** Whether the neighbour sends a body on request, rather than in chunks. */
  boolean isServed(TxId id) {
    return listed(id).sizeBytes() <= Frame.MAX_WHOLE;
  }

  /** Whether the read has left a body to gossip, rather than found it on its way anyway. */
  boolean isFetchedByGossip(TxId id) {
    return is(id, State.AWAITED) && (!isServed(id) || isLong(listed(id)));
  }

  Announcement listed(TxId id) {
    return Objects.requireNonNull(entries.get(id)).what;
  }

  /** The transactions in a state, in the order of the log. */
  List<Announcement> in(State state) {
    return count(state) == 0
        ? List.of()
        : entries.values().stream().filter(it -> it.state == state).map(it -> it.what).toList();
  }

  /** The bytes that a transaction takes on the line and in memory. */
  public static long cost(Announcement what) {
    return Frame.Push.cost(what.sizeBytes());
  }

  int count(State state) {
    return counts.getOrDefault(state, 0);
  }

  boolean has(TxId id) {
    return entries.containsKey(id);
  }

  boolean is(TxId id, State state) {
    Entry entry = entries.get(id);
    return entry != null && entry.state == state;
  }

  /** When the newest old transaction of the page reached the neighbour. */
  Instant oldAt() {
    return oldAt;
  }

  /** When an old transaction reached the neighbour at the latest; empty for any other. */
  Optional<Instant> firstSeen(TxId id) {
    Entry entry = entries.get(id);
    return entry != null && entry.isOld ? Optional.of(oldAt) : Optional.empty();
  }

  void move(TxId id, State state) {
    Entry entry = Objects.requireNonNull(entries.get(id));
    counts.merge(entry.state, -1, Integer::sum);
    counts.merge(state, 1, Integer::sum);
    entry.state = state;
  }

  /** A transaction is stored. */
  void remove(TxId id) {
    counts.merge(Objects.requireNonNull(entries.remove(id)).state, -1, Integer::sum);
  }

  /** A transaction cannot be got from this neighbour. */
  void giveUp(TxId id) {
    unserved.add(Objects.requireNonNull(entries.get(id)));
    remove(id);
    missing.add(id);
  }

  List<Announcement> unserved() {
    return unserved.stream().map(it -> it.what).toList();
  }

  /** When the unserved transactions reached the neighbour at the latest. */
  Instant unservedFirstSeen() {
    return unserved.stream().allMatch(it -> it.isOld) ? oldAt : arrivedAt;
  }

  Set<TxId> missing() {
    return missing;
  }

  /** Whether this node lacked any transaction of the page when it arrived. */
  boolean lackedSome() {
    return lackedSome;
  }

  /** The same for the transactions that the neighbour no longer offers as recent ones. */
  boolean lackedOld() {
    return lackedOld && retried.isEmpty();
  }

  /** Whether the neighbour may lack, or has not listed, a transaction that this node lacks. */
  boolean leavesOut() {
    return !missing.isEmpty()
        || details
            .filter(it -> it.omitted().isEmpty() && it.losses().isEmpty())
            .filter(it -> it.firstContact().filter(first -> first.start() > 0).isEmpty())
            .isEmpty();
  }

  boolean hasOversized() {
    return hasOversized;
  }

  /** The number of transactions that are neither stored nor missing. */
  int pending() {
    return entries.size();
  }

  static long pendingIn(Collection<ReadPage> pages) {
    return pages.stream().mapToLong(ReadPage::pending).sum();
  }

  /** The bytes of those transactions that have yet to arrive; 0 until the page is checked. */
  long pendingBytes(ToLongFunction<Announcement> arrived) {
    return isChecked
        ? entries.values().stream()
            .mapToLong(it -> Math.max(0, it.what.sizeBytes() - arrived.applyAsLong(it.what)))
            .sum()
        : 0;
  }

  boolean isComplete() {
    return isChecked && entries.isEmpty();
  }

  void checkInvariants() {
    for (State state : State.values()) {
      Check.invariant(
          count(state) == entries.values().stream().filter(it -> it.state == state).count(),
          "a page counts its transactions by state");
    }
  }
}
