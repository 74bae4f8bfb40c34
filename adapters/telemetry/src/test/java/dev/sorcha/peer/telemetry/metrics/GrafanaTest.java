package dev.sorcha.peer.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests that Grafana's dashboard uses existing metrics in valid queries. */
@Timeout(60)
final class GrafanaTest {

  private static final Pattern METRIC = Pattern.compile("\\b([a-z]+(?:_[a-z]+)*)\\{");
  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\S+) (\\S+)$");

  private static JsonNode dashboard() throws IOException {
    return JsonMapper.shared()
        .readTree(Files.readString(Checkout.file("deploy/grafana/sorcha-peer.json")));
  }

  private static List<JsonNode> panels() throws IOException {
    return dashboard()
        .path("panels")
        .valueStream()
        .filter(panel -> !panel.path("type").asString("").equals("row"))
        .toList();
  }

  private static List<String> questions() throws IOException {
    List<String> questions = new ArrayList<>();
    for (JsonNode panel : panels()) {
      panel.path("targets").forEach(target -> questions.add(target.path("expr").asString("")));
    }
    dashboard()
        .path("annotations")
        .path("list")
        .forEach(note -> questions.add(note.path("expr").asString("")));
    return questions;
  }

  @Test
  void queriesUseExistingMetrics() throws Exception {
    // A metric of Prometheus itself.
    Set<String> known = new TreeSet<>(Set.of("up"));
    Matcher type = TYPE.matcher(MetricReference.page());
    while (type.find()) {
      known.add(type.group(1) + (type.group(2).equals("histogram") ? "_bucket" : ""));
    }
    assertThat(questions()).hasSizeGreaterThan(30);
    for (String question : questions()) {
      List<String> asked = METRIC.matcher(question).results().map(found -> found.group(1)).toList();
      assertThat(asked).as(question).isNotEmpty().isSubsetOf(known);
    }
  }

  /** Many servers scrape once a minute, and a change needs two samples. */
  @Test
  void fixedPeriodsHoldTwoSamples() throws IOException {
    assertThat(questions())
        .noneMatch(question -> question.contains("[1m]") || question.matches(".*\\[\\d+s].*"));
  }

  @Test
  @Tag("system")
  void prometheusAcceptsEveryQuery(@TempDir Path folder) throws Exception {
    StringBuilder rules = new StringBuilder("groups:\n- name: grafana\n  rules:\n");
    for (String question : questions()) {
      rules
          .append("  - record: asked_" + rules.length())
          .append("\n    expr: '" + question.replace("$__rate_interval", "5m") + "'\n");
    }
    Files.writeString(folder.resolve("rules.yml"), rules);

    assertThat(Promtool.in(folder).run("check", "rules", "rules.yml"))
        .contains("SUCCESS: " + questions().size() + " rules found");
  }

  @Test
  void everyPanelHasTitleDescriptionAndPlace() throws Exception {
    Set<String> taken = new TreeSet<>();
    for (JsonNode panel : panels()) {
      String title = panel.path("title").asString("");
      assertThat(title).isNotBlank();
      assertThat(panel.path("description").asString("")).as(title).endsWith(".");
      JsonNode place = panel.path("gridPos");
      for (int x = 0; x < place.path("w").asInt(0); x++) {
        int column = place.path("x").asInt(0) + x;
        assertThat(column).as(title).isLessThan(24);
        assertThat(taken.add(column + "/" + place.path("y").asInt(0))).as(title).isTrue();
      }
    }
  }
}
