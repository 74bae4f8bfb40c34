package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.losses.Shortfall;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides which {@link Shortfall shortfalls} are losses. It waits until the logs of all other
 * neighbours were read, and for neighbours that have yet to link. Then it looks the missing
 * transactions up once more, for one source at a time.
 */
final class LossDetector {

  /** The wait if every known neighbour is linked. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(2);

  private final HistoryConfig config;
  private final HistoryState state;
  private final Map<PeerId, LogSource> sources;
  private final RandomGenerator random;

  /** The newest shortfall for which the other logs were planned to be read. */
  private OptionalInstant plannedFor = OptionalInstant.NONE;

  private OptionalInstant waitingSince = OptionalInstant.NONE;
  private Optional<LogSource> lookingUp = Optional.empty();

  /** The number of IDs in that look-up. */
  private int lookedUp;

  LossDetector(
      HistoryConfig config,
      HistoryState state,
      Map<PeerId, LogSource> sources,
      RandomGenerator random) {
    this.config = config;
    this.state = state;
    this.sources = sources;
    this.random = random;
  }

  /** The time in which this node could read no log does not count as waiting for one. */
  void restartWait(Instant now) {
    waitingSince = OptionalInstant.of(now);
  }

  /** Begins to judge the oldest shortfall, if nothing more can be expected for it. */
  void onTick(Instant now, Effects out) {
    Optional<LogSource> oldest =
        sources.values().stream()
            .filter(LogSource::hasShortfall)
            .min(
                Comparator.comparing(source -> source.account().shortfall().orElseThrow().since()));
    if (oldest.isEmpty() || lookingUp.isPresent()) {
      return;
    }
    Shortfall shortfall = oldest.get().account().shortfall().orElseThrow();
    List<LogSource> others =
        sources.values().stream().filter(it -> it != oldest.get() && it.isLinked()).toList();
    if (plannedFor.isBefore(shortfall.since())) {
      plannedFor = OptionalInstant.of(shortfall.since());
      others.forEach(source -> source.planWithCursors(now));
    }
    // A hub is behind until it has read a new one, so a leaf's first read there refutes no doubt.
    List<LogSource> olderHubs =
        others.stream()
            .filter(it -> state.hubs().mayYetRefute(it.peer(), oldest.get().peer()))
            .toList();
    olderHubs.stream()
        .filter(it -> it.read().isEmpty() && state.hubs().isUpToDate(it.peer()))
        .forEach(it -> it.plan(now, 0));
    boolean areAllLinked =
        state.cursors().neighbours().map(sources::get).allMatch(it -> it != null && it.isLinked());
    boolean areAllRead =
        oldest.get().read().isEmpty()
            && others.stream().allMatch(it -> it.isReadSince(shortfall.since()));
    Duration waitAfterReads = areAllLinked && olderHubs.isEmpty() ? SHORT_WAIT : config.silence();
    Duration wait = areAllRead ? waitAfterReads : config.stallTimeout();
    if (!waitingSince.atLeast(shortfall.since()).plus(wait).isAfter(now)) {
      lookingUp = oldest;
      lookedUp = shortfall.ids().size();
      out.history(
          new Effect.FindMissing(oldest.get().peer(), new LookupFor.Shortfall(), shortfall.ids()));
    }
  }

  boolean isJudging(LogSource source) {
    return lookingUp.equals(Optional.of(source));
  }

  /**
   * The store still lacks these transactions of the shortfall.
   *
   * @return whether a loss was recorded
   */
  boolean onChecked(List<TxId> lacking, Instant now, Effects out) {
    LogSource source = lookingUp.orElseThrow();
    lookingUp = Optional.empty();
    Shortfall shortfall = source.account().shortfall().orElseThrow();
    // A read that is still in progress may have added some.
    List<TxId> stillLacking =
        Stream.concat(lacking.stream(), shortfall.ids().stream().skip(lookedUp)).toList();
    boolean isReported = source.isMember() && state.cursors().isSearchedFor(shortfall.range());
    List<Shortfall.Lost> losses =
        shortfall.judge(
            isReported ? List.of() : stillLacking,
            loss -> state.cursors().covers(loss, shortfall.since()),
            source.account()::settle,
            state.times().completeUntil(),
            random);
    for (Shortfall.Lost lost : losses) {
      Loss loss = lost.loss();
      state.losses().record(loss, now, false);
      state.losses().awaitRepair(loss, lost.ids());
      state.searches().onLost(loss, shortfall.since());
      state.onLossReported();
      out.publish(
          new NodeEvent.TransactionsLost(
              loss.source(), loss.count(), !loss.source().equals(source.peer())));
    }
    source.account().onJudged();
    return !losses.isEmpty();
  }
}
