package dev.sorcha.peer.node;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.engine.Storage;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.telemetry.otlp.OtlpSettings;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * What a node takes from outside its settings. Tests replace single components.
 *
 * @param wire the network layer below the node's dials
 * @param telemetry OpenTelemetry's settings under the names of its Java properties
 * @param inputFilter stands between the peer port and the core; the control of a defence removes a
 *     check with it
 */
record Environment(
    Storage.Factory stores,
    Wire wire,
    Map<String, String> telemetry,
    UnaryOperator<CoreInbox> inputFilter,
    NodeClock clock) {

  /** An environment with the clock of this process. */
  Environment(
      Storage.Factory stores,
      Wire wire,
      Map<String, String> telemetry,
      UnaryOperator<CoreInbox> inputFilter) {
    this(stores, wire, telemetry, inputFilter, NodeClock.PROCESS);
  }

  /** Returns the real store, the telemetry settings of this process, and no filter. */
  static Environment ofProcess(Wire wire) {
    return new Environment(
        TransactionStore::open, wire, OtlpSettings.ofProcess(), UnaryOperator.identity());
  }
}
