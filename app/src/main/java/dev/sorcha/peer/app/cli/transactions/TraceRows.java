package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.HopsJson;
import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.api.model.WhereJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats one node's record of a transaction. */
final class TraceRows {

  private TraceRows() {}

  /** Formats a {@code trace/v1}. */
  static List<String> of(TraceJson trace, List<List<String>> messages, PeerNames names) {
    WhereJson where = Document.orEmpty(hops(trace).where(), WhereJson.class);
    List<List<String>> head = new ArrayList<>();
    head.add(List.of("hash", Cells.text(trace.hash())));
    head.addAll(messages);
    head.add(List.of("node", Cells.text(trace.name()) + " " + Cells.text(trace.node())));
    head.add(
        List.of(
            "here",
            trace.held() && trace.here() != null
                ? "on this node's disk" + arrival(trace.here(), names)
                : WhereRows.here(where) + arrival(trace.here(), names)));
    List<String> lines = new ArrayList<>(Formats.table(head));
    lines.addAll(steps(trace, names));
    lines.addAll(WhereRows.peers(where, names));
    List<String> signs = trace.partitionSigns();
    if (!signs.isEmpty()) {
      lines.add("this node may be cut off from a part of the network: " + String.join("; ", signs));
    }
    return lines;
  }

  static HopsJson hops(TraceJson trace) {
    return Document.orEmpty(trace.hops(), HopsJson.class);
  }

  private static String arrival(TraceJson.@Nullable Arrival here, PeerNames names) {
    if (here == null) {
      return ", no record of its arrival";
    }
    String from = Cells.text(here.from());
    return ", "
        + Cells.text(here.how())
        + (from.isEmpty() ? "" : " via " + Cells.peer(names, from))
        + " at "
        + time(here.at())
        + ", "
        + millis(here.at() - here.firstHeard())
        + " after the first announcement";
  }

  private static List<String> steps(TraceJson trace, PeerNames names) {
    List<TraceJson.Step> steps = trace.steps();
    if (steps.isEmpty()) {
      return List.of();
    }
    double first = steps.getFirst().at();
    List<String> lines = new ArrayList<>();
    lines.add("");
    lines.addAll(
        Formats.table(
            List.of("AFTER", "WHAT", "PEER", "HOW OR WHY"),
            steps,
            step ->
                List.of(
                    millis(step.at() - first),
                    Cells.text(step.what()),
                    Cells.peer(names, Cells.orDash(step.peer())),
                    Cells.text(step.detail()))));
    int more = trace.more();
    if (more > 0) {
      lines.add("and " + Formats.count(more, "further step"));
    }
    return Collections.unmodifiableList(lines);
  }

  /** {@code 3.1 ms}. */
  static String millis(double millis) {
    return String.format(Locale.ROOT, "%.1f ms", millis);
  }

  /** Formats a time in Unix milliseconds. */
  static String time(double millis) {
    return Instant.ofEpochMilli((long) millis).truncatedTo(ChronoUnit.MILLIS).toString();
  }
}
