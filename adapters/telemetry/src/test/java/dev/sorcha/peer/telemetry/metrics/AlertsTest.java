package dev.sorcha.peer.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.Severity;
import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Tests that alerts use existing metrics and findings, and that each fires in a scenario. Tests
 * that need {@code promtool} are skipped if it is missing.
 */
@Timeout(60)
final class AlertsTest {

  private static final Pattern NAME = Pattern.compile("\\b[a-z]+(?:_[a-z]+)+\\b");
  private static final Set<String> LANGUAGE =
      Set.of(
          "histogram_quantile",
          "peer_clock_offset",
          "grpc_stream",
          "label_replace",
          "last_over_time");

  private static Path folder() {
    return Checkout.file("deploy/prometheus");
  }

  private static List<JsonNode> rules() throws IOException {
    List<JsonNode> rules = new ArrayList<>();
    new YAMLMapper()
        .readTree(Files.readString(folder().resolve("alerts.yml")))
        .path("groups")
        .forEach(group -> group.path("rules").forEach(rules::add));
    rules.removeIf(rule -> rule.has("record"));
    return rules;
  }

  @Test
  void alertsUseExistingMetrics() throws Exception {
    Set<String> known = new TreeSet<>();
    for (MetricReference.Row row : MetricReference.rows()) {
      known.add(row.name());
      known.add(row.name() + "_bucket");
    }
    for (JsonNode rule : rules()) {
      // Names with colons are those of recording rules.
      Matcher name =
          NAME.matcher(rule.path("expr").asString("").replaceAll("\"[^\"]*\"|\\w+:\\w+:\\w+", ""));
      while (name.find()) {
        assertThat(LANGUAGE.contains(name.group()) || known.contains(name.group()))
            .as(rule.path("alert").asString("") + ": " + name.group())
            .isTrue();
      }
    }
  }

  @Test
  void alertsHaveSummaryAndRemedy() throws Exception {
    assertThat(rules()).hasSizeGreaterThanOrEqualTo(16);
    for (JsonNode rule : rules()) {
      String code = rule.path("labels").path("code").asString("");
      if (rule.path("expr").asString("").startsWith("health_finding{severity=")) {
        assertThat(code).as("a general alert keeps the code of its finding").isEmpty();
        code = "{{ $labels.code }}";
      } else {
        assertThat(FindingCode.of(code)).as(rule.toString()).isPresent();
      }
      assertThat(rule.path("annotations").path("runbook").asString(""))
          .isEqualTo(
              "docs/runbook.md, row %s; or 'sorcha-peer explain %s'"
                  .formatted(rule.path("alert").asString(""), code));
      assertThat(rule.path("annotations").path("summary").asString("")).isNotBlank();
      assertThat(rule.path("labels").path("severity").asString(""))
          .isIn("critical", "warning", "info");
    }
  }

  @Test
  void everyAlertHasAScenario() throws Exception {
    Set<String> tested =
        new YAMLMapper()
            .readTree(Files.readString(folder().resolve("alerts-test.yml")))
            .path("tests")
            .valueStream()
            .map(test -> test.path("name").asString(""))
            .collect(Collectors.toSet());

    assertThat(rules()).allMatch(rule -> tested.contains(rule.path("alert").asString("")));
  }

  @Test
  @Tag("system")
  void promtoolAcceptsTheRulesAndEveryAlertFires() throws Exception {
    Promtool promtool = Promtool.in(folder());
    assertThat(promtool.run("check", "rules", "alerts.yml")).contains("SUCCESS");
    assertThat(promtool.run("test", "rules", "alerts-test.yml"))
        .contains("SUCCESS")
        .doesNotContain("FAILED");
    assertThat(promtool.run("check", "config", "prometheus.yml")).contains("SUCCESS");
  }

  /** Each finding is on a node of its own: once alone, and once under each of its causes. */
  @Test
  @Tag("system")
  void everyWarningFiresExactlyOneAlertAndNoNoteFiresAny(@TempDir Path temporary) throws Exception {
    List<Map<String, String>> series = new ArrayList<>();
    List<Map<String, Object>> expected = new ArrayList<>();
    for (FindingCode code : FindingCode.values()) {
      series.addAll(activeSeries(code.word(), code));
      if (code.severity() == Severity.INFO) {
        continue;
      }
      expected.add(oneAlert(code.word(), code, code.severity()));
      for (FindingCode cause : code.consequenceOf()) {
        String instance = code.word() + "/" + cause.word();
        Severity worst = Collections.max(List.of(code.severity(), cause.severity()));
        series.addAll(activeSeries(instance, code, cause));
        // No other finding hides the alert of a loss.
        expected.add(oneAlert(instance, code == FindingCode.HISTORY_LOST ? code : cause, worst));
      }
    }
    String firing = "count by (instance, code, severity) (ALERTS{alertstate=\"firing\"})";
    var check = Map.of("expr", firing, "eval_time", "6m", "exp_samples", expected);
    var test = Map.of("interval", "1m", "input_series", series, "promql_expr_test", List.of(check));
    Files.copy(folder().resolve("alerts.yml"), temporary.resolve("alerts.yml"));
    new YAMLMapper()
        .writeValue(
            temporary.resolve("test.yml"),
            Map.of("rule_files", List.of("alerts.yml"), "tests", List.of(test)));

    assertThat(Promtool.in(temporary).run("test", "rules", "test.yml")).contains("SUCCESS");
  }

  /** A scrape can end between two rules, so the general ones may be the first to see a finding. */
  @Test
  @Tag("system")
  void generalAlertsLeaveHistoryFindingsToTheirOwnAlerts(@TempDir Path temporary) throws Exception {
    List<JsonNode> general = rules();
    general.removeIf(rule -> !rule.path("alert").asString("").startsWith("PeerHealth"));
    var series =
        activeSeries(
            "a",
            FindingCode.HISTORY_LOST,
            FindingCode.RETENTION_FILLING,
            FindingCode.SUBSCRIBER_REJECTIONS);
    var expected = List.of(oneAlert("a", FindingCode.SUBSCRIBER_REJECTIONS, Severity.WARNING));
    String active = "count by (instance, code, severity) (ALERTS)";
    var check = Map.of("expr", active, "eval_time", "1m", "exp_samples", expected);
    var test = Map.of("interval", "1m", "input_series", series, "promql_expr_test", List.of(check));
    YAMLMapper yaml = new YAMLMapper();
    yaml.writeValue(
        temporary.resolve("alerts.yml"),
        Map.of("groups", List.of(Map.of("name", "general", "rules", general))));
    yaml.writeValue(
        temporary.resolve("test.yml"),
        Map.of("rule_files", List.of("alerts.yml"), "tests", List.of(test)));

    assertThat(Promtool.in(temporary).run("test", "rules", "test.yml")).contains("SUCCESS");
  }

  private static List<Map<String, String>> activeSeries(String instance, FindingCode... codes) {
    return new HealthPage()
        .with(codes).stream()
            .filter(line -> line.startsWith("health_finding{") && line.endsWith("} 1.0"))
            // A scrape drops empty labels, and adds the instance.
            .map(line -> line.replace(",under=\"\"", ""))
            .map(line -> line.replace("} 1.0", ",instance=\"" + instance + "\"}"))
            .map(name -> Map.of("series", name, "values", "1x6"))
            .toList();
  }

  private static Map<String, Object> oneAlert(
      String instance, FindingCode code, Severity severity) {
    String labels =
        "{instance=\"%s\", code=\"%s\", severity=\"%s\"}"
            .formatted(instance, code.word(), severity.word());
    return Map.of("labels", labels, "value", 1);
  }

  /** Except one name of the original services. */
  @Test
  @Tag("system")
  void promtoolAcceptsTheMetricsPage() throws Exception {
    String said = Promtool.in(folder()).reads(MetricReference.page(), "check", "metrics");

    assertThat(said.lines())
        .allMatch(line -> line.isBlank() || line.startsWith("peer_count non-histogram"));
  }
}
