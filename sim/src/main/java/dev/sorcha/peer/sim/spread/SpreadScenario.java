package dev.sorcha.peer.sim.spread;

import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.Geometry;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Compares how gossip protocols spread transactions through {@link SpreadNet}.
 *
 * @param nodes 2 to 200,000
 * @param transactions to measure, half a second apart, each at a random living honest node
 * @param warmup earlier transactions, from which links learn
 * @param megabits per second of every node in each direction; 0 = unlimited
 */
public record SpreadScenario(
    Kind kind,
    Protocol protocol,
    Links links,
    int nodes,
    long seed,
    int transactions,
    int warmup,
    int sizeBytes,
    double megabits) {

  /** The fault in the network. */
  public enum Kind {
    /** No fault: every node and link works. */
    SPREAD,
    /** A fifth of the nodes dies unnoticed before the first measured transaction. */
    DEAD,
    /** Three of ten nodes announce and never serve, from the first transaction on. */
    SILENT,
    /**
     * A third of the nodes is besieged (see {@link Siege}). Only these nodes are measured, from the
     * announcement of their honest peer on.
     */
    SIEGE,
    /** Nine of ten nodes cannot be dialled. */
    NAT;

    /** As on the command line. */
    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The protocol to measure. */
  public enum Protocol {
    OURS,
    GOSSIPSUB,
    SEED,
    PUSH3;

    /** As on the command line. */
    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The choice of links. */
  public enum Links {
    /** Half of the dialled links lead to the nearest candidates. */
    NEAR,
    RANDOM
  }

  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /**
   * As in the core: links that a node dials, links that it has at most, and peers up to which all
   * are linked.
   */
  private static final int OUTBOUND = 8;

  /** If a tenth of the nodes can be dialled, they have room for this many links of each node. */
  private static final int OUTBOUND_BEHIND_NAT = 6;

  private static final int MAX_LINKS = 72;
  private static final int LINK_ALL_UP_TO = 24;

  /** Candidates whose round trip a node measures. */
  private static final int PROBED = 24;

  /** gossipsub: peers in the mesh, and all peers. */
  private static final int MESH = 8;

  private static final int PEERS = 50;

  public SpreadScenario {
    Ranges.within("nodes", nodes, kind == Kind.SIEGE ? 30 : 2, 200_000);
    Ranges.within("transactions", transactions, 1, 1_000_000);
    Ranges.within("warmup", warmup, 0, 1_000_000);
    Ranges.within("size", sizeBytes, 8, 1 << 20);
  }

  /** Runs to the end. */
  public SpreadReport run(ProgressBar progress) {
    SplittableRandom random = new SplittableRandom(Digest.mix(seed));
    Geometry geometry = new Geometry(nodes, random.split());
    SpreadNet net = new SpreadNet(nodes, geometry, megabits, random.split());
    boolean[] silent = drawn(kind == Kind.SILENT ? 0.3 : 0, random.split());
    for (int i = 0; i < nodes && kind == Kind.SIEGE; i++) {
      silent[i] = new Siege(nodes).isHostile(i);
    }
    double links = populate(net, silent, random.split());
    for (int i = 0; i < nodes; i++) {
      net.node(i).start();
    }
    net.runUntil(Duration.ofSeconds(2).toNanos());
    RandomGenerator chance = random.split();
    for (int i = 0; i < warmup; i++) {
      Transaction transaction = transaction(i, chance);
      net.submit(origin(net, silent, chance), transaction);
      net.runUntil(net.nowNanos() + PAUSE.toNanos());
      net.forget(transaction.id());
      progress.at("learning", (double) i / (warmup + transactions));
    }
    boolean[] dies = drawn(kind == Kind.DEAD ? 0.2 : 0, random.split());
    for (int i = 0; i < nodes; i++) {
      if (dies[i]) {
        net.kill(i);
      }
    }
    net.count();
    List<TxId> measured = new ArrayList<>();
    List<Long> begun = new ArrayList<>();
    for (int i = 0; i < transactions; i++) {
      Transaction transaction = transaction(warmup + i, chance);
      measured.add(transaction.id());
      begun.add(net.nowNanos());
      net.submit(origin(net, silent, chance), transaction);
      net.runUntil(net.nowNanos() + PAUSE.toNanos());
      progress.at("spreading", (double) (warmup + i) / (warmup + transactions));
    }
    net.runUntil(net.nowNanos() + TIMEOUT.toNanos());
    progress.done();
    return report(net, silent, measured, begun, links);
  }

  /**
   * Peers in a table: all up to 200, 510 of 1,000 (as {@code simulate discovery} shows), and 1,000
   * at most.
   */
  private static int known(int nodes) {
    return nodes <= 200 ? nodes - 1 : (int) Math.min(1_000, 200 + (nodes - 200) * 0.39);
  }

  private boolean[] drawn(double share, RandomGenerator random) {
    boolean[] drawn = new boolean[nodes];
    for (int left = (int) (share * nodes); left > 0; ) {
      int node = random.nextInt(nodes);
      left -= drawn[node] ? 0 : 1;
      drawn[node] = true;
    }
    return drawn;
  }

  private int origin(SpreadNet net, boolean[] silent, RandomGenerator chance) {
    int node;
    do {
      node = chance.nextInt(kind == Kind.SIEGE ? new Siege(nodes).free() : nodes);
    } while (silent[node] || net.isDead(node));
    return node;
  }

  private Transaction transaction(int number, RandomGenerator random) {
    byte[] bytes = new byte[sizeBytes];
    random.nextBytes(bytes);
    ByteBuffer.wrap(bytes).putInt(number);
    return Transaction.of(bytes);
  }

  /** Creates the nodes. Returns the mean number of links per node. */
  private double populate(SpreadNet net, boolean[] silent, SplittableRandom random) {
    return switch (protocol) {
      case OURS -> {
        int outbound = kind == Kind.NAT ? OUTBOUND_BEHIND_NAT : OUTBOUND;
        Overlay overlay = overlay(net, outbound, random.split());
        Directory directory = new Directory(seed, nodes);
        int known = known(nodes);
        for (int i = 0; i < nodes; i++) {
          int[] mine = overlay.of(i);
          GossipConfig config = GossipConfig.DEFAULT;
          net.place(
              i,
              new OursSpreader(net, i, mine, directory, known, silent[i], config, random.split()));
        }
        yield overlay.meanLinks();
      }
      case GOSSIPSUB -> {
        Overlay mesh = overlay(net, MESH / 2, random.split());
        Overlay others = Overlay.random(nodes, (PEERS - MESH) / 2, nodes, random.split());
        for (int i = 0; i < nodes; i++) {
          int[] near = mesh.of(i);
          int[] far = others.of(i);
          net.place(i, new GossipsubSpreader(net, i, near, far, silent[i], random.split()));
        }
        yield mesh.meanLinks();
      }
      case SEED -> {
        int known = known(nodes);
        int fanout = (int) Math.ceil(Math.sqrt(known));
        for (int i = 0; i < nodes; i++) {
          net.place(i, new OriginalSpreader(net, i, fanout, false, silent[i], random.split()));
        }
        yield fanout;
      }
      case PUSH3 -> {
        for (int i = 0; i < nodes; i++) {
          net.place(i, new OriginalSpreader(net, i, 3, true, silent[i], random.split()));
        }
        yield 3;
      }
    };
  }

  private Overlay overlay(SpreadNet net, int outbound, RandomGenerator random) {
    if (nodes - 1 <= LINK_ALL_UP_TO) {
      return Overlay.full(nodes);
    }
    int max = protocol == Protocol.OURS ? MAX_LINKS : MESH + MESH / 2;
    int near = links == Links.RANDOM ? 0 : outbound / 2;
    Overlay overlay =
        Overlay.nearAndRandom(
            reach(),
            near,
            outbound - near,
            near == 0 ? 0 : PROBED,
            max,
            (one, other) -> net.oneWayNanos(one, other) / 1_000,
            random);
    if (kind == Kind.SIEGE) {
      new Siege(nodes).close(overlay, random);
    }
    return overlay;
  }

  private Overlay.Reach reach() {
    return switch (kind) {
      case SPREAD, DEAD, SILENT -> Overlay.Reach.open(nodes);
      case NAT -> new Overlay.Reach(nodes, nodes, Math.max(1, nodes / 10));
      case SIEGE -> {
        Siege siege = new Siege(nodes);
        yield new Overlay.Reach(nodes, siege.dialling(), siege.free());
      }
    };
  }

  private SpreadReport report(
      SpreadNet net, boolean[] silent, List<TxId> measured, List<Long> begun, double links) {
    long[] latencies = new long[nodes * measured.size()];
    int reached = 0;
    int wanted = 0;
    for (int t = 0; t < measured.size(); t++) {
      long[] row = net.deliveries(measured.get(t));
      for (int i = 0; i < nodes; i++) {
        if (!silent[i] && !net.isDead(i) && isMeasured(i)) {
          wanted++;
          if (row[i] >= 0) {
            latencies[reached++] = row[i] - begin(net, row, i, begun.get(t));
          }
        }
      }
    }
    long[] sorted = Arrays.copyOf(latencies, reached);
    Arrays.sort(sorted);
    int living = 0;
    for (int i = 0; i < nodes; i++) {
      living += net.isDead(i) ? 0 : 1;
    }
    double pairs = (double) living * measured.size();
    return new SpreadReport(
        this,
        (double) reached / wanted,
        SpreadReport.LatencyMs.of(sorted),
        curve(sorted, wanted),
        net.bodies() / pairs,
        net.announcements() / pairs,
        net.bytes() / pairs,
        links,
        net.eventsRun(),
        net.digest());
  }

  private Picture.Curve curve(long[] sorted, int wanted) {
    List<Double> ms = new ArrayList<>();
    for (int step = 0; step <= Picture.STEPS; step++) {
      int place = Math.max(0, (int) Math.ceil((double) step / Picture.STEPS * wanted) - 1);
      if (place < sorted.length) {
        ms.add(Math.round(sorted[place] / 1e5) / 10.0);
      }
    }
    return new Picture.Curve(
        String.format(Locale.ROOT, "%s, %,d nodes, %s", protocol.word(), nodes, kind.word()), ms);
  }

  private boolean isMeasured(int node) {
    return kind != Kind.SIEGE || new Siege(nodes).isBesieged(node);
  }

  /**
   * The earliest time at which a node could have the transaction: its submission, or the
   * announcement of the only honest peer.
   */
  private long begin(SpreadNet net, long[] deliveries, int node, long submitted) {
    if (kind != Kind.SIEGE) {
      return submitted;
    }
    int peer = new Siege(nodes).honestPeerOf(node);
    return deliveries[peer] + net.oneWayNanos(peer, node);
  }

  /** The command that repeats this scenario. */
  String command() {
    String command =
        String.format(
            Locale.ROOT,
            "./sorcha-peer simulate --scenario %s --protocol %s --links %s --nodes %d --seed %d"
                + " --transactions %d --warmup %d --size %d",
            kind.word(),
            protocol.word(),
            links.name().toLowerCase(Locale.ROOT),
            nodes,
            seed,
            transactions,
            warmup,
            sizeBytes);
    return megabits == 0
        ? command
        : command + String.format(Locale.ROOT, " --bandwidth %s", megabits);
  }
}
