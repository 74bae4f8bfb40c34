package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.FindingJson;
import dev.sorcha.peer.api.model.HealthJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats findings as text: title, time, cause and remedy. */
final class FindingRows {

  /** A cause or a remedy is about a line long. Longer text is cut. */
  private static final int MAX_LENGTH = 400;

  private FindingRows() {}

  /** Formats the response {@code health/v1}. */
  static List<List<String>> of(HealthJson.Answer health, Instant now) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of(text(health.verdict()).toUpperCase(Locale.ROOT), sentence(summary(health))));
    List<String> codes = health.findings().stream().map(one -> text(one.code())).toList();
    List<String> hidden = new ArrayList<>();
    List<String> early = new ArrayList<>();
    for (FindingJson finding : health.findings()) {
      if (text(finding.under()).isEmpty()) {
        rows.add(List.of("", ""));
        rows.addAll(one(finding, now));
      } else {
        String cause = text(finding.under());
        (codes.contains(cause) ? hidden : early).add(text(finding.code()) + " (" + cause + ")");
      }
    }
    addConsequences(rows, hidden, "the findings above");
    addConsequences(rows, early, "problems that are reported if they last");
    return rows;
  }

  /** Like {@link #of}, but names each problem once: the heading only counts them. */
  static List<List<String>> forTerminal(HealthJson.Answer health, Instant now) {
    List<FindingJson> causes =
        health.findings().stream().filter(one -> text(one.under()).isEmpty()).toList();
    long problems = causes.stream().filter(one -> !one.severity().equals("info")).count();
    if (problems == 0) {
      return of(health, now);
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            text(health.verdict()).toUpperCase(Locale.ROOT),
            Formats.count(problems, "problem") + " found."));
    for (FindingJson finding : causes) {
      rows.add(List.of("", ""));
      rows.addAll(one(finding, now));
    }
    return rows;
  }

  private static void addConsequences(List<List<String>> rows, List<String> codes, String causes) {
    if (!codes.isEmpty()) {
      rows.add(List.of("", ""));
      rows.add(List.of("also", String.join(", ", codes) + ": consequences of " + causes));
    }
  }

  /** Summarises the health of a node in one sentence. */
  static String summary(HealthJson.Answer health) {
    return summary(health.verdict(), health.summary(), health.findings());
  }

  static String summary(NodeJson.Status status) {
    return summary(status.verdict(), status.summary(), status.findings());
  }

  /** The node names its worst finding. One of severity info is left out, as it may never end. */
  private static String summary(String verdict, String summary, List<FindingJson> findings) {
    boolean onlyInfo = findings.stream().allMatch(finding -> finding.severity().equals("info"));
    return onlyInfo && verdict.equals("healthy") ? "no problems found" : text(summary);
  }

  /** Formats one finding, without a heading. */
  static List<List<String>> one(FindingJson finding, Instant now) {
    return List.of(
        List.of(
            text(finding.severity()),
            text(finding.title())
                + "  ["
                + text(finding.code())
                + "], began "
                + Formats.relative(Instant.ofEpochMilli(finding.since()), now)),
        List.of("why", sentence(text(finding.cause()))),
        List.of("fix", sentence(text(finding.remedy()))));
  }

  static String text(@Nullable String value) {
    return value == null ? "" : Formats.sanitize(value, MAX_LENGTH);
  }

  private static String sentence(String text) {
    return text.isEmpty() || text.endsWith(".") ? text : text + ".";
  }
}
