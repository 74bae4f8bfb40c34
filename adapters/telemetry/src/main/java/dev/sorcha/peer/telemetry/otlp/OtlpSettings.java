package dev.sorcha.peer.telemetry.otlp;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/**
 * OpenTelemetry's standard settings for one signal, under the names of its Java properties: {@code
 * OTEL_SDK_DISABLED} is {@code otel.sdk.disabled}. Loads no class of OpenTelemetry.
 */
public final class OtlpSettings {

  private static final String PROTOCOL = "http/protobuf";
  private static final String USUAL_ENDPOINT = "http://localhost:4318";

  private final Map<String, String> given;
  private final Signal signal;

  /** Kinds of exported data. The node writes its logs only to standard error. */
  public enum Signal {
    TRACES,
    METRICS;

    private String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private OtlpSettings(Map<String, String> given, Signal signal) {
    this.given = given;
    this.signal = signal;
  }

  /**
   * Returns the settings of this process: environment variables, overridden by system properties.
   */
  public static Map<String, String> ofProcess() {
    return merged(System.getenv(), System.getProperties());
  }

  static Map<String, String> merged(Map<String, String> environment, Properties properties) {
    Map<String, String> merged = new TreeMap<>();
    environment.forEach((name, value) -> {
      if (name.startsWith("OTEL_")) {
        merged.put(name.toLowerCase(Locale.ROOT).replace('_', '.'), value);
      }
    });
    for (String name : properties.stringPropertyNames()) {
      if (name.startsWith("otel.")) {
        merged.put(name, properties.getProperty(name));
      }
    }
    return merged;
  }

  /**
   * Returns the settings if they enable this signal: they name its exporter or an endpoint, and do
   * not disable OpenTelemetry.
   *
   * @throws IllegalArgumentException if they need a feature that this node lacks
   */
  public static Optional<OtlpSettings> of(Map<String, String> given, Signal signal) {
    OtlpSettings settings = new OtlpSettings(new TreeMap<>(given), signal);
    if (settings.value("otel.sdk.disabled").equalsIgnoreCase("true") || !settings.isAsked()) {
      return Optional.empty();
    }
    String protocol =
        settings.first(
            "otel.exporter.otlp." + signal.word() + ".protocol", "otel.exporter.otlp.protocol");
    if (!protocol.isEmpty() && !protocol.equalsIgnoreCase(PROTOCOL)) {
      throw new IllegalArgumentException(
          "OTEL_EXPORTER_OTLP_PROTOCOL: " + protocol + " (expected: " + PROTOCOL + ")");
    }
    return Optional.of(settings);
  }

  private boolean isAsked() {
    String exporter = value("otel." + signal.word() + ".exporter").toLowerCase(Locale.ROOT);
    return switch (exporter) {
      case "otlp" -> true;
      case "none" -> false;
      // Unlike the standard's default, this exports nothing without an explicit setting.
      case "" -> !first(endpointKey(), "otel.exporter.otlp.endpoint").isEmpty();
      default ->
          throw new IllegalArgumentException(
              "OTEL_" + signal + "_EXPORTER: " + exporter + " (expected: otlp or none)");
    };
  }

  private String endpointKey() {
    return "otel.exporter.otlp." + signal.word() + ".endpoint";
  }

  /** Returns the SDK's configuration: the given settings, with this signal's exporter only. */
  public Map<String, String> forSdk() {
    Map<String, String> all = new LinkedHashMap<>(given);
    for (Signal each : Signal.values()) {
      all.put("otel." + each.word() + ".exporter", each == signal ? "otlp" : "none");
    }
    all.put("otel.logs.exporter", "none");
    all.put("otel.exporter.otlp.protocol", PROTOCOL);
    return all;
  }

  /** Returns the collector's address without possible secrets. */
  public String endpoint() {
    String own = value(endpointKey());
    String base = value("otel.exporter.otlp.endpoint");
    String whole =
        own.isEmpty()
            ? (base.isEmpty() ? USUAL_ENDPOINT : base).replaceFirst("/*$", "")
                + "/v1/"
                + signal.word()
            : own;
    return whole.replaceFirst("//[^/@]*@", "//").replaceFirst("[?#].*", "");
  }

  private String first(String... names) {
    return List.of(names).stream()
        .map(this::value)
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** Returns a value; empty if unset. By the standard, an empty variable counts as unset. */
  public String value(String name) {
    return given.getOrDefault(name, "").strip();
  }
}
