package dev.sorcha.peer.app.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** The complete route of a transaction through a demo, as a tree. */
final class DemoTrace {

  private final DemoLedger.Route route;
  private final IntFunction<String> name;
  private final List<String> lines = new ArrayList<>();

  private DemoTrace(DemoLedger.Route route, IntFunction<String> name) {
    this.route = route;
    this.name = name;
  }

  /**
   * @param name maps a node's number to its name
   */
  static List<String> lines(DemoLedger.Route route, IntFunction<String> name) {
    DemoTrace trace = new DemoTrace(route, name);
    trace.lines.add(
        "trace " + route.id().shortHex() + "  accepted by " + name.apply(route.origin()));
    long accepted =
        route.hops().stream()
            .filter(hop -> hop.node() == route.origin())
            .findFirst()
            .map(DemoLedger.Hop::nanos)
            .orElse(route.hops().isEmpty() ? 0 : route.hops().getFirst().nanos());
    trace.below(route.origin(), accepted, 1);
    if (!route.missing().isEmpty()) {
      trace.lines.add(
          "  not yet on "
              + route.missing().stream().map(name::apply).collect(Collectors.joining(", ")));
    }
    return trace.lines;
  }

  /**
   * Each node receives a transaction from one other node, so the depth is limited by the number of
   * nodes.
   */
  private void below(int node, long accepted, int depth) {
    for (DemoLedger.Hop hop : route.hops()) {
      if (hop.from() == node && hop.node() != route.origin()) {
        lines.add(
            String.format(
                Locale.ROOT,
                "%s%-12s +%.1f ms",
                "  ".repeat(depth),
                name.apply(hop.node()),
                (hop.nanos() - accepted) / 1e6));
        below(hop.node(), accepted, depth + 1);
      }
    }
  }
}
