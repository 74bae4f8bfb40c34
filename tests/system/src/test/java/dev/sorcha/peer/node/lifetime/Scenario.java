package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.TrustedPeerLimits;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.store.RepairConfig;
import dev.sorcha.peer.store.StoreConfig;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The network, limits and faults that a seed draws. The limits keep the proportions of the real
 * ones where that matters: a million IDs become hundreds, 64 MiB a few kilobytes, days minutes.
 *
 * @param nodes nodes at the beginning; the first {@code archives} of them are archive nodes
 * @param isPrivate whether the nodes are members of a private network, and differ in retention
 * @param hubs the first nodes, which alone can be dialled; 0 if all can be
 * @param ids takes the place of the million in all limits on numbers of transactions
 * @param meshLimit takes the place of the 60 peers in {@link Mode#ABOVE_MESH_LIMIT}
 */
record Scenario(
    int nodes,
    int archives,
    boolean isPrivate,
    int hubs,
    int ids,
    int segmentBytes,
    Duration cacheTtl,
    Duration ownAge,
    long maxBytes,
    int meshLimit,
    Set<Mode> modes,
    Set<Fault> faults) {

  private static final int REAL_IDS = 1_000_000;

  /** With this memory, the twelve pages of a request have 1,000 records each. */
  private static final int IDS_FOR_FULL_PAGES = 120_000;

  /** A life has fewer transactions than this many times {@code ids}. */
  private static final int LONG_MEMORY_FACTOR = 20;

  private static final Duration WEEK = Duration.ofDays(7);
  private static final long BYTES_WITH_LARGE_BODIES = 16 << 20;

  static final int MAX_NODES = 5;
  static final int MAX_BODY_BYTES = 200;

  /** How long readers wait for a repair. */
  static final Duration READER_WAIT = Duration.ofSeconds(10);

  /** Draws a scenario; {@code chosen} replaces the kinds of faults, and makes the life harsh. */
  static Scenario draw(RandomGenerator random, long seed, Optional<Set<Fault>> chosen) {
    boolean hasLeaves = seed % 3 == 0;
    boolean isMild = isMild(seed) && chosen.isEmpty();
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    for (Fault fault : Fault.values()) {
      if (isMild ? fault.isMild() && random.nextInt(4) > 0 : random.nextBoolean()) {
        faults.add(fault);
      }
    }
    int ids = random.nextInt(160, 320);
    boolean isPrivate = hasLeaves || random.nextBoolean();
    int hubs = isPrivate ? random.nextInt(3) : 0;
    Set<Mode> modes = EnumSet.noneOf(Mode.class);
    for (Mode mode : Mode.values()) {
      boolean isOn =
          switch (mode) {
            case ABOVE_MESH_LIMIT, ENCODED_FRAMES -> random.nextBoolean();
            case METERED_LINE, THIN_LINE -> random.nextInt(3) == 0;
            case LARGE_BODIES ->
                random.nextInt(faults.contains(Fault.LARGE_FILE_DAMAGED) ? 2 : 6) == 0;
            case MEMBERSHIP_CHANGES -> isPrivate && random.nextBoolean();
            case FULL_PAGES -> random.nextInt(6) == 0;
            case DEFAULT_AGES -> !modes.contains(Mode.FULL_PAGES) && random.nextInt(3) == 0;
            case LEAVES -> hasLeaves;
            case SOLE_HUB -> hasLeaves && random.nextBoolean();
            case MILD -> isMild;
            case VALIDATORS -> hasValidators(seed);
            case LONG_MEMORY ->
                isMild && (modes.contains(Mode.FULL_PAGES) || random.nextInt(3) > 0);
          };
      if (isOn) {
        modes.add(mode);
      }
    }
    if (modes.contains(Mode.SOLE_HUB)) {
      // Only a real member list tells a hub that it is the only one.
      modes.add(Mode.MEMBERSHIP_CHANGES);
    }
    if (isMild && !modes.contains(Mode.LONG_MEMORY)) {
      faults.remove(Fault.OVERRUN);
    }
    Duration cacheTtl = Duration.ofSeconds(random.nextInt(60, 120));
    Duration ownAge = cacheTtl.multipliedBy(random.nextInt(2, 6));
    if (modes.contains(Mode.DEFAULT_AGES)) {
      cacheTtl = isPrivate ? WEEK : StoreConfig.DEFAULT.peers().age();
      ownAge = WEEK;
    }
    boolean mayBeAPair = hubs == 0 && !hasLeaves && !modes.contains(Mode.METERED_LINE);
    return new Scenario(
        random.nextInt(mayBeAPair ? 2 : 3, MAX_NODES),
        random.nextInt(3),
        isPrivate,
        hubs,
        ids,
        random.nextInt(2_000, 16_000),
        cacheTtl,
        ownAge,
        modes.contains(Mode.LARGE_BODIES) || modes.contains(Mode.FULL_PAGES)
            ? BYTES_WITH_LARGE_BODIES
            : (long) ids * random.nextInt(MAX_BODY_BYTES / 2, 2 * MAX_BODY_BYTES),
        random.nextInt(3),
        modes,
        chosen.orElse(faults));
  }

  static boolean isMild(long seed) {
    return seed % 2 != 0;
  }

  static boolean hasValidators(long seed) {
    return Math.floorMod(seed, 7) < 3;
  }

  /** A network without random faults, in which nodes remember 240 IDs and keep 120 bodies. */
  static Scenario small(boolean isPrivate, int hubs) {
    return small(isPrivate, hubs, 240);
  }

  static Scenario small(boolean isPrivate, int hubs, int ids) {
    return new Scenario(
        0,
        0,
        isPrivate,
        hubs,
        ids,
        8_000,
        Duration.ofMinutes(10),
        Duration.ofMinutes(10),
        1 << 20,
        0,
        Set.of(),
        Set.of());
  }

  /** A private network with one hub, in which no limit is scaled down. */
  static Scenario withDefaultSettings() {
    return new Scenario(0, 0, true, 1, REAL_IDS, 0, WEEK, WEEK, 1L << 30, 0, Set.of(), Set.of());
  }

  /** The same scenario with one more mode. */
  Scenario with(Mode mode) {
    Set<Mode> more = EnumSet.of(mode);
    more.addAll(modes);
    long bytes = mode == Mode.LARGE_BODIES ? Math.max(maxBytes, BYTES_WITH_LARGE_BODIES) : maxBytes;
    return new Scenario(
        nodes,
        archives,
        isPrivate,
        hubs,
        ids,
        segmentBytes,
        cacheTtl,
        ownAge,
        bytes,
        meshLimit,
        more,
        faults);
  }

  /** The same scenario with another age limit for all transactions. */
  Scenario withAges(Duration age) {
    return new Scenario(
        nodes,
        archives,
        isPrivate,
        hubs,
        ids,
        segmentBytes,
        age,
        age,
        maxBytes,
        meshLimit,
        modes,
        faults);
  }

  boolean has(Mode mode) {
    return modes.contains(mode);
  }

  /** Whether the workload waits before any node lags by a tenth of its memory. */
  boolean isPaced() {
    return has(Mode.MILD) && !has(Mode.LONG_MEMORY);
  }

  boolean validates(Node node) {
    return has(Mode.VALIDATORS) && !node.isLeaf && node.index != 1 && node.index != 3;
  }

  boolean isMetered(Node node) {
    return has(Mode.METERED_LINE) && node.index == 2;
  }

  boolean hasThinLine(Node node) {
    return has(Mode.THIN_LINE) && node.index == (nodes == 2 ? 1 : 2);
  }

  /** Whether two healthy nodes must have a link to each other, given a route. */
  boolean mustLink(Node one, Node other) {
    return (one.isDialable || other.isDialable)
        && !has(Mode.ABOVE_MESH_LIMIT)
        && !isMetered(one)
        && !isMetered(other)
        && !one.isLeaf
        && !other.isLeaf;
  }

  /** The settings of a node, as far as an operator could give them. */
  NodeSettings settings(Node node, List<BootstrapNode> bootstrap) {
    NodeSettings defaults =
        NodeSettings.defaults(node.name, node.disk.folder)
            .with(it -> {
              it.externalHost = node.address.host();
              it.port = node.address.port();
              it.localListeners = false;
              it.bootstrap = bootstrap;
              it.gossip = it.gossip.withValidates(validates(node));
              it.membership = it.membership.withMetered(isMetered(node)).withIsLeaf(node.isLeaf);
              if (has(Mode.ABOVE_MESH_LIMIT)) {
                it.link =
                    it.link
                        .withLinkAllUpTo(meshLimit)
                        .withLinkAllAtRestUpTo(meshLimit)
                        .withOutbound(2 - ids % 2);
              }
            });
    return ids == REAL_IDS ? TrustedPeerLimits.apply(defaults, isPrivate) : scale(defaults, node);
  }

  private NodeSettings scale(NodeSettings defaults, Node node) {
    return defaults.with(it -> {
      it.cacheTtl = cacheTtl.multipliedBy(node.retentionFactor);
      it.retention =
          it.retention
              .withArchive(node.isArchive)
              .withHistory(node.wantsHistory)
              .withOwnAge(ownAge.multipliedBy(node.retentionFactor))
              .withOwnCount(bodiesOf(node))
              .withOthersCount(bodiesOf(node));
      it.gossip =
          it.gossip
              .withSeenCapacity(idsInMemory())
              .withRecentOnLinkUp(ids / 40)
              .withPoolBytes(2_000);
      it.outbox =
          it.outbox
              .withMaxEntries(ids / 4)
              .withMaxInFlight(maxInFlight())
              .withReceipts(ids / 10)
              .withAttemptTime(Duration.ofSeconds(6))
              .withNudges(List.of(Duration.ofSeconds(1), Duration.ofSeconds(3)))
              .withPauses(List.of(Duration.ofSeconds(1), Duration.ofSeconds(5)))
              .withEchoPatience(Duration.ofSeconds(10));
      it.reconcile =
          it.reconcile
              .withWindow(ids / 8)
              .withInterval(Duration.ofSeconds(2))
              .withQuietInterval(Duration.ofSeconds(6));
      it.membership =
          it.membership
              .withBackoffMax(Duration.ofSeconds(4))
              .withBootstrapRetryMax(Duration.ofSeconds(4))
              .withTurnedAwayPause(Duration.ofSeconds(4));
      it.link =
          it.link.withLadder(
              it.link
                  .ladder()
                  .withBreakerReset(Duration.ofSeconds(4))
                  .withClimbInterval(Duration.ofSeconds(8)));
    });
  }

  /** The number of IDs that a node remembers. */
  int idsOf(Node node) {
    return rememberedIds() * node.retentionFactor;
  }

  /** The number of bodies of each kind that it keeps. */
  private int bodiesOf(Node node) {
    return (has(Mode.FULL_PAGES) ? IDS_FOR_FULL_PAGES : ids) * node.retentionFactor / 2;
  }

  private int rememberedIds() {
    if (has(Mode.FULL_PAGES)) {
      return IDS_FOR_FULL_PAGES;
    }
    return has(Mode.LONG_MEMORY) ? ids * LONG_MEMORY_FACTOR : ids;
  }

  /**
   * The pages of a request share a tenth of a node's memory. With one to three of them, each still
   * lists 5 to 33 records.
   */
  private int pagesPerRequest() {
    return has(Mode.FULL_PAGES) ? LogQuery.MAX_PAGES : 1 + (ids + 1) % 3;
  }

  /**
   * A check of the invariants visits every outbox entry in memory, of which there may be 20,000.
   */
  int stepsPerCheck() {
    return ids == REAL_IDS ? 10_000 : 1;
  }

  long maxBytesOf(Node node) {
    return maxBytes * node.retentionFactor;
  }

  /** In half of the runs, most of a full outbox is outside the window in memory. */
  int maxInFlight() {
    return ids % 2 == 0 ? 4 + ids % 7 : ids;
  }

  private int idsInMemory() {
    return (int) ((long) rememberedIds() * GossipConfig.DEFAULT.seenCapacity() / REAL_IDS);
  }

  /** Scales down the limits of the core that have no setting. */
  NodeConfig scale(NodeConfig config) {
    if (ids == REAL_IDS) {
      return config;
    }
    // A transfer must get several attempts before the reader of a log gives its body up.
    return config
        .withTransfer(config.transfer().withRest(Duration.ofSeconds(2)))
        .withHistory(
            config
                .history()
                .withMaxPages(pagesPerRequest())
                .withSilence(Duration.ofSeconds(5))
                .withStallTimeout(Duration.ofSeconds(10))
                .withRetryDelay(Duration.ofSeconds(2))
                .withCursorExchangeInterval(Duration.ofSeconds(10)));
  }

  /** Scales down the limits of the store. */
  StoreConfig scale(StoreConfig config, Node node) {
    if (ids == REAL_IDS) {
      return config;
    }
    StoreConfig scaled =
        config
            .withHeldIds(idsInMemory())
            .withPagesPerRequest(pagesPerRequest())
            .withMaxSegmentBytes(segmentBytes)
            .withRecentBytes(500)
            .withRepair(new RepairConfig(100_000, Duration.ofSeconds(25), READER_WAIT));
    return node.isArchive ? scaled : scaled.withMaxRows(idsOf(node)).withMaxBytes(maxBytesOf(node));
  }
}
