package dev.sorcha.peer.node.origins;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Where in its log a member of a private network learned that a key was replaced or removed.
 *
 * <p>That place was not noted for a statement that was migrated, that a crash followed at once, or
 * that found the table full. The time in the statement then stands in for it.
 *
 * <p>A new, restored or returning node learns of a retirement before it gets the key's genuine
 * messages. So a grace period lasts from there until the node has caught up. The authority grants
 * none for what it retires itself, because it is the first to know.
 */
final class RetiredKeys {
  private final KeyTable table;
  private final KeyTable graces;
  private final TransactionStore log;
  private final PeerId ownKey;

  /**
   * @param graces has a key with a grace period as {@code FORMER}, and as {@code RETIRED} after it
   */
  RetiredKeys(KeyTable table, KeyTable graces, TransactionStore log, PeerId ownKey) {
    this.table = table;
    this.graces = graces;
    this.log = log;
    this.ownKey = ownKey;
  }

  /** Notes the present retirements, and from now on each new one as it arrives. */
  void watch(StatementStore statements, Instant startedAt) {
    Roster atStart = statements.roster();
    note(atStart, key -> retiredFrom(atStart, key), Long.MIN_VALUE);
    statements.watchRemovals(roster -> note(roster, _ -> Long.MAX_VALUE, startedAt.toEpochMilli()));
  }

  /**
   * @param ownFrom if this node is the authority, it has signed the retirements from this time on.
   *     A restore made it forget the earlier ones that are news to it
   */
  private void note(Roster roster, ToLongFunction<PeerId> since, long ownFrom) {
    long end = log.lastSequence();
    boolean isAuthority = isAuthority(roster);
    Stream.concat(
            roster.removals().stream().map(Removal::peer), roster.keysWithoutRemoval().stream())
        .filter(key -> table.get(key).isEmpty())
        .forEach(key -> {
          if (!isAuthority || retiredFrom(roster, key) <= ownFrom) {
            graces.add(key, new KeyRecord(new KeyValidity(KeyStatus.FORMER, List.of())));
          }
          table.add(key, new KeyRecord(retirement(end, since.applyAsLong(key))));
        });
  }

  private boolean isAuthority(Roster roster) {
    Optional<PeerId> self = roster.member(ownKey).map(Roster.Member::id);
    return self.isPresent() && roster.authority().map(Claim.Authority::member).equals(self);
  }

  private static long retiredFrom(Roster roster, PeerId key) {
    return roster.certainlyRetiredFrom(key).orElseThrow().toEpochMilli();
  }

  /** Ends the grace periods that are open if the node has caught up since they began. */
  void endGraceIf(BooleanSupplier hasCaughtUp) {
    List<PeerId> open =
        graces.all().entrySet().stream()
            .filter(it -> it.getValue().validity().current() == KeyStatus.FORMER)
            .map(Map.Entry::getKey)
            .toList();
    if (!open.isEmpty() && hasCaughtUp.getAsBoolean()) {
      long end = log.lastSequence();
      open.forEach(
          key -> graces.update(key, it -> it.with(it.validity().then(end, KeyStatus.RETIRED))));
    }
  }

  private Optional<KeyValidity.Grace> graceOf(PeerId key, Roster roster) {
    return graces
        .get(key)
        .map(it -> it.validity().transitions())
        .map(ends -> ends.isEmpty() ? Long.MAX_VALUE : ends.getFirst().afterSequence())
        .flatMap(through ->
            roster
                .certainlyRetiredFrom(key)
                .map(at -> new KeyValidity.Grace(at.toEpochMilli(), through)));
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
                Stream.concat(admitted.transitions().stream(), end.transitions().stream()).toList(),
                graceOf(key, roster)))
        .orElse(admitted);
  }
}
