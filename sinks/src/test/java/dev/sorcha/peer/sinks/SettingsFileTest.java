package dev.sorcha.peer.sinks;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.sorcha.peer.client.Accept;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsFileTest {

  @TempDir Path root;

  private Settings read(String text) throws Exception {
    Path file = Files.writeString(root.resolve("sink.yaml"), text);
    return new SettingsFile(file).read(Map.of("SECRET", "a # b", "EMPTY", ""));
  }

  /** Returns the first mistake as the program logs it. A tilde stands for a line break. */
  private String mistake(String text) throws Exception {
    SettingsFile file =
        new SettingsFile(Files.writeString(root.resolve("sink.yaml"), text.replace('~', '\n')));
    Settings settings;
    try {
      settings = file.read(Map.of("EMPTY", ""));
    } catch (ConfigException mistake) {
      return file.describe(mistake);
    }
    ConfigException mistake =
        catchThrowableOfType(
            ConfigException.class,
            () -> {
              settings.rejectAfter();
              if (settings.hasSink()) {
                settings.opener();
              }
              settings.terms();
              try (PeerClient client = settings.client()) {
                settings.reading(client, client.subscriber("a"));
                settings.importers(client, Secrets.of(settings));
                settings.mirrors(client, Secrets.of(settings));
              }
            });
    return Secrets.of(settings).mask(file.describe(mistake));
  }

  /** {@code CompatibilityTest} keeps the keys. */
  @ParameterizedTest
  @CsvSource({
    "reject, retry, 500ms",
    "forward, reject, 5s",
    "reject, retry, 5m",
    "reject, retry, 1h"
  })
  void releasedValuesAreAccepted(String onLate, String onFailure, String linger) throws Exception {
    Settings settings =
        read(
            """
            data-dir: %s
            subscriber: a
            topics: a
            on-late: %s
            on-failure: %s
            mqtt:
              url: mqtts://broker.invalid
              to-broker: out/{origin}/{topic}/{name}
              from-broker: [{filters: a, topic: b, linger: %s}]
            """
                .formatted(root, onLate, onFailure, linger));

    assertThat(settings.terms().accepted().contains(Accept.LATE))
        .isEqualTo(onLate.equals("forward"));
    assertThat(settings.rejectAfter().isPresent()).isEqualTo(onFailure.equals("reject"));
    assertThat(settings.opener()).isNotNull();
    try (PeerClient client = settings.client()) {
      assertThat(settings.importers(client, Secrets.of(settings))).hasSize(1);
    }
  }

  @Test
  void fileInAnotherEncodingIsRefusedWithTheRemedy() throws Exception {
    Path path = Files.writeString(root.resolve("sink.yaml"), "after: 0", StandardCharsets.UTF_16);
    assertThat(
            catchThrowableOfType(
                ConfigException.class, () -> new SettingsFile(path).read(Map.of())))
        .hasMessageContaining("save it as UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "after: 1~token:_hunter2~subscriber: a | 2",
        "after: 1~token:_hunter2 | 2",
        "token:_hunter2 | 1",
        "subscriber: a~file:~__folder: b | 3",
        "subscriber: a~mqtt:~  from-broker:~  -_filters: a | 4",
        "subscriber: a~file: {folder:_b} | 2"
      })
  void noBreakSpaceIsNamedWithItsLine(String text, int line) throws Exception {
    assertThat(mistake(text.replace('_', '\u00a0')))
        .contains("sink.yaml:" + line + ": ", "\\u00a0", "(expected: an ordinary space)")
        .doesNotContain("hunter2");
  }

  @Test
  void noBreakSpaceInATextOrACommentIsNoMistake() throws Exception {
    String text = "# note:\u00a0a\ntoken: 'a:\u00a0b'\n";

    assertThat(read(text).token()).isEqualTo("a:\u00a0b");
    assertThat(mistake(text + "afte: 1")).contains("3: afte: unknown key");
  }

  @Test
  void variablesAreInsertedIntoTexts() throws Exception {
    Settings settings =
        read("token: '${SECRET}'\nsubscriber: x${EMPTY}y\nfile: {folder: '${NONE:-/tmp}/a'}");
    assertThat(settings.token()).isEqualTo("a # b");
    assertThat(settings.subscriber()).isEqualTo("xy");
    assertThat(settings.file()).isEqualTo(new Settings.FileSettings(Path.of("/tmp/a"), null, null));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "subscriber: a~data-dir: a~file: {folder: b}~origins: hub | 4: origins: needs 'topics'",
        "subscriber: a~data-dir: a~file: {folder: b}~valid-keys-only: true | 4: valid-keys-only:"
            + " needs 'topics'",
        "subscriber: a~data-dir: a~file: {folder: b}~topics: a~origins: | 5: origins: empty",
        "subscriber: a~data-dir: a~file: {folder: b}~topics: a~origins: [] | 5: origins: ",
        "subscriber: a~data-dir: a~file: {folder: b}~topics: a~origins: '${EMPTY}' | 5: origins: ",
        "subscriber: a~data-dir: a~file: {folder: b}~topics: a~origins: 'hub,north' | 5: origins: ",
        "subscriber: a~data-dir: a~file: {folder: b}~topics: a~valid-keys-only: | 5:"
            + " valid-keys-only: empty",
        "subscriber: a~fille: {folder: b} | 2: fille: unknown key (expected: after, api,",
        "after: 1~file:~  after: 2 | 3: file.after: unknown key",
        "after: 1~webhook: {secret:hunter2} | 2: webhook.secret: unknown key",
        "subscriber: a~subscriber: b | 2: subscriber: appears twice",
        "subscriber: a~after: hunter2~data-dir: a~file: {folder: b} | 2: after: not valid"
            + " (expected: a whole number",
        "after: 1~subscriber: ${NONE} | 2: subscriber: ${NONE} is not set",
        "[] | 1: not valid (expected: keys and values)",
        "`` | 1: not valid",
        "null | 1: empty",
        "after: 1~token: @hunter2 | 2: not valid YAML",
        "file: {folder: a}~subscriber: Billing | 2: subscriber: not valid",
        "subscriber: a~after: -1~data-dir: a~file: {folder: b} | 2: after: not valid",
        "subscriber: a~on-failure: skip | 2: on-failure: not valid",
        "subscriber: a~file: {folder: a}~on-late: skip | 3: on-late: not valid",
        "subscriber: a~file: {folder: a}~on-gap: skip | 3: on-gap: not valid",
        "subscriber: a~mqtt: {url: 'mqtt://b'}~on-expired: forward | 3: on-expired: not valid",
        "subscriber: a~strangers: some | 2: strangers: not valid (expected: true or false)",
        "subscriber: a~file: {folder: a}~data-dir: b~topics: a* | 4: topics: not valid",
        "subscriber: a~file: {folder: a}~data-dir: b~topics: [] | 4: topics: not valid",
        "subscriber: a~file: {folder: a}~data-dir: b~topics: [a, null] | 4: topics: not valid",
        "subscriber: a~file: {folder: a}~data-dir: b~topics: | 4: topics: ",
        "on-failure: reject~max-attempts: 0 | 2: max-attempts: not valid",
        "subscriber: a~file: {folder: a}~api: b:5002~token: c | 3: api: not valid",
        "subscriber: a~file: {folder: a}~api: http://b~token: hunter2 é | 4: token: not valid",
        "subscriber: a~file: {folder: a}~data-dir: b~api-ca: none.pem | 4: api-ca: cannot be read",
        "subscriber: a~file:~  folder: a~  rotate-every: 24 | 4: file.rotate-every: not valid",
        "subscriber: a~file:~  folder: a~  rotate-every: 0s | 4: file.rotate-every: not valid",
        "subscriber: a~file:~  file-size: 1 | 2: file.folder: missing",
        "subscriber: a~webhook:~  url: http://u:hunter2 @b | 3: webhook.url: not valid",
        "subscriber: a~webhook:~  url: http://b:70000 | 3: webhook.url: not valid",
        "subscriber: a~webhook:~  url: http://b~  secret: ${EMPTY} | 4: webhook.secret: empty",
        "subscriber: a~nats:~  subject: b c~  properties: {} | 3: nats.subject: not valid",
        "subscriber: a~nats:~  subject: b~  properties: {servers: 'x://u:hunter2@b'} | 4:"
            + " nats.prop",
        "subscriber: a~kafka:~  topic: b/c~  properties: {} | 3: kafka.topic: not valid",
        "subscriber: a~kafka:~  topic: b~  properties: {} | 4: kafka.properties: ",
      })
  void mistakeIsReportedWithItsLineAndWithoutSecrets(String text, String message) throws Exception {
    assertThat(mistake(text)).contains("sink.yaml:" + message).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "bootstrap.servers, broker",
    "linger.ms, soon",
    "sasl.jaas.config, Module required password=a hunter2;"
  })
  void kafkaPropertyThatTheClientRefusesIsReportedWithItsLine(String name, String value)
      throws Exception {
    String others = name.equals("bootstrap.servers") ? "" : "~    bootstrap.servers: b:1";
    String text = "subscriber: a~kafka:~  topic: b~  properties:~    security.protocol: SASL_SSL";

    assertThat(mistake(text + "~    " + name + ": " + value + others))
        .contains("sink.yaml:6: kafka.properties." + name + ": ")
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url: mqtt://b | 3: mqtt: has no direction",
        "url: mqtt://b~topics: a | 3: mqtt.to-broker: missing",
        "url: mqtt://b~  to-broker: a | 5: mqtt.to-broker: needs 'topics'",
        "url: mqtt://b~  to-broker: a/+~topics: a | 5: mqtt.to-broker: not valid",
        "url: tcp://b~  to-broker: a~topics: a | 4: mqtt.url: not valid",
        "url: mqtt://u:hunter2@b~  to-broker: a~topics: a | 4: mqtt.url: not valid",
        "url: mqtt://b~  ca: a.pem~  to-broker: a~topics: a | 5: mqtt.ca: needs a URL with mqtts",
        "url: mqtts://b~  ca: a.pem~  to-broker: a~topics: a | 5: mqtt.ca: cannot be read",
        "url: mqtt://b~  certificate: a~  to-broker: a~topics: a | 5: mqtt.certificate: needs a"
            + " URL",
        "url: mqtts://b~  key: a~  to-broker: a~topics: a | 5: mqtt.key: needs 'certificate'",
        "url: mqtts://a_b~  to-broker: a~topics: a | 4: mqtt.url: Java cannot verify",
        "url: mqtt://a_b:70000~  to-broker: a~topics: a | 4: mqtt.url: not valid",
        "url: mqtt://b~  password: hunter2~  to-broker: a~topics: a | 5: mqtt.password: needs",
        "url: mqtt://b~  from-broker:~  - | 5: mqtt.from-broker.0: missing",
        "url: mqtt://b~  from-broker:~  - {filter: a} | 6: mqtt.from-broker.0.filter: unknown key",
        "url: mqtt://b~  from-broker:~  - {filters: a+, topic: a} | 6: mqtt.from-broker.0.filters:",
        "url: mqtt://b~  from-broker:~  - {filters: $share/a/b, topic: a} | 6:"
            + " mqtt.from-broker.0.f",
        "url: mqtt://b~  from-broker:~  - {filters: a, topic: a/b} | 6: mqtt.from-broker.0.topic:",
        "url: mqtt://b~  from-broker:~  - {filters: a, topic: a.*} | 6: mqtt.from-broker.0.topic:",
        "url: mqtt://b~  from-broker:~  - {filters: a, topic: a, linger: 2h} | 6:"
            + " mqtt.from-broker.0.l",
        "url: mqtt://b~  from-broker:~  - {filters: a, topic: a}~  - {filters: b, topic: a} | 7:"
            + " mqtt.from-broker.1.topic: has two routes",
        "url: mqtt://b~  from-broker:~  - {filters: a, topic: a, retain: true, expiry: true} | 6:"
            + " mqtt.from-broker.0.expiry: cannot be combined",
        "url: mqtt://b~  retain-at-broker:~  - {topic: a.*, origin: b, prefix: c} | 6:"
            + " mqtt.retain-at-broker.0.topic: not valid",
        "url: mqtt://b~  retain-at-broker:~  - {topic: a, prefix: c} | 5:"
            + " mqtt.retain-at-broker.0.origin: missing",
        "url: mqtt://b~  retain-at-broker:~  - {topic: a, origin: b c, prefix: c} | 6:"
            + " mqtt.retain-at-broker.0.origin: not valid",
        "url: mqtt://b~  retain-at-broker:~  - {topic: a, origin: b, prefix: c/+} | 6:"
            + " mqtt.retain-at-broker.0.prefix: not valid",
        "url: mqtt://b~  retain-at-broker:~  - {topic: a, origin: b, prefix: /} | 6:"
            + " mqtt.retain-at-broker.0.prefix: not valid",
        "url: mqtt://b~  retain-at-broker:~  - {topic: a, origin: b, prefix: c/}~  - {topic: d,"
            + " origin: b, prefix: c/d} | 7: mqtt.retain-at-broker.1.prefix: overlaps",
      })
  void mistakeOfABridgeIsReportedWithItsLine(String lines, String message) throws Exception {
    assertThat(mistake("subscriber: a~data-dir: a~mqtt:~  " + lines))
        .contains("sink.yaml:" + message)
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "mqtt://site_broker, site_broker:1883",
    "mqtt://_a.b_:1884/, _a.b_:1884",
    "mqtts://[::1], ::1:8883"
  })
  void brokersHostMayHaveUnderscores(String url, String address) throws Exception {
    assertThat(requireNonNull(read("mqtt: {url: '" + url + "'}").mqtt()).broker("a"))
        .hasToString("the broker at " + address);
  }

  @Test
  void topicsAreAListOrATextWithVariables() throws Exception {
    assertThat(read("topics: [orders, '${NONE:-stock}.*']").topics())
        .containsExactly("orders", "stock.*");
    assertThat(read("topics: orders, ${NONE:-stock}.*").topics())
        .containsExactly("orders, stock.*");
  }

  @Test
  void sinkAcceptsOnlyWhatItsKeysName() throws Exception {
    assertThat(read("topics: a").terms().accepted()).isEmpty();
    assertThat(read("on-retired: forward").terms().accepted()).containsExactly(Accept.RETIRED);
    assertThat(read("on-gap: continue").terms().accepted()).containsExactly(Accept.LOSS);
  }

  @Test
  void settingsForTheOtherKindOfSinkGetAWarning() throws Exception {
    assertThat(read("strangers: true\non-late: forward").warnings())
        .extracting(ConfigException::key)
        .containsExactly("strangers", "on-late");
    assertThat(read("topics: a\nskip-envelopes: true").warnings())
        .extracting(ConfigException::key)
        .containsExactly("skip-envelopes");
  }

  @Test
  void shortKeyWorksWithAWarning() throws Exception {
    Settings weak = read("subscriber: a\nwebhook: {url: 'http://b', secret: whsec_c2VjcmV0}");
    Settings strong = read("webhook: {secret: whsec_" + "c2VjcmV0".repeat(4) + "}");

    weak.opener().open().close();
    assertThat(weak.warnings()).extracting(ConfigException::key).containsExactly("webhook.secret");
    assertThat(strong.warnings()).isEmpty();
  }

  @Test
  void onlyOnFailureRejectLimitsTheAttempts() throws Exception {
    assertThat(read("subscriber: a").rejectAfter()).isEmpty();
    assertThat(read("on-failure: reject").rejectAfter()).hasValue(5);
    assertThat(read("on-failure: reject").rejectionLimit()).isEqualTo(3);
    assertThat(read("max-consecutive-rejections: 50").rejectionLimit()).isEqualTo(50);
    assertThat(read("on-failure: reject\nmax-attempts: 2").rejectAfter()).hasValue(2);
    assertThat(read("max-attempts: 2").rejectAfter()).isEmpty();
    assertThat(read("max-attempts: 2").warnings()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "subscriber: a | 0 sinks",
        "\"file: {folder: a}\nwebhook: {url: 'http://b'}\" | 2 sinks",
        "\"file: {folder: a}\" | subscriber: missing",
        "\"subscriber: a\nfile: {}\" | file.folder: missing",
        "\"subscriber: a\nwebhook: {url: 'http://b', secret: '%'}\" | webhook.secret: not valid",
        "\"subscriber: a\nnats: {subject: b}\" | nats.properties: missing",
        "\"subscriber: a\nkafka: {properties: {}}\" | kafka.topic: missing",
      })
  void sinkNeedsItsKeys(String text, String message) throws Exception {
    Settings settings = read(text);
    assertThatThrownBy(settings::opener).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "url: 'http://my_service/?key=hunter2' | webhook.url: not valid",
        "url: 'b/?key=hunter2' | webhook.url: not valid",
        "url: 'http://b', headers: {Host: hunter2} | webhook.headers.Host: not valid",
        "url: 'http://b', headers: {Key: \"hunter2\\nx\"} | webhook.headers.Key: not valid",
      })
  void webhookThatCannotBeSentIsRefusedWithoutItsSecrets(String keys, String message)
      throws Exception {
    Settings settings = read("subscriber: a\nwebhook: {" + keys + "}");

    assertThatThrownBy(settings::opener)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void passwordInTheUrlOfAWebhookIsSentAsBasicAuthentication() throws Exception {
    try (WebhookDestination receiver = new WebhookDestination(() -> 200)) {
      String url = receiver.url().replace("//", "//user:p%40ss@");

      try (Sink sink = read("subscriber: a\nwebhook: {url: '" + url + "'}").opener().open()) {
        sink.write(Deliveries.orders(1), Written.NONE);
      }

      assertThat(receiver.accepted.getFirst().token()).isEqualTo("Basic dXNlcjpwQHNz");
    }
  }
}
