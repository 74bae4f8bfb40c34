package dev.sorcha.peer.app.demo;

import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/** Shows a running demo: as a table that is redrawn in place, or as a line of JSON per snapshot. */
final class DemoScreen {

  /** Default size of a terminal that does not report its size. */
  private static final int COLUMNS = 80;

  private static final int ROWS = 24;

  /** The form of the output. */
  enum Form {
    /** Plain lines, without cursor movements. */
    LINES,
    /** One object per line. */
    JSON,
    /** A table that is redrawn in place. */
    LIVE
  }

  private final PrintStream out;
  private final Form form;
  private final IntSupplier columns;
  private final IntSupplier rows;
  private int drawnLines;

  /**
   * @param columns of the terminal; 0 if unknown
   * @param rows of the terminal; 0 if unknown
   */
  DemoScreen(PrintStream out, Form form, IntSupplier columns, IntSupplier rows) {
    this.out = out;
    this.form = form;
    this.columns = columns;
    this.rows = rows;
  }

  DemoScreen(PrintStream out, Form form) {
    this(out, form, () -> 0, () -> 0);
  }

  void say(String line) {
    if (form != Form.JSON) {
      out.println(line);
    }
  }

  /** Prints how far a slow start has got, apart from the lines that programs read. */
  void starting(String progress) {
    complain("  " + progress);
  }

  /** Prints a problem to standard error, separate from data and log. */
  void complain(String line) {
    (form == Form.LIVE ? out : System.err).println(line);
  }

  /** Whether the screen shows snapshots. */
  boolean isLive() {
    return form == Form.LIVE;
  }

  /** Prints a line of JSON. */
  void progress(DemoLedger ledger, DemoEvents events, String phase, long elapsedMillis) {
    if (form != Form.JSON) {
      return;
    }
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("schema", "demo-progress/v1");
    line.put("phase", phase);
    line.put("submitted", ledger.submitted());
    line.put("deliveredEverywhere", ledger.everywhere());
    line.put("elapsedMs", elapsedMillis);
    List<Map<String, Object>> happened = events.takeUnsaid();
    if (!happened.isEmpty()) {
      line.put("events", happened);
    }
    out.println(JsonMapper.shared().writeValueAsString(line));
  }

  /** Draws a snapshot over the previous one. */
  void draw(DemoView view) {
    List<String> lines =
        DemoFrame.lines(view, known(columns.getAsInt(), COLUMNS), known(rows.getAsInt(), ROWS));
    StringBuilder text = new StringBuilder();
    if (drawnLines > 0) {
      text.append("\u001b[").append(drawnLines).append("A\r\u001b[J");
    }
    lines.forEach(line -> text.append(line).append(System.lineSeparator()));
    out.print(text);
    out.flush();
    drawnLines = lines.size();
  }

  private static int known(int size, int otherwise) {
    return size > 0 ? size : otherwise;
  }

  void verdict(DemoVerdict verdict, DemoLedger ledger) {
    if (form == Form.JSON) {
      out.println(JsonMapper.shared().writeValueAsString(verdict.toJson()));
      return;
    }
    boolean stopped = verdict.word().equals("STOPPED");
    if (stopped) {
      out.println("STOPPED  " + verdict.open());
    } else {
      out.printf(
          Locale.ROOT,
          "%-4s  %d of %d transactions reached all %d nodes, %d lost, %d delivered twice%n",
          verdict.word(),
          verdict.everywhere(),
          verdict.submitted(),
          verdict.nodes(),
          verdict.lost(),
          verdict.duplicates());
    }
    verdict.remarks().forEach(remark -> out.println("      " + remark));
    out.printf(
        Locale.ROOT,
        "      to 90 %% of the other nodes: p50 %.1f ms, p95 %.1f ms, p99 %.1f ms, max %.1f ms%n",
        verdict.percentile(0.50),
        verdict.percentile(0.95),
        verdict.percentile(0.99),
        verdict.percentile(1));
    out.printf(
        Locale.ROOT,
        "      %.0f bytes of messages per delivery, %.1f s in total%n",
        verdict.wireBytesPerDelivery(),
        verdict.elapsedMillis() / 1e3);
    out.println("      connections: " + words(verdict.transports()));
    if (!stopped) {
      ledger
          .missing(10)
          .forEach((id, on) -> out.println("      " + id + " is on " + on + " nodes only"));
    }
  }

  private static String words(Map<String, Integer> transports) {
    return transports.entrySet().stream()
        .map(each -> each.getValue() + " " + each.getKey())
        .collect(Collectors.joining(", "));
  }
}
