package dev.sorcha.peer.node;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.engine.Storage;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Assembles nodes with one component of their {@link Environment} replaced. */
final class Assemblies {

  private static final Environment REAL = Environment.ofProcess(Wire.PLAIN);

  private Assemblies() {}

  static Assembly withStore(NodeSettings settings, StartupLog log, Storage.Factory stores) {
    return new Assembly(
        settings, log, new Environment(stores, REAL.wire(), REAL.telemetry(), REAL.inputFilter()));
  }

  static Assembly withTelemetry(NodeSettings settings, Map<String, String> telemetry) {
    return new Assembly(
        settings,
        StartupLog.SILENT,
        new Environment(REAL.stores(), REAL.wire(), telemetry, REAL.inputFilter()));
  }

  static Assembly withInputFilter(NodeSettings settings, UnaryOperator<CoreInbox> filter) {
    return new Assembly(
        settings,
        StartupLog.SILENT,
        new Environment(REAL.stores(), REAL.wire(), REAL.telemetry(), filter));
  }
}
