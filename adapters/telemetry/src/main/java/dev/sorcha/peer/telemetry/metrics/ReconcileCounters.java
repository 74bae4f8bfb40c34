package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.boundary.Frame.Recon;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Symbol;
import io.micrometer.core.instrument.Counter;
import java.util.Map;

/** Metrics of the cost and the results of reconciliation. */
final class ReconcileCounters {

  /** Estimated size of one entry, with its digest and size. */
  private static final int ENTRY_BYTES = 34;

  /** Estimated size of a frame without its lists. */
  private static final int FRAME_BYTES = 30;

  private final Map<NodeEvent.RoundResult, Counter> rounds;
  private final Counter symbols;
  private final Counter lacking;
  private final Counter told;
  private final Counter orders;
  private final Counter sent;

  ReconcileCounters(Meters meters) {
    this.rounds =
        meters.counters(
            NodeEvent.RoundResult.class,
            "reconcile.rounds",
            "result",
            "Reconciliation rounds of this node");
    this.symbols = meters.counter("reconcile.symbols", "Coded symbols received in these rounds");
    this.lacking =
        meters.counter(
            "reconcile.lacking", "Transactions that this node lacked, found by reconciliation");
    this.told =
        meters.counter("reconcile.told", "Transactions that peers lacked, found by reconciliation");
    this.orders = meters.counter("reconcile.orders", "Delivery logs read, since too much differed");
    this.sent = meters.counter("reconcile.sent.bytes", "Estimated bytes sent for reconciliation");
  }

  void round(NodeEvent.Reconciled round) {
    Meters.count(rounds, round.result());
    symbols.increment(round.symbols());
    lacking.increment(round.lacking());
    told.increment(round.told());
  }

  void orderRead(NodeEvent.OrderRead order) {
    orders.increment();
    lacking.increment(order.lacking());
  }

  void sent(Recon frame) {
    int content =
        switch (frame) {
          case Recon.Symbols sending -> sending.symbols().size() * Symbol.BYTES;
          case Recon.Found found ->
              found.entries().size() * ENTRY_BYTES + found.wanted().size() * Long.BYTES;
          case Recon.Open open -> Symbol.BYTES;
          case Recon.Memory memory -> memory.samples().size() * ENTRY_BYTES;
          case Recon.More _, Recon.Settled _, Recon.Agree _, Recon.Refused _ -> 0;
        };
    sent.increment(FRAME_BYTES + content);
  }
}
