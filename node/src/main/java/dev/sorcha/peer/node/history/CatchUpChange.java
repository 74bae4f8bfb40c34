package dev.sorcha.peer.node.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.HubReading;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Map;
import java.util.function.BiFunction;

/** What a crash would take from the state of catching up, with the least harmful first. */
enum CatchUpChange {
  NONE,

  /** Only time has passed. Earlier times excuse less, so they never hide a loss. */
  TIMES,

  /** A leaf has read on. Its hubs would list those messages again, and its log has them. */
  PROGRESS,

  /** Anything else, such as a hold, a loss, or a cursor that has gone back. */
  FACTS;

  CatchUpChange or(CatchUpChange other) {
    return compareTo(other) < 0 ? other : this;
  }

  static CatchUpChange between(CatchUpState written, CatchUpState next) {
    if (!factsOf(written).equals(factsOf(next))) {
      return FACTS;
    }
    return between(written.completeUntil(), next.completeUntil())
        .or(between(written.cursors(), next.cursors(), CatchUpChange::between))
        .or(between(written.vouched(), next.vouched(), CatchUpChange::between))
        .or(between(written.hubs(), next.hubs(), CatchUpChange::between))
        .on(next);
  }

  static CatchUpChange between(OptionalInstant written, OptionalInstant next) {
    boolean isFirst = !written.isPresent() && next.isPresent();
    return isFirst || written.isAfter(next) ? FACTS : TIMES;
  }

  private static <T> CatchUpChange between(
      Map<PeerId, T> written, Map<PeerId, T> next, BiFunction<T, T, CatchUpChange> compare) {
    CatchUpChange change = written.size() == next.size() ? NONE : FACTS;
    for (Map.Entry<PeerId, T> row : next.entrySet()) {
      T before = written.get(row.getKey());
      change = change.or(before == null ? FACTS : compare.apply(before, row.getValue()));
    }
    return change;
  }

  private static CatchUpChange between(Cursor written, Cursor next) {
    var movedBack =
        new Cursor(
            next.position().at(written.position().position()),
            next.joinPosition(),
            next.passedOver(),
            written.ownPosition(),
            written.asOf(),
            next.isDirect());
    if (!movedBack.equals(written)
        || next.position().position() < written.position().position()
        || next.ownPosition() < written.ownPosition()) {
      return FACTS;
    }
    return between(written.asOf(), next.asOf())
        .or(next.position().equals(written.position()) ? NONE : PROGRESS);
  }

  private static CatchUpChange between(HubReading written, HubReading next) {
    var movedBack =
        new HubReading(next.patterns(), written.completeAt(), next.earlier(), next.isRewound());
    return movedBack.equals(written) ? between(written.completeAt(), next.completeAt()) : FACTS;
  }

  /** Other nodes adopt the cursors of a full member, and prune by them. */
  private CatchUpChange on(CatchUpState state) {
    return this == PROGRESS && state.hubs().isEmpty() ? FACTS : this;
  }

  private static CatchUpState factsOf(CatchUpState state) {
    return new CatchUpState(
        Map.of(),
        Map.of(),
        state.copiedThrough(),
        state.readers(),
        state.leaves(),
        state.losses(),
        state.firstStartTime(),
        state.completeSince(),
        OptionalInstant.NONE,
        state.untrackedUntil(),
        state.rolledBackAt(),
        state.hasCaughtUp(),
        state.idHolds(),
        state.unserved(),
        Map.of(),
        state.historyRead());
  }
}
