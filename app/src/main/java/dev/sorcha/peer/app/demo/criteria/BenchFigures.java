package dev.sorcha.peer.app.demo.criteria;

import dev.sorcha.peer.app.demo.Latencies;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The measured figures. A figure is infinite if the event did not happen in time.
 *
 * @param bootstrapMillis per newcomer, from its start to the answer of the bootstrap node
 * @param peersMillis per newcomer, from its start until it knew all peers
 * @param reachMillis from acceptance until 90 % of the other nodes had the transaction on disk, for
 *     transactions that got so far
 * @param bytesPerNotification sent by all nodes per delivery, without the body
 * @param memory of a process with one node
 */
record BenchFigures(
    List<Double> bootstrapMillis,
    List<Double> peersMillis,
    Latencies reachMillis,
    double bytesPerNotification,
    Memory memory) {

  /** The size of the network in the specification's target for discovery. */
  private static final int DISCOVERY_PEERS = 100;

  /**
   * Memory of a process with one node.
   *
   * @param megabytes in millions of bytes; infinite if the table was not filled
   * @param peers in its table
   * @param what kind of memory
   */
  record Memory(double megabytes, int peers, String what) {}

  /** Returns SC-001 to SC-006, and the target for discovery if the network has its size. */
  List<Criterion> criteria(BenchSettings settings) {
    List<Criterion> all = new ArrayList<>(successCriteria(settings));
    if (settings.nodes() == DISCOVERY_PEERS) {
      all.add(
          new Criterion(
              "DISCOV",
              "100 peers known within 30 s",
              30_000,
              worst(peersMillis),
              "ms",
              "the same measurement as SC-002"));
    }
    return all;
  }

  private List<Criterion> successCriteria(BenchSettings settings) {
    return List.of(
        new Criterion(
            "SC-001",
            "bootstrap node connected within 10 s",
            10_000,
            worst(bootstrapMillis),
            "ms",
            "slowest of " + settings.newcomers() + " newcomers, from its start to the answer"),
        new Criterion(
            "SC-002",
            "50 peers known within 2 min",
            120_000,
            worst(peersMillis),
            "ms",
            "slowest of the same, from its start until it knew " + settings.nodes() + " peers"),
        new Criterion(
            "SC-003",
            "on 90 % of the network within 1 min",
            60_000,
            ofAll(settings, 1),
            "ms",
            "slowest of all transactions, from accepted to the disks of 90 % of the other nodes"),
        new Criterion(
            "SC-004",
            "distribution latency under 500 ms (P95)",
            500,
            ofAll(settings, 0.95),
            "ms",
            "the same, 95 of 100"
                + (Double.isInfinite(ofAll(settings, 0.5))
                    ? ""
                    : String.format(Locale.ROOT, " (median %.0f ms)", ofAll(settings, 0.5)))),
        new Criterion(
            "SC-005",
            "under 10 KB for a notification",
            10_000,
            bytesPerNotification,
            "bytes",
            "all bytes sent per delivery, without the body"),
        new Criterion(
            "SC-006",
            "memory under 500 MB for 1,000 peers",
            500,
            memory.megabytes(),
            "MB",
            String.format(
                Locale.ROOT,
                "%s of a process with one node that knows %,d peers",
                memory.what(),
                memory.peers())));
  }

  private static double worst(List<Double> millis) {
    return millis.stream().mapToDouble(Double::doubleValue).max().orElse(Double.POSITIVE_INFINITY);
  }

  /** A percentile over all transactions. Incomplete ones count as the slowest. */
  private double ofAll(BenchSettings settings, double share) {
    double rank = Math.ceil(share * settings.transactions());
    return rank > reachMillis.count()
        ? Double.POSITIVE_INFINITY
        : reachMillis.percentile(rank / reachMillis.count());
  }
}
