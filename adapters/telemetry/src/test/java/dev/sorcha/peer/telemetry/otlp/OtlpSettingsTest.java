package dev.sorcha.peer.telemetry.otlp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.sorcha.peer.telemetry.otlp.OtlpSettings.Signal;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class OtlpSettingsTest {

  private static Optional<OtlpSettings> of(Signal signal, String... namesAndValues) {
    Map<String, String> variables = new TreeMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      variables.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return OtlpSettings.of(OtlpSettings.merged(variables, new Properties()), signal);
  }

  @ParameterizedTest
  @EnumSource
  void exportsNothingByDefault(Signal signal) {
    assertThat(of(signal)).isEmpty();
    assertThat(of(signal, "OTEL_SERVICE_NAME", "x")).isEmpty();
    assertThat(of(signal, "OTEL_" + signal + "_EXPORTER", "")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "TRACES, OTEL_TRACES_EXPORTER, otlp",
    "TRACES, OTEL_EXPORTER_OTLP_ENDPOINT, http://c:4318",
    "TRACES, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT, http://c:4318/v1/traces",
    "METRICS, OTEL_METRICS_EXPORTER, otlp",
    "METRICS, OTEL_EXPORTER_OTLP_ENDPOINT, http://c:4318",
    "METRICS, OTEL_EXPORTER_OTLP_METRICS_ENDPOINT, http://c:4318/v1/metrics"
  })
  void exporterOrEndpointEnablesTheSignal(Signal signal, String name, String value) {
    assertThat(of(signal, name, value)).isPresent();
    assertThat(of(signal, name, value, "OTEL_SDK_DISABLED", "true")).isEmpty();
  }

  @Test
  void settingsOfOneSignalLeaveTheOtherOff() {
    assertThat(of(Signal.METRICS, "OTEL_TRACES_EXPORTER", "otlp")).isEmpty();
    assertThat(of(Signal.METRICS, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://c")).isEmpty();
    assertThat(of(Signal.TRACES, "OTEL_METRICS_EXPORTER", "otlp")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void noneOverridesAnEndpoint(Signal signal) {
    assertThat(
            of(
                signal,
                "OTEL_" + signal + "_EXPORTER",
                "none",
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                "http://c"))
        .isEmpty();
  }

  @Test
  void unsupportedSettingsAreRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> of(Signal.TRACES, "OTEL_TRACES_EXPORTER", "zipkin"))
        .withMessage("OTEL_TRACES_EXPORTER: zipkin (expected: otlp or none)");
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            of(
                Signal.METRICS,
                "OTEL_METRICS_EXPORTER",
                "otlp",
                "OTEL_EXPORTER_OTLP_PROTOCOL",
                "grpc"))
        .withMessage("OTEL_EXPORTER_OTLP_PROTOCOL: grpc (expected: http/protobuf)");
  }

  @Test
  void theSdkExportsOnlyItsSignal() {
    assertThat(of(Signal.TRACES, "OTEL_EXPORTER_OTLP_ENDPOINT", "http://c").orElseThrow().forSdk())
        .containsEntry("otel.traces.exporter", "otlp")
        .containsEntry("otel.metrics.exporter", "none")
        .containsEntry("otel.logs.exporter", "none");
    assertThat(of(Signal.METRICS, "OTEL_EXPORTER_OTLP_ENDPOINT", "http://c").orElseThrow().forSdk())
        .containsEntry("otel.traces.exporter", "none")
        .containsEntry("otel.metrics.exporter", "otlp");
  }

  @ParameterizedTest
  @CsvSource({
    "TRACES, http://user:secret@c:4318/, http://c:4318/v1/traces",
    "TRACES, https://c/base?token=1, https://c/base",
    "METRICS, http://c:4318, http://c:4318/v1/metrics"
  })
  void theEndpointIsShownWithoutSecrets(Signal signal, String given, String shown) {
    assertThat(of(signal, "OTEL_EXPORTER_OTLP_ENDPOINT", given).orElseThrow().endpoint())
        .isEqualTo(shown);
  }

  @Test
  void systemPropertyOverridesTheVariable() {
    Properties properties = new Properties();
    properties.setProperty("otel.service.name", "property");

    assertThat(OtlpSettings.merged(Map.of("OTEL_SERVICE_NAME", "variable"), properties))
        .containsEntry("otel.service.name", "property");
  }
}
