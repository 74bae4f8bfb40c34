package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;

/**
 * Submitted, accepted and delivered transactions, with nodes and times. A transaction is delivered
 * when it is durable in the node's store, so that an application finds it after a power cut.
 */
public final class Ledger {

  private final Trace trace;
  private final Agenda agenda;
  private final boolean[] honest;
  private final LinkedHashMap<TxId, Row> rows = new LinkedHashMap<>();
  private int accepted;
  private long honestDeliveries;
  private long outboxRows;

  private static final class Row {
    OptionalLong acceptedNanos = OptionalLong.empty();

    /** Times by node; 0 means not delivered, because no transaction is submitted at time 0. */
    final long[] deliveredNanos;

    Row(int nodes) {
      deliveredNanos = new long[nodes];
    }
  }

  /**
   * @param honest whether each node counts
   */
  Ledger(Trace trace, Agenda agenda, boolean[] honest) {
    this.trace = trace;
    this.agenda = agenda;
    this.honest = honest.clone();
  }

  /** A transaction is about to be submitted, or submitted again. */
  public void onSubmitted(Transaction transaction) {
    rows.putIfAbsent(transaction.id(), new Row(honest.length));
  }

  /** A node accepted the transaction. */
  public void onAccepted(TxId id) {
    Row row = row(id);
    if (row.acceptedNanos.isEmpty()) {
      row.acceptedNanos = OptionalLong.of(agenda.nowNanos());
      accepted++;
    }
  }

  /** The store of a node made the transaction durable for the first time. */
  void onDelivered(SimNode node, TxId id, byte[] bytes) {
    if (!TxId.hash(bytes).equals(id)) {
      throw trace.failure("node " + node.index() + " delivers bytes whose hash is not " + id);
    }
    long[] delivered = row(id).deliveredNanos;
    if (delivered[node.index()] != 0) {
      throw trace.failure("node " + node.index() + " delivers twice: " + id);
    }
    delivered[node.index()] = agenda.nowNanos();
    honestDeliveries += honest[node.index()] ? 1 : 0;
  }

  /** The number of entries in all outboxes changed. */
  void onOutboxChanged(int by) {
    outboxRows += by;
  }

  private Row row(TxId id) {
    Row row = rows.get(id);
    if (row == null) {
      throw trace.failure("a node has what nobody submitted: " + id);
    }
    return row;
  }

  public int accepted() {
    return accepted;
  }

  public long outboxRows() {
    return outboxRows;
  }

  /** Whether this many transactions were accepted, and each is on every honest node. */
  public boolean isComplete(int transactions) {
    return accepted == transactions && honestDeliveries == (long) transactions * honestNodes();
  }

  /** The share of (honest node, accepted transaction) pairs that were delivered, 0 to 1. */
  public double coverage() {
    long delivered = 0;
    for (Row row : rows.values()) {
      for (int i = 0; i < honest.length && row.acceptedNanos.isPresent(); i++) {
        delivered += honest[i] && row.deliveredNanos[i] != 0 ? 1 : 0;
      }
    }
    long pairs = (long) accepted * honestNodes();
    return pairs == 0 ? 0 : (double) delivered / pairs;
  }

  /** Missing deliveries in words, at most this many. */
  public String missing(int max) {
    StringBuilder missing = new StringBuilder();
    int found = 0;
    for (var row : rows.entrySet()) {
      for (int i = 0; i < honest.length && row.getValue().acceptedNanos.isPresent(); i++) {
        if (honest[i] && row.getValue().deliveredNanos[i] == 0 && found++ < max) {
          missing.append("\n  ").append(row.getKey().shortHex()).append(" at node ").append(i);
        }
      }
    }
    return found + " deliveries are missing" + missing + (found > max ? "\n  ..." : "");
  }

  /** Times from acceptance to each delivery on an honest node, in ascending order. */
  public long[] latenciesNanos() {
    long[] latencies = new long[accepted * honestNodes()];
    int count = 0;
    for (Row row : rows.values()) {
      for (int i = 0; i < honest.length && row.acceptedNanos.isPresent(); i++) {
        if (honest[i] && row.deliveredNanos[i] != 0) {
          // A node may have spread a transaction before a crash, and accepted it only afterwards.
          long since = row.deliveredNanos[i] - row.acceptedNanos.getAsLong();
          latencies[count++] = Math.max(0, since);
        }
      }
    }
    long[] sorted = Arrays.copyOf(latencies, count);
    Arrays.sort(sorted);
    return sorted;
  }

  /**
   * Times from acceptance to each delivery on these nodes, in ascending order. Only transactions
   * accepted between the two moments count.
   */
  public long[] latenciesNanos(List<SimNode> nodes, long fromNanos, long untilNanos) {
    return rows.values().stream()
        .filter(row -> row.acceptedNanos.orElse(-1) >= fromNanos)
        .filter(row -> row.acceptedNanos.orElse(untilNanos) < untilNanos)
        .flatMapToLong(row ->
            nodes.stream()
                .mapToLong(node -> row.deliveredNanos[node.index()])
                .filter(delivered -> delivered != 0)
                .map(delivered -> Math.max(0, delivered - row.acceptedNanos.orElse(0))))
        .sorted()
        .toArray();
  }

  private int honestNodes() {
    int count = 0;
    for (boolean is : honest) {
      count += is ? 1 : 0;
    }
    return count;
  }
}
