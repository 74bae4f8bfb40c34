package dev.sorcha.peer.app.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats a view as the lines of a screen with a given size. */
final class DemoFrame {

  private static final int BAR = 20;

  /** Success criterion SC-004. */
  private static final double LATENCY_TARGET_MILLIS = 500;

  /** Success criterion SC-005. */
  private static final double NOTIFICATION_TARGET_BYTES = 10_000;

  private DemoFrame() {}

  /**
   * Formats a view. Lines stay one column shorter than the terminal, so that none wraps. If rows
   * are short, the table loses nodes first.
   */
  static List<String> lines(DemoView view, int columns, int rows) {
    List<String> head = head(view);
    List<String> foot = foot(view, columns);
    int room = Math.max(2, rows - head.size() - foot.size() - 1);
    List<String> lines = new ArrayList<>(head);
    lines.addAll(table(view.nodes(), room));
    lines.addAll(foot);
    return lines.stream()
        .limit(Math.max(1, rows - 1))
        .map(String::stripTrailing)
        .map(line -> line.substring(0, Math.min(line.length(), Math.max(1, columns - 1))))
        .toList();
  }

  private static List<String> head(DemoView view) {
    int filled = (int) Math.floor(BAR * view.done());
    double p95 = view.latencies().percentile(0.95);
    return List.of(
        String.format(
            Locale.ROOT,
            " network  %-12s %d of %d healthy      running %02d:%02d   %.0f tx/s",
            view.phase(),
            view.healthy(),
            view.living(),
            view.runningMillis() / 60_000,
            view.runningMillis() / 1_000 % 60,
            view.rate()),
        String.format(
            Locale.ROOT,
            " [%s%s] %3.0f %%   sent %d   everywhere %d   in flight %d%s%s%s",
            "#".repeat(filled),
            ".".repeat(BAR - filled),
            Math.floor(100 * view.done()),
            view.sent(),
            view.everywhere(),
            view.inFlight(),
            view.outage().late() == 0 ? "" : "   late " + view.outage().late(),
            view.stranded() == 0 ? "" : "   on killed nodes " + view.stranded(),
            view.outage().waiting() == 0
                ? ""
                : "   waiting " + view.outage().waiting() + " (" + view.outage().cause() + ")"),
        String.format(
            Locale.ROOT,
            " latency  p50 %.0f ms   p95 %.0f ms   max %.0f ms%s",
            view.latencies().percentile(0.5),
            p95,
            view.latencies().percentile(1),
            view.latencies().count() == 0
                ? ""
                : target("p95 < 500 ms", p95 < LATENCY_TARGET_MILLIS)),
        String.format(
            Locale.ROOT,
            " traffic  %,.0f bytes of notifications for a delivery%s",
            view.notificationBytes(),
            view.latencies().count() == 0
                ? ""
                : target("< 10 KB", view.notificationBytes() < NOTIFICATION_TARGET_BYTES)));
  }

  private static String target(String text, boolean reached) {
    return "   target " + text + "  " + (reached ? "OK" : "MISSED");
  }

  private static List<String> table(List<DemoView.Row> nodes, int room) {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            " %-11s %-9s %5s  %-22s %5s %6s  %s",
            "NODE",
            "STATE",
            "PEERS",
            "TRANSPORTS",
            "IN/S",
            "OUTBOX",
            "LAST EVENT"));
    int shown = nodes.size() < room ? nodes.size() : Math.max(0, room - 2);
    for (DemoView.Row row : nodes.subList(0, shown)) {
      lines.add(
          String.format(
              Locale.ROOT,
              " %-11s %-9s %5d  %-22s %5.0f %6d  %s",
              row.name(),
              row.state(),
              row.peers(),
              row.paths(),
              row.inPerSecond(),
              row.queue(),
              row.event()));
    }
    if (shown < nodes.size()) {
      lines.add(" and " + (nodes.size() - shown) + " more");
    }
    return lines;
  }

  private static List<String> foot(DemoView view, int columns) {
    List<String> lines = new ArrayList<>();
    view.trace().stream().map(line -> " " + line).forEach(lines::add);
    if (!view.event().isEmpty()) {
      lines.add(" last: " + view.event());
    }
    view.keys().stream()
        .filter(words -> words.length() + 1 < columns)
        .findFirst()
        .or(() -> view.keys().stream().reduce((_, shortest) -> shortest))
        .ifPresent(words -> lines.add(" " + words));
    return lines;
  }
}
