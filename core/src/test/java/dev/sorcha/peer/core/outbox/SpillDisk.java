package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState.OutboxRow;
import dev.sorcha.peer.core.model.PeerId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The store's side of the spill, with faults that a test can turn on. */
final class SpillDisk {

  final TreeMap<Long, OutboxRow> rows = new TreeMap<>();
  final ArrayDeque<Change.OfSpill> requests = new ArrayDeque<>();

  /** Requests wait while the disk is stalled, and fail while it is broken. */
  boolean isStalled;

  boolean isBroken;
  Predicate<OutboxRow> refuses = _ -> false;
  int answered;

  Input.SpillAnswered answer(Change.OfSpill request) {
    answered++;
    if (isBroken) {
      return Input.SpillAnswered.failed(request);
    }
    List<OutboxRow> found =
        switch (request) {
          case Change.Defer(_, var deferred) -> {
            deferred.stream().filter(refuses.negate()).forEach(it -> rows.put(it.sequence(), it));
            yield deferred.stream().filter(refuses).toList();
          }
          case Change.TakeOldest(_, var holders, var max) ->
              take(row -> peersOf(row.holders()).equals(peersOf(holders)), max);
          case Change.TakeOne(_, var id) -> take(row -> row.id().equals(id), 1);
          case Change.ListSpill(_, var after, var max) ->
              rows.tailMap(after, false).values().stream().limit(max).toList();
        };
    return new Input.SpillAnswered(request.number(), found, Optional.of(groups()));
  }

  private List<OutboxRow> take(Predicate<OutboxRow> which, int max) {
    List<OutboxRow> taken = rows.values().stream().filter(which).limit(max).toList();
    taken.forEach(row -> rows.remove(row.sequence()));
    return taken;
  }

  List<SpillGroup> groups() {
    Map<Set<PeerId>, SpillGroup> groups = new LinkedHashMap<>();
    for (OutboxRow row : rows.values()) {
      groups.merge(peersOf(row.holders()), SpillGroup.of(row), SpillGroup::plus);
    }
    return List.copyOf(groups.values());
  }

  private static Set<PeerId> peersOf(List<Holder> holders) {
    return holders.stream().map(Holder::peer).collect(Collectors.toSet());
  }
}
