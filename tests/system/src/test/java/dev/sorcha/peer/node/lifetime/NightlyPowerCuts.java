package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the power of one site again and again, from a random stream of its own. The site starts with
 * a wrong clock, which is corrected while it runs.
 */
final class NightlyPowerCuts {
  private enum Phase {
    DAY,
    NIGHT,
    MORNING
  }

  private final World world;
  private final Faults faults;
  private final SplittableRandom random;
  private final Node site;
  private Phase phase = Phase.DAY;
  private long dueAt;

  /** The run whose clock was last corrected, and where its log ended then. */
  private @Nullable NodeRun corrected;

  private long correctedAfter;

  NightlyPowerCuts(World world, Faults faults, long seed) {
    this.world = world;
    this.faults = faults;
    this.random = new SplittableRandom(Long.reverse(seed));
    List<Node> leaves = world.nodes.stream().filter(it -> it.isLeaf).toList();
    List<Node> sites = leaves.isEmpty() || random.nextInt(3) == 0 ? world.nodes : leaves;
    this.site = sites.get(random.nextInt(sites.size()));
    begin(Phase.DAY, 2, 15);
  }

  /** This holds for two in eleven seeds, whatever else they draw. */
  static boolean areDrawnBy(long seed) {
    return Set.of(7, 8).contains(Math.floorMod(seed, 11));
  }

  /** One step of a drawn life. */
  void tick() {
    boolean isDue = world.simulation.nanos() >= dueAt;
    switch (phase) {
      case DAY -> {
        world.transcript.reachedIf(
            hasReceivedSinceCorrection(), Situation.DELIVERY_AFTER_A_NIGHT_AND_A_CORRECTED_CLOCK);
        if (isDue && site.isHealthy()) {
          cutPower();
        }
      }
      case NIGHT -> site.running().ifPresent(_ -> begin(Phase.MORNING, 1, 12));
      case MORNING -> {
        if (site.member.isPresent()) {
          // It may refuse every certificate.
          site.disturbedAt = world.simulation.nanos();
        }
        if (isDue) {
          correctClock();
        }
      }
    }
  }

  private boolean hasReceivedSinceCorrection() {
    return site.running().filter(run -> run == corrected).isPresent()
        && site.history.bySequence.tailMap(correctedAfter, false).values().stream()
            .anyMatch(it -> !site.history.givenAt.containsKey(it.tracked.id()));
  }

  private void cutPower() {
    Duration error =
        switch (random.nextInt(4)) {
          // A machine without a battery continues from the last time that it saved, or from 1970.
          case 0 -> Duration.ofSeconds(-random.nextInt(10, 120));
          case 1 -> Duration.ofHours(-random.nextInt(2, 72));
          case 2 -> Duration.between(site.running().orElseThrow().wallTime(), Instant.EPOCH);
          default -> Duration.ofDays(random.nextInt(1, 200));
        };
    faults.cutPower(site.running().orElseThrow());
    world.transcript.note("%s will boot with a clock that is wrong by %s", site, error);
    site.clock.setBootError(world.simulation.nanos(), error);
    phase = Phase.NIGHT;
  }

  /** Corrects the clock, unless it is right. */
  void correctClock() {
    if (phase != Phase.DAY) {
      world.transcript.note("the clock of %s is corrected", site);
      site.clock.setBootError(world.simulation.nanos(), Duration.ZERO);
      site.member.filter(Member::isRunning).ifPresent(it -> it.node().member.onClockStepped());
      corrected = site.run;
      correctedAfter = site.history.lastSequence();
      begin(Phase.DAY, 10, 30);
    }
  }

  private void begin(Phase next, int minSeconds, int maxSeconds) {
    phase = next;
    dueAt =
        world.simulation.nanos()
            + Duration.ofSeconds(random.nextInt(minSeconds, maxSeconds)).toNanos();
  }
}
