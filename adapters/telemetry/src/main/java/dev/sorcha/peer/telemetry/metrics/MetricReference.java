package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lists all metrics of a node, read from its own page so that the reference is complete. Omits
 * those of the Java runtime ({@code jvm_}, {@code process_} and {@code system_}), which depend on
 * the runtime.
 */
public final class MetricReference {

  private static final Pattern HELP = Pattern.compile("# HELP (\\S+) (.*)");
  private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (.*)");
  private static final Pattern SAMPLE = Pattern.compile("([a-z_]+)\\{(.*)\\} \\S+");
  private static final Pattern LABEL = Pattern.compile("([a-z_]+)=\"([^\"]*)\"");
  private static final Set<String> FREE = Set.of("version", "java", "subscriber", "code", "under");

  private MetricReference() {}

  /**
   * One metric.
   *
   * @param name name on the page
   * @param type counter, gauge or histogram
   * @param unit seconds, bytes, or empty for a plain number
   * @param labels names with all possible values; without values if those are arbitrary, or codes
   *     of findings
   */
  public record Row(
      String name, String type, String unit, Map<String, Set<String>> labels, String meaning) {

    /** {@code reason=a, b}. */
    public String labelWords() {
      return labels.entrySet().stream()
          .map(label ->
              label.getKey()
                  + (label.getValue().isEmpty() ? "" : ": " + String.join(", ", label.getValue())))
          .collect(Collectors.joining("; "));
    }
  }

  /** Returns all metrics by name. */
  public static List<Row> rows() {
    return rows(page());
  }

  /** Returns the page of an unused node. */
  static String page() {
    try (Metrics metrics = emptyMetrics()) {
      return metrics.scrape();
    }
  }

  /** The bounded resources outside of the core. */
  private static final List<String> RESOURCES =
      List.of(
          "api_body_bytes",
          "api_connections",
          "api_exchanges",
          "api_message_bytes",
          "api_part_bytes",
          "api_streams",
          "api_watches",
          "api_uploads",
          "api_whole_body_bytes",
          "body_streams",
          "certificate_requests",
          "events",
          "inputs",
          "peer_port_connections",
          "peer_port_message_bytes",
          "peer_port_request_bytes",
          "rejections",
          "topic_publish_bytes",
          "topic_request_ids",
          "topic_streams",
          "topic_waiting_envelopes",
          "whole_body_bytes",
          "write_ahead_log_bytes");

  private static Metrics emptyMetrics() {
    NodeStatus nobody =
        new NodeStatus(
            new PeerId("0".repeat(64)),
            NetworkState.STANDALONE,
            "",
            NodeStatus.Queue.EMPTY,
            0,
            0,
            new NodeStatus.Network(0, 0, 0, List.of(), Optional.empty()),
            new NodeStatus.Discovery(
                NodeStatus.Phase.INITIAL, 0, Optional.empty(), Optional.empty(), Optional.empty()),
            List.of());
    Metrics metrics =
        new Metrics(
            "",
            () -> nobody,
            () -> 0,
            () -> 0,
            Set.of(),
            () -> StoreStatus.EMPTY,
            () -> EnvironmentFigures.UNKNOWN);
    metrics.watchConnections(() -> 0);
    metrics.watchCompression(() -> 0);
    RESOURCES.forEach(resource -> metrics.watchResource(resource, () -> 0, () -> 0));
    metrics.watchSpans(() -> 0, () -> 0, () -> 0);
    metrics.watchTables(() -> 0, () -> 0, () -> 0);
    metrics.subscribersLag(List.of(Facts.Backlog.none("any")));
    return metrics;
  }

  /** Parses a page in Prometheus' text format. */
  static List<Row> rows(String page) {
    Map<String, String> meanings = new TreeMap<>();
    Map<String, String> types = new LinkedHashMap<>();
    Map<String, Map<String, Set<String>>> labels = new LinkedHashMap<>();
    for (String line : page.lines().toList()) {
      Matcher help = HELP.matcher(line);
      Matcher type = TYPE.matcher(line);
      Matcher sample = SAMPLE.matcher(line);
      if (help.matches()) {
        meanings.put(help.group(1), help.group(2));
      } else if (type.matches()) {
        types.put(type.group(1), type.group(2));
      } else if (sample.matches()) {
        addLabels(labels.computeIfAbsent(sample.group(1), _ -> new TreeMap<>()), sample.group(2));
      }
    }
    List<Row> rows = new ArrayList<>();
    meanings.forEach((name, meaning) -> {
      if (!name.matches("(jvm|process|system)_.*")) {
        rows.add(
            new Row(
                name,
                types.getOrDefault(name, "gauge"),
                unit(name),
                labels.getOrDefault(name, Map.of()),
                meaning));
      }
    });
    return rows;
  }

  private static void addLabels(Map<String, Set<String>> labels, String text) {
    Matcher label = LABEL.matcher(text);
    while (label.find()) {
      Set<String> values = labels.computeIfAbsent(label.group(1), _ -> new TreeSet<>());
      if (!FREE.contains(label.group(1))) {
        values.add(label.group(2));
      }
    }
  }

  private static String unit(String name) {
    String plain = name.replaceAll("_total$|_max$", "");
    return plain.endsWith("_seconds") ? "seconds" : plain.endsWith("_bytes") ? "bytes" : "";
  }
}
