package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Decides when a leaf probes another hub, and whether it moves there.
 *
 * <p>Invariants: one probe runs at a time. The leaf gives a link up only for a hub that is linked
 * already and is strictly better, so a fault that all hubs share moves nobody.
 */
public final class HubChoice {

  /** Each pause is drawn between its base and half as much again, so the longest is an hour. */
  private static final Duration MIN_PAUSE = Duration.ofMinutes(1);

  private static final Duration MAX_PAUSE = Duration.ofMinutes(40);

  /** The time for a dial, the hellos and a report on a thin line. A guess. */
  private static final Duration PROBE_TIME = Duration.ofSeconds(30);

  /** What the leaf does next. */
  public sealed interface Step {}

  /** Dials a hub, without reading from it. */
  public record Probe(PeerId hub) implements Step {}

  /** Begins to read from the probed hub. */
  public record Adopt(PeerId hub) implements Step {}

  /** Closes the link to a hub. */
  public record Leave(PeerId hub) implements Step {}

  /** From best to worst. A hub that is behind is at least catching up. */
  private enum Rank {
    CURRENT,
    BEHIND,
    CUT_OFF,
    STOPPED;

    static Rank of(NodeCondition condition) {
      if (condition.cannotStore() || condition.cannotIndex()) {
        return STOPPED;
      }
      if (condition.isCutOff()) {
        return CUT_OFF;
      }
      return condition.isBehind() ? BEHIND : CURRENT;
    }
  }

  private final int maxLinks;
  private final RandomGenerator random;

  /** The hubs that the leaf reads. One that reports nothing counts as current. */
  private final Map<PeerId, NodeCondition> hubs = new LinkedHashMap<>();

  private NodeCondition worstCondition = NodeCondition.CURRENT;
  private Duration pause = MIN_PAUSE;
  private Optional<Instant> probeAt = Optional.empty();
  private Optional<PeerId> lastProbed = Optional.empty();
  private Optional<Instant> probeEndsAt = Optional.empty();

  /**
   * A hub that was running when the leaf left it, and whose messages a hub that is cut off lacks.
   */
  private Optional<PeerId> runningElsewhere = Optional.empty();

  public HubChoice(int maxLinks, RandomGenerator random) {
    this.maxLinks = maxLinks;
    this.random = random;
  }

  public boolean isProbing(PeerId hub) {
    return probeEndsAt.isPresent() && lastProbed.equals(Optional.of(hub));
  }

  /**
   * Runs once a second, or less often on an idle leaf.
   *
   * @param linked the linked hubs with their reports
   * @param spare the other hubs that can be dialled, in a stable order
   */
  public List<Step> onTick(
      Map<PeerId, Optional<NodeCondition>> linked, List<PeerId> spare, Instant now) {
    hubs.clear();
    linked.forEach((hub, report) -> hubs.put(hub, report.orElse(NodeCondition.CURRENT)));
    hubs.keySet().removeIf(this::isProbing);
    planProbe(worst().map(Map.Entry::getValue).orElse(NodeCondition.CURRENT), now);
    if (probeEndsAt.isPresent()) {
      return judge(lastProbed.orElseThrow(), linked, !now.isBefore(probeEndsAt.get()));
    }
    // A leaf that lacks a link dials anyway.
    if (probeAt.map(now::isBefore).orElse(true) || spare.isEmpty() || hubs.size() < maxLinks) {
      return List.of();
    }
    int next =
        lastProbed.map(it -> spare.indexOf(it) + 1).orElseGet(() -> random.nextInt(spare.size()));
    lastProbed = Optional.of(spare.get(next % spare.size()));
    probeEndsAt = Optional.of(now.plus(PROBE_TIME));
    pause = Times.shorter(pause.multipliedBy(2), MAX_PAUSE);
    probeAt = Optional.of(afterPause(now));
    return List.of(new Probe(lastProbed.get()));
  }

  /**
   * How often to try the hubs that had stopped answering, which may be back. Empty while no linked
   * hub lags, because the ordinary retries then suffice.
   */
  public Optional<Duration> searchInterval() {
    return Optional.of(pause).filter(_ -> worstCondition.isStale());
  }

  private Optional<Map.Entry<PeerId, NodeCondition>> worst() {
    return hubs.entrySet().stream().max(Comparator.comparing(it -> Rank.of(it.getValue())));
  }

  /** A new condition ends the back-off, because the earlier probes say nothing about it. */
  private void planProbe(NodeCondition condition, Instant now) {
    if (condition.isCurrent()) {
      probeAt = Optional.empty();
      runningElsewhere = Optional.empty();
    } else if (!condition.equals(worstCondition)) {
      pause = MIN_PAUSE;
      Instant next = afterPause(now);
      probeAt = Optional.of(Times.earlier(probeAt.orElse(next), next));
    }
    worstCondition = condition;
  }

  private Instant afterPause(Instant now) {
    return now.plus(pause).plusMillis(random.nextLong(pause.toMillis() / 2));
  }

  private List<Step> judge(
      PeerId probed, Map<PeerId, Optional<NodeCondition>> linked, boolean isOver) {
    Optional<NodeCondition> report = linked.getOrDefault(probed, Optional.empty());
    boolean hasRoom = hubs.size() < maxLinks;
    if (report.isEmpty() && !isOver && !hasRoom) {
      return List.of();
    }
    probeEndsAt = Optional.empty();
    if (!linked.containsKey(probed)) {
      runningElsewhere = runningElsewhere.filter(it -> !it.equals(probed));
      return List.of();
    }
    if (hasRoom) {
      return List.of(new Adopt(probed));
    }
    // A hub that has reported nothing may be just as cut off.
    boolean isBetter =
        report.map(Rank::of).orElse(Rank.CUT_OFF).compareTo(Rank.of(worstCondition)) < 0;
    PeerId left = isBetter ? worst().orElseThrow().getKey() : probed;
    runningElsewhere = Optional.of(left);
    return isBetter ? List.of(new Leave(left), new Adopt(probed)) : List.of(new Leave(left));
  }

  /** The leaf's hubs if it knows that none of them has everything; otherwise none. */
  public Map<PeerId, NodeCondition> staleHubs() {
    boolean isKnown =
        runningElsewhere.isPresent() || hubs.values().stream().anyMatch(NodeCondition::isStale);
    return isKnown && hubs.values().stream().noneMatch(NodeCondition::isCurrent)
        ? new LinkedHashMap<>(hubs)
        : Collections.emptyMap();
  }
}
