package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Deliveries of a demo: the node, the time and the sender of each. The store threads of all nodes
 * write here. A transaction takes 10 bytes per possible node.
 *
 * <p>Only living nodes count. A killed node need not deliver anything. A joined node must also
 * deliver earlier transactions.
 */
public final class DemoLedger {

  /** Stands for the sender of a node's own transactions. */
  static final int NOBODY = -1;

  private final int capacity;
  private final BitSet living = new BitSet();
  private final Map<TxId, Row> rows = new HashMap<>();
  private final int[] deliveredOn;
  private @Nullable TxId last;
  private int submitted;
  private int everywhere;
  private int duplicates;
  private int deliveries;
  private long relayedBytes;
  private boolean anyKilled;
  private double[] millis = new double[256];
  private int measured;

  private static final class Row {
    /** Commit times by node; 0 for none. */
    private final long[] deliveredNanos;

    private final short[] from;

    /** Number of living nodes that have the transaction. */
    private int delivered;

    /** The node that accepted it; {@link #NOBODY} until that is known. */
    private int origin = NOBODY;

    private long acceptedNanos;
    private boolean measured;

    Row(int capacity) {
      deliveredNanos = new long[capacity];
      from = new short[capacity];
    }
  }

  /**
   * The route of a transaction.
   *
   * @param missing living nodes that do not have it
   */
  record Route(TxId id, int origin, List<Hop> hops, List<Integer> missing) {
    Route {
      hops = List.copyOf(hops);
      missing = List.copyOf(missing);
    }
  }

  /**
   * A delivery to a node.
   *
   * @param from the sender, or {@link #NOBODY}
   */
  record Hop(int node, int from, long nanos) {}

  /**
   * @param nodes at the start of the demo
   * @param joining limit of nodes that may join
   */
  DemoLedger(int nodes, int joining) {
    this.capacity = nodes + joining;
    this.deliveredOn = new int[capacity];
    living.set(0, nodes);
  }

  public DemoLedger(int nodes) {
    this(nodes, 0);
  }

  /** A node accepted a submission. If the same bytes are submitted again, the first time counts. */
  synchronized void accepted(TxId id, int origin, long nanos) {
    Row row = row(id);
    if (row.origin == NOBODY) {
      row.origin = origin;
      row.acceptedNanos = nanos;
      submitted++;
      last = id;
      if (isEverywhere(row)) {
        everywhere++;
      }
      measure(row);
    }
  }

  /**
   * A node committed a transaction.
   *
   * @param from number of the sender, or {@link #NOBODY}
   */
  synchronized void delivered(TxId id, int sizeBytes, int node, int from, long nanos) {
    if (!living.get(node)) {
      return;
    }
    Row row = row(id);
    if (row.deliveredNanos[node] != 0) {
      duplicates++;
      return;
    }
    row.deliveredNanos[node] = nanos;
    row.from[node] = (short) from;
    row.delivered++;
    deliveries++;
    deliveredOn[node]++;
    if (from != NOBODY) {
      relayedBytes += sizeBytes;
    }
    if (isEverywhere(row)) {
      everywhere++;
    }
    measure(row);
  }

  /** What the user publishes at a node is no part of the demo's load, so it does not count. */
  private boolean isEverywhere(Row row) {
    return row.origin != NOBODY && row.delivered == living.cardinality();
  }

  private Row row(TxId id) {
    return rows.computeIfAbsent(id, _ -> new Row(capacity));
  }

  /** Removes a killed node, with the transactions that only it had. */
  synchronized void killed(int node) {
    living.clear(node);
    anyKilled = true;
    recount();
  }

  /** Adds a node, whose number is above all others. */
  synchronized void joined(int node) {
    living.set(node);
    recount();
  }

  private void recount() {
    everywhere = 0;
    for (Row row : rows.values()) {
      row.delivered = (int) living.stream().filter(node -> row.deliveredNanos[node] != 0).count();
      if (isEverywhere(row)) {
        everywhere++;
      }
      measure(row);
    }
  }

  /** Measures once how long 90 % of the living nodes took, without the node of the submission. */
  private void measure(Row row) {
    boolean byLiving = row.origin != NOBODY && living.get(row.origin);
    int others = living.cardinality() - (byLiving ? 1 : 0);
    int wanted = (int) Math.ceil(0.9 * others);
    if (row.measured || row.origin == NOBODY || wanted == 0 || row.delivered < wanted) {
      return;
    }
    long[] times =
        living.stream()
            .filter(node -> node != row.origin && row.deliveredNanos[node] != 0)
            .mapToLong(node -> row.deliveredNanos[node])
            .sorted()
            .toArray();
    if (times.length < wanted) {
      return;
    }
    row.measured = true;
    if (measured == millis.length) {
      millis = Arrays.copyOf(millis, measured * 2);
    }
    // A delivery may be recorded before the answer to the submission, so the difference may be
    // negative.
    millis[measured++] = Math.max(0, times[wanted - 1] - row.acceptedNanos) / 1e6;
  }

  synchronized int submitted() {
    return submitted;
  }

  /** Transactions that every living node delivered. */
  public synchronized int everywhere() {
    return everywhere;
  }

  /** Transactions that wait on the disks of killed nodes, and are on no other. */
  synchronized int stranded() {
    return anyKilled ? (int) rows.values().stream().filter(this::isStranded).count() : 0;
  }

  /**
   * Transactions that some living nodes have and others lack.
   *
   * @param waiting transactions that cannot reach the nodes that lack them
   * @param late reachable transactions that took longer than allowed
   * @param lacking nodes that lack a waiting transaction
   */
  record Open(int waiting, int late, Set<Integer> lacking) {
    static final Open NOTHING = new Open(0, 0, Set.of());
  }

  /**
   * The open transactions.
   *
   * @param age from which a transaction is late
   * @param side of a node: nodes of the same side reach each other, and side 0 is unreachable
   */
  synchronized Open open(Duration age, IntUnaryOperator side) {
    if (everywhere >= submitted) {
      return Open.NOTHING;
    }
    long before = System.nanoTime() - age.toNanos();
    int waiting = 0;
    int late = 0;
    Set<Integer> lacking = new TreeSet<>();
    for (Row row : rows.values()) {
      if (row.origin == NOBODY || row.delivered >= living.cardinality() || isStranded(row)) {
        continue;
      }
      List<Integer> without =
          living.stream().filter(node -> row.deliveredNanos[node] == 0).boxed().toList();
      int sides =
          living.stream()
              .filter(node -> row.deliveredNanos[node] != 0)
              .map(side)
              .reduce(0, (one, other) -> one | other);
      if (without.stream().allMatch(node -> (side.applyAsInt(node) & sides) == 0)) {
        waiting++;
        lacking.addAll(without);
      } else if (row.acceptedNanos - before < 0) {
        late++;
      }
    }
    return new Open(waiting, late, lacking);
  }

  private boolean isStranded(Row row) {
    return row.origin != NOBODY && row.delivered == 0 && !living.get(row.origin);
  }

  synchronized int duplicates() {
    return duplicates;
  }

  /** Deliveries on nodes other than the one that accepted the transaction. */
  public synchronized int remoteDeliveries() {
    return Math.max(0, deliveries - submitted);
  }

  /** Bytes of bodies that came from other nodes. */
  synchronized long relayedBytes() {
    return relayedBytes;
  }

  /** Number of transactions that this node delivered. */
  synchronized int deliveredOn(int node) {
    return deliveredOn[node];
  }

  synchronized int living() {
    return living.cardinality();
  }

  /**
   * Milliseconds from acceptance until 90 % of the other nodes delivered, for transactions that got
   * so far.
   */
  public synchronized Latencies latencies() {
    return recentLatencies(Integer.MAX_VALUE);
  }

  /** The same times for the newest transactions. */
  synchronized Latencies recentLatencies(int max) {
    double[] some = Arrays.copyOfRange(millis, Math.max(0, measured - max), measured);
    Arrays.sort(some);
    return new Latencies(some);
  }

  /** The route of the last submitted transaction. */
  synchronized Optional<Route> last() {
    if (last == null) {
      return Optional.empty();
    }
    Row row = row(last);
    return Optional.of(
        new Route(
            last,
            row.origin,
            IntStream.range(0, capacity)
                .filter(node -> row.deliveredNanos[node] != 0)
                .mapToObj(node -> new Hop(node, row.from[node], row.deliveredNanos[node]))
                .sorted(Comparator.comparingLong(Hop::nanos))
                .toList(),
            living.stream().filter(node -> row.deliveredNanos[node] == 0).boxed().toList()));
  }

  /** Incomplete transactions: short ID, and number of nodes that have it. */
  synchronized Map<String, Integer> missing(int max) {
    Map<String, Integer> missing = new LinkedHashMap<>();
    rows.forEach((id, row) -> {
      if (row.origin != NOBODY && row.delivered < living.cardinality() && missing.size() < max) {
        missing.put(id.shortHex(), row.delivered);
      }
    });
    return missing;
  }
}
