package dev.sorcha.peer.node.origins;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.network.authority.StatementStore;
import dev.sorcha.peer.node.store.engine.TransactionStore;
import dev.sorcha.peer.node.topics.order.KeyStatus;
import dev.sorcha.peer.node.topics.order.KeyValidity;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Where in its log a member of a private network learned that a key was replaced or removed.
 *
 * <p>That place was not noted for a statement that an earlier release stored, that a crash followed
 * at once, or that found the table full. The time in the statement then stands in for it.
 */
final class RetiredKeys {
  private final KeyTable table;
  private final TransactionStore log;

  RetiredKeys(KeyTable table, TransactionStore log) {
    this.table = table;
    this.log = log;
  }

  /** Notes the present retirements, and from now on each new one as it arrives. */
  void watch(StatementStore statements) {
    Roster atStart = statements.roster();
    note(atStart, key -> atStart.certainlyRetiredFrom(key).orElseThrow().toEpochMilli());
    statements.watchRemovals(roster -> note(roster, _ -> Long.MAX_VALUE));
  }

  private void note(Roster roster, ToLongFunction<PeerId> since) {
    long end = log.lastSequence();
    Stream.concat(
            roster.removals().stream().map(Removal::peer), roster.keysWithoutRemoval().stream())
        .forEach(key -> table.add(key, new KeyRecord(retirement(end, since.applyAsLong(key)))));
  }

  private static KeyValidity retirement(long afterSequence, long since) {
    return new KeyValidity(
        KeyStatus.UNKNOWN,
        List.of(new KeyValidity.Transition(afterSequence, since, KeyStatus.RETIRED)));
  }

  /** Ends the validity that a key's admission gives it, if the key was retired. */
  KeyValidity limit(KeyValidity admitted, PeerId key, Roster roster) {
    return table
        .get(key)
        .map(KeyRecord::validity)
        .or(() ->
            roster
                .certainlyRetiredFrom(key)
                .map(at -> retirement(Long.MAX_VALUE, at.toEpochMilli())))
        .map(end ->
            new KeyValidity(
                admitted.initial(),
                Stream.concat(admitted.transitions().stream(), end.transitions().stream())
                    .toList()))
        .orElse(admitted);
  }
}
