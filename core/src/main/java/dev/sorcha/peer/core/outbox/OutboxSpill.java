package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.OutboxUsage;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState.OutboxRow;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The entries of the outbox that are only on disk. The store keeps them; this class has their sums,
 * and the requests that the store has not answered.
 *
 * <p>Invariant: every accepted transaction without custody is in exactly one place. That is {@link
 * Entries}, an unanswered {@link Change.Defer}, or a group of the store's last response. An entry
 * that the store has handed back counts as part of its group until that response arrives.
 */
final class OutboxSpill {

  /** Continues a query after the store's response. */
  interface Callback {
    void onAnswered(List<OutboxRow> rows, Instant now, Effects out);
  }

  private record Request(Change.OfSpill change, Callback callback) {}

  private static final Callback NOTHING = (_, _, _) -> {};

  /** At most one for each waiting query and one for a page, and a few that defer entries. */
  private final LinkedHashMap<Long, Request> requests = new LinkedHashMap<>();

  private long lastNumber = Input.SpillAnswered.UNASKED;
  private List<SpillGroup> groups = List.of();
  private boolean isTakingPage;

  // The sums of the groups and of the entries that are on their way to them.
  private final Map<OutboxAccount, OutboxUsage> usage = new LinkedHashMap<>();
  private int size;
  private int copied;
  private long bytes;
  private long firstUnsent = Long.MAX_VALUE;

  void onStarted(List<SpillGroup> stored) {
    groups = stored;
    recount();
  }

  /** Hands over entries that have just been removed from memory. */
  void defer(List<OutboxRow> rows, Effects out) {
    send(new Change.Defer(++lastNumber, rows), NOTHING, out);
    recount();
  }

  /** Asks for the oldest entries of a group. */
  void takePage(SpillGroup group, int max, Effects out) {
    isTakingPage = true;
    send(new Change.TakeOldest(++lastNumber, group.holders(), max), NOTHING, out);
  }

  /** Asks for one entry. If it exists, it is in memory when the callback runs. */
  void takeOne(TxId id, Callback callback, Effects out) {
    send(new Change.TakeOne(++lastNumber, id), callback, out);
  }

  /** Passes on the first {@code max} entries after a sequence, and perhaps more, in any order. */
  void list(long after, int max, Callback callback, Effects out) {
    send(
        new Change.ListSpill(++lastNumber, after, max),
        (listed, now, next) -> {
          List<OutboxRow> rows = new ArrayList<>(listed);
          deferring().stream().filter(row -> row.sequence() > after).forEach(rows::add);
          callback.onAnswered(rows, now, next);
        },
        out);
  }

  private void send(Change.OfSpill change, Callback callback, Effects out) {
    requests.put(change.number(), new Request(change, callback));
    out.save(change);
  }

  interface Restorer {

    /**
     * Returns entries to memory after a response.
     *
     * @param isRefused whether the store could not keep them in the spill
     */
    void restore(List<OutboxRow> rows, boolean isRefused);
  }

  void onAnswered(Input.SpillAnswered response, Restorer restorer, Instant now, Effects out) {
    Request request =
        response.number() == Input.SpillAnswered.UNASKED
            ? null
            : Objects.requireNonNull(requests.remove(response.number()));
    Change.OfSpill change = request == null ? null : request.change();
    groups = response.spill().orElse(groups);
    isTakingPage &= !(change instanceof Change.TakeOldest);
    recount();
    if (!(change instanceof Change.ListSpill)) {
      restorer.restore(response.rows(), change instanceof Change.Defer);
    }
    if (request != null) {
      request.callback().onAnswered(response.rows(), now, out);
    }
  }

  private void recount() {
    size = 0;
    copied = 0;
    bytes = 0;
    firstUnsent = Long.MAX_VALUE;
    groups.forEach(it -> count(it.holders().isEmpty(), it.count(), it.bytes(), it.firstSequence()));
    usage.clear();
    groups.forEach(it -> it.usage().forEach((account, used) -> used.addTo(usage, account)));
    for (OutboxRow row : deferring()) {
      count(row.holders().isEmpty(), 1, row.sizeBytes(), row.sequence());
      OutboxUsage.ofEntry(row.sizeBytes()).addTo(usage, row.account());
    }
  }

  private void count(boolean isUnsent, int entries, long sizeBytes, long firstSequence) {
    size += entries;
    bytes += sizeBytes;
    if (isUnsent) {
      firstUnsent = Math.min(firstUnsent, firstSequence);
    } else {
      copied += entries;
    }
  }

  private List<OutboxRow> deferring() {
    List<OutboxRow> rows = new ArrayList<>();
    for (Request request : requests.values()) {
      if (request.change() instanceof Change.Defer defer) {
        rows.addAll(defer.rows());
      }
    }
    return rows;
  }

  /** Passes on the transactions that a query waits for. They must not be deferred meanwhile. */
  void forEachRequested(Consumer<TxId> action) {
    for (Request request : requests.values()) {
      if (request.change() instanceof Change.TakeOne take) {
        action.accept(take.id());
      }
    }
  }

  /** The groups of the store's last response, oldest first. */
  List<SpillGroup> groups() {
    return groups;
  }

  Map<OutboxAccount, OutboxUsage> usage() {
    return usage;
  }

  boolean isTakingPage() {
    return isTakingPage;
  }

  boolean isEmpty() {
    return size == 0;
  }

  int size() {
    return size;
  }

  /** The number of entries that a peer has stored. */
  int copied() {
    return copied;
  }

  long bytes() {
    return bytes;
  }

  /** The lowest sequence that no peer has stored, or {@link Long#MAX_VALUE}. */
  long firstUnsent() {
    return firstUnsent;
  }

  void checkInvariants(Entries entries) {
    for (OutboxRow row : deferring()) {
      Check.invariant(entries.get(row.id()) == null, "a deferred entry has left the memory");
    }
    Check.invariant(
        groups.stream().allMatch(group -> group.count() > 0), "no group of the spill is empty");
    long pages =
        requests.values().stream().filter(it -> it.change() instanceof Change.TakeOldest).count();
    Check.invariant(pages == (isTakingPage ? 1 : 0), "at most one page is being read");
  }
}
