package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.net.faults.FaultInjector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Transactions that are not everywhere, with the reasons.
 *
 * @param waiting transactions that wait for unreachable nodes
 * @param late transactions that no fault of the network explains
 * @param cause of the waiting ones, such as {@code cedar is offline}; empty if none wait
 * @param remedy for the waiting ones, such as {@code cedar fetches them when it is back}; empty if
 *     none wait
 */
record Outage(int waiting, int late, String cause, String remedy) {

  private static final int MAX_NAMES = 3;

  /** The present state. After a repair, all transactions get the time of a new one. */
  static Outage of(DemoLedger ledger, FaultInjector faults, DemoEvents events) {
    boolean healing = System.nanoTime() - events.lastNanos() < DemoRun.TO_ARRIVE.toNanos();
    Duration age = healing ? Duration.ofDays(1) : DemoRun.TO_ARRIVE;
    DemoLedger.Open open = ledger.open(age, faults::side);
    if (open.waiting() == 0) {
      return new Outage(0, open.late(), "", "");
    }
    List<String> offline =
        open.lacking().stream().filter(faults::isOffline).map(DemoNetwork::nameOf).toList();
    // The offline node may also be the one that has the missing transactions.
    if (faults.isPartitioned()) {
      return new Outage(
          open.waiting(),
          open.late(),
          "the network is cut in two",
          "they spread when it is healed");
    }
    if (offline.isEmpty()) {
      return new Outage(
          open.waiting(),
          open.late(),
          "the node that has them is offline",
          "it sends them when it is back");
    }
    return new Outage(
        open.waiting(),
        open.late(),
        names(offline) + (offline.size() == 1 ? " is offline" : " are offline"),
        names(offline)
            + (offline.size() == 1
                ? " fetches them when it is back"
                : " fetch them when they are back"));
  }

  private static String names(Collection<String> all) {
    return all.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
        + (all.size() > MAX_NAMES ? " and " + (all.size() - MAX_NAMES) + " more" : "");
  }
}
