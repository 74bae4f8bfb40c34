package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState.OutboxRow;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The entries of a simulated outbox that the core has left to the store. */
final class SimSpill {

  /** The other entries, which the core has in memory. */
  private final Map<TxId, OutboxRow> outbox;

  private final Map<TxId, Long> sequences;
  private final TreeMap<Long, OutboxRow> rows = new TreeMap<>();

  SimSpill(Map<TxId, OutboxRow> outbox, Map<TxId, Long> sequences) {
    this.outbox = outbox;
    this.sequences = sequences;
  }

  boolean has(TxId id) {
    return rows.containsKey(sequences.getOrDefault(id, 0L));
  }

  Input handle(Change.OfSpill request) {
    List<OutboxRow> found =
        switch (request) {
          case Change.Defer(_, var deferred) -> {
            for (OutboxRow row : deferred) {
              outbox.remove(row.id());
              rows.put(row.sequence(), row);
            }
            yield List.of();
          }
          case Change.TakeOldest(_, var holders, var max) ->
              take(
                  rows.values().stream()
                      .filter(row -> peersOf(row.holders()).equals(peersOf(holders)))
                      .limit(max)
                      .toList());
          case Change.TakeOne(_, var id) ->
              take(Optional.ofNullable(rows.get(sequences.getOrDefault(id, 0L))).stream().toList());
          case Change.ListSpill(_, var after, var max) ->
              rows.tailMap(after, false).values().stream().limit(max).toList();
        };
    return new Input.SpillAnswered(request.number(), found, Optional.of(groups()));
  }

  private List<OutboxRow> take(List<OutboxRow> taken) {
    for (OutboxRow row : taken) {
      rows.remove(row.sequence());
      outbox.put(row.id(), row);
    }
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
