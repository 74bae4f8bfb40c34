package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A device between one site and all other nodes. It rejects HTTP/2 for the whole life, or resets
 * the site's links every few seconds of a storm, or does both.
 *
 * <p>The random source is separate, so that the seed draws the same scenario with and without it.
 */
final class Middlebox {
  private static final int SEED_MODULUS = 13;
  private static final Set<Integer> REJECTING = Set.of(5, 7, 12);
  private static final Set<Integer> CUTTING = Set.of(8, 10, 12);

  private final World world;
  private final SplittableRandom random;
  private final boolean rejectsHttp2;
  private final boolean cutsLinks;

  /** The site is the second or third node, and so a leaf in half of the lives that have leaves. */
  private final int siteIndex;

  private long cutDueAt;

  Middlebox(World world, long seed) {
    this.world = world;
    this.random = new SplittableRandom(Long.rotateLeft(seed, Integer.SIZE));
    this.rejectsHttp2 = REJECTING.contains(Math.floorMod(seed, SEED_MODULUS));
    this.cutsLinks = CUTTING.contains(Math.floorMod(seed, SEED_MODULUS));
    this.siteIndex = world.scenario.nodes() > 2 ? 1 + random.nextInt(2) : 1;
    if (rejectsHttp2) {
      world.transcript.note("HTTP/2 is rejected in front of node number %d", siteIndex);
    }
  }

  /** For a scripted life, in which the site is the second node. */
  static Middlebox rejectingHttp2(World world) {
    return new Middlebox(world, Collections.min(REJECTING));
  }

  boolean rejectsHttp2(Node one, Node other) {
    return rejectsHttp2 && (one.index == siteIndex || other.index == siteIndex);
  }

  void tick() {
    if (!cutsLinks || world.simulation.nanos() < cutDueAt) {
      return;
    }
    cutDueAt = world.simulation.nanos() + Duration.ofMillis(random.nextInt(3_000, 8_000)).toNanos();
    for (Node site : world.nodes) {
      if (site.index == siteIndex) {
        world.transcript.note("the links of %s are reset", site);
        site.disturbedAt = world.simulation.nanos();
        world.network.cutLinksOf(site, random::nextBoolean);
      }
    }
  }
}
