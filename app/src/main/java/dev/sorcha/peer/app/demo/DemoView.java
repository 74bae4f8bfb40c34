package dev.sorcha.peer.app.demo;

import java.util.List;

/**
 * A snapshot of a demo for people.
 *
 * @param phase of the demo, or the fault of the network, in one word
 * @param healthy number of healthy nodes among {@code living}
 * @param runningMillis since the demo's start
 * @param rate submissions in the last second
 * @param planned number of transactions; 0 if it is unknown
 * @param outage transactions that wait for unreachable nodes, and late ones
 * @param stranded transactions that only killed nodes have
 * @param latencies of the newest transactions
 * @param notificationBytes per delivery, without the body
 * @param event last fault or repair of the network; empty for none
 * @param nodes a row per node
 * @param trace lines of a trace; empty without a request
 * @param keys help in a long and a short form; empty without a keyboard
 */
record DemoView(
    String phase,
    int healthy,
    int living,
    long runningMillis,
    double rate,
    int planned,
    int sent,
    int everywhere,
    Outage outage,
    int stranded,
    Latencies latencies,
    double notificationBytes,
    String event,
    List<Row> nodes,
    List<String> trace,
    List<String> keys) {

  DemoView {
    nodes = List.copyOf(nodes);
    trace = List.copyOf(trace);
    keys = List.copyOf(keys);
  }

  /**
   * A node.
   *
   * @param peers number of known peers
   * @param paths number of connections by transport
   * @param inPerSecond transactions that it delivered in the last second
   * @param queue entries in its outbox
   * @param event last fault or repair of this node; empty for none
   */
  record Row(
      String name,
      String state,
      int peers,
      String paths,
      double inPerSecond,
      int queue,
      String event) {}

  int inFlight() {
    return Math.max(0, sent - everywhere - outage.waiting() - outage.late() - stranded);
  }

  /** The share of planned transactions that are everywhere, 0 to 1. */
  double done() {
    int total = Math.max(planned, sent) - stranded;
    return total <= 0 ? 0 : Math.min(1, everywhere / (double) total);
  }
}
