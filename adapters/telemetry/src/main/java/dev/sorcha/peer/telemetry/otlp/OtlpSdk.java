package dev.sorcha.peer.telemetry.otlp;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdkBuilder;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigProperties;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import java.util.Map;

/** Instances of the OpenTelemetry SDK, one per node and signal. Nothing is registered globally. */
public final class OtlpSdk {

  /** Longest reason: the message of an exception may quote the collector. */
  private static final int MAX_REASON = 200;

  private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("service.name");
  private static final AttributeKey<String> INSTANCE =
      AttributeKey.stringKey("service.instance.id");
  private static final AttributeKey<String> VERSION = AttributeKey.stringKey("service.version");
  private static final AttributeKey<String> NAME = AttributeKey.stringKey("sorcha.node.name");

  private OtlpSdk() {}

  /**
   * Returns a builder with the given settings and the node's description.
   *
   * @param settings OpenTelemetry's settings under the names of its Java properties
   */
  public static AutoConfiguredOpenTelemetrySdkBuilder builder(
      Map<String, String> settings, OtlpNode node) {
    return AutoConfiguredOpenTelemetrySdk.builder()
        .addPropertiesCustomizer(given -> settings)
        .addResourceCustomizer((given, config) -> described(given, config, node))
        .disableShutdownHook();
  }

  /**
   * Starts the SDK, without waiting for a connection to the collector.
   *
   * @throws IllegalArgumentException with the SDK's message if a setting is invalid
   */
  public static OpenTelemetrySdk start(AutoConfiguredOpenTelemetrySdkBuilder builder) {
    try {
      return builder.build().getOpenTelemetrySdk();
    } catch (ConfigurationException problem) {
      throw new IllegalArgumentException(messageOf(problem), problem);
    }
  }

  /** Describes the service. The operator's settings override the node's own values. */
  private static Resource described(Resource given, ConfigProperties config, OtlpNode node) {
    Resource ours =
        Resource.create(
            Attributes.of(
                SERVICE,
                "sorcha-peer",
                INSTANCE,
                node.id().hex(),
                VERSION,
                node.version(),
                NAME,
                node.name()));
    AttributesBuilder defaults = Attributes.builder();
    String service = given.getAttribute(SERVICE);
    if (service == null || service.startsWith("unknown_service")) {
      defaults.put(SERVICE, "sorcha-peer");
    }
    // The SDK draws an instance ID where the operator gives none.
    if (!config.getMap("otel.resource.attributes").containsKey(INSTANCE.getKey())) {
      defaults.put(INSTANCE, node.id().hex());
    }
    return ours.merge(given).merge(Resource.create(defaults.build()));
  }

  /** Formats a problem in one line with its cause, which names the invalid value. */
  private static String messageOf(ConfigurationException problem) {
    Throwable root = problem;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root == problem
        ? String.valueOf(problem.getMessage())
        : problem.getMessage() + ": " + root.getMessage();
  }

  /** Returns the reason of a failed export in one line. */
  public static String reason(CompletableResultCode result) {
    Throwable root = result.getFailureThrowable();
    while (root != null && root.getCause() != null) {
      root = root.getCause();
    }
    String text = root == null ? "no reason given" : root.toString();
    String line = text.replaceAll("[^ -~]", " ").replace('"', '\'');
    return line.length() <= MAX_REASON ? line : line.substring(0, MAX_REASON);
  }
}
