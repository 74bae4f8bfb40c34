package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.sorcha.peer.core.model.BootstrapNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests values as people, editors, shells and other programs write them. */
final class TypedValuesTest {

  private static final Map<String, String> ENVIRONMENT =
      Map.of("DATA", "/srv/data", "HOME", "/home/ada", "EMPTY", "", "WINDOWS", "./peer-data\r");

  @TempDir private Path folder = Path.of("");

  private Configuration load(String name, String text) throws ConfigException, IOException {
    Path file = Files.writeString(folder.resolve(name), text);
    return Configuration.of(file, ENVIRONMENT, new ConfigOptions());
  }

  private List<String> problems(String name, String text) {
    ConfigException wrong =
        Objects.requireNonNull(
            catchThrowableOfType(ConfigException.class, () -> load(name, text)), "no problem");
    return wrong.problems().stream().map(p -> p.replace(folder + "/", "")).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "${DATA}, /srv/data",
    "${DATA}/a, /srv/data/a",
    "${DATA:-${HOME}/peer-data}, /srv/data",
    "${EMPTY:-${HOME}/peer-data}, /home/ada/peer-data",
    "${NOT_SET:-/a}${NOT_SET:-/b}, /a/b",
    "${DATA:-${NOT_SET}}, /srv/data",
  })
  void variablesMayStandInDefaults(String text, String path) throws Exception {
    assertThat(load("peer.yaml", "data-dir: " + text).settings().dataDir())
        .isEqualTo(Path.of(path));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${DATA:./x}",
        "${DATA-y}",
        "${DATA:?y}",
        "${}",
        "${DATA",
        "${DATA:-x",
        "${ DATA }",
        "${1}"
      })
  void otherFormsOfVariablesAreRefused(String text) {
    assertThat(problems("peer.yaml", "data-dir: '" + text + "'"))
        .containsExactly(
            "peer.yaml:1: data-dir: "
                + text
                + " (expected: variables as ${NAME} or ${NAME:-default})");
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyUnclosedVariablesAreReadFast() {
    assertThat(problems("peer.yaml", "node-id: '" + "${A:-".repeat(200_000) + "'").toString())
        .hasSizeLessThan(400)
        .contains("peer.yaml:1: node-id: ${A:-");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ~/peer-data      | only a shell replaces ~
          ' ./peer-data'   | without blanks at its ends
          './peer-data '   | without blanks at its ends
          $DATA            | without variables
          /srv/$(hostname) | without variables
          '%DATA%'         | without variables
          '{{ data }}'     | without variables
          C:\\data         | without a drive letter
          '"/srv/data"'    | without quotes around it
          file:///srv/data | not a URI
          ${WINDOWS}       | Windows line end
          ${EMPTY}         | a path
          """)
  void pathThatAShellOrEditorChangedIsRefused(String text, String cause) {
    String json = text.replace("\\", "\\\\").replace("\"", "\\\"");
    assertThat(problems("peer.json", "{\"DataDir\": \"" + json + "\"}"))
        .singleElement()
        .asString()
        .startsWith("peer.json:1: DataDir: ")
        .contains(cause);
  }

  @Test
  void backslashEscapesInAPathAreRefused() {
    assertThat(problems("peer.json", "{\"DataDir\": \"C:\\new\\temp\"}"))
        .singleElement()
        .asString()
        .startsWith("peer.json:1: DataDir: 'C:\\new\\temp' (expected: a path without control");
  }

  /** A node that already uses this folder keeps its key. */
  @Test
  void pathThatExistsIsTakenAsItIs() throws Exception {
    Path odd = Files.createDirectory(folder.resolve("$DATA "));

    assertThat(load("peer.json", "{\"DataDir\": \"" + odd + "\"}").settings().dataDir())
        .isEqualTo(odd);
  }

  @ParameterizedTest
  @ValueSource(strings = {"~", "null", "Null", "NULL", ""})
  void everyNullOfYamlMeansAbsent(String word) throws Exception {
    NodeSettings settings =
        load("peer.yaml", "node-id: é😀\noffline-mode: {persistence-path: " + word + "}")
            .settings();

    assertThat(settings.queueFile()).isEqualTo(Path.of("./peer-data/tx_queue.db"));
    assertThat(settings.name()).isEqualTo("é😀");
  }

  @Test
  void quotedNullIsAText() throws Exception {
    assertThat(load("peer.yaml", "node-id: 'Null'").settings().name()).isEqualTo("Null");
    assertThat(load("peer.yaml", "node-id: \"~\"").settings().name()).isEqualTo("~");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://127.0.0.1:23001 ",
        " 127.0.0.1:23001",
        "HTTPS://127.0.0.1:23001",
        "https://127.0.0.1:23001/"
      })
  void addressesIgnoreBlanksAndCase(String text) throws Exception {
    assertThat(bootstrap(text)).containsExactly(BootstrapNode.parse("127.0.0.1:23001"));
  }

  @Test
  void peerIdMayBeInCapitals() throws Exception {
    String id = "47625BDD4F1FDD488E5E3618750A61588B1A3B5C6B141A0C9C9212DB06203CF2";

    assertThat(bootstrap("HTTPS://" + id + "@127.0.0.1:1").getFirst().pinned().orElseThrow().hex())
        .isEqualTo(id.toLowerCase(java.util.Locale.ROOT));
  }

  private List<BootstrapNode> bootstrap(String text) throws Exception {
    return load("peer.json", "{\"PeerDiscovery\": {\"BootstrapNodes\": [\"" + text + "\"]}}")
        .settings()
        .bootstrap();
  }

  @Test
  void valuesIgnoreSurroundingBlanks() throws Exception {
    Configuration configuration =
        load(
            "peer.json",
            """
            {"Enabled": "True ", "ListenPort": " 6001", "NodeId": "alder ",
             "NetworkAddress": {"ExternalAddress": "203.0.113.7 ", "PreferredProtocol": "ipv6 "},
             "Communication": {"ConnectionTimeout": "7 "}}
            """);

    assertThat(configuration.settings().port()).isEqualTo(6001);
    assertThat(configuration.settings().name()).isEqualTo("alder");
    assertThat(configuration.settings().externalHost()).isEqualTo("203.0.113.7");
    assertThat(configuration.settings().address().preferIpv6()).isTrue();
    assertThat(configuration.settings().connectTimeout()).isEqualTo(Duration.ofSeconds(7));
    assertThat(configuration.notInForce()).isEmpty();
  }

  /** Structure of the original service's current file. */
  @Test
  void fileOfTheOriginalServiceIsRead() throws Exception {
    Configuration configuration =
        load(
            "appsettings.json",
            """
            {"SystemRegister": {"GenesisFile": null}, "Kestrel": {"EndpointDefaults": {}},
             "AnythingElse": 1,
             "PeerService": {"NodeId": "", "EnableTls": false, "EnableMtls": false,
               "NetworkAddress": {"ExternalAddress": ""}, "SeedNodes": {"SeedNodes": []},
               "RegisterSync": {"HeartbeatIntervalSeconds": 30},
               "Security": {"CertificatePath": ""}}}
            """);

    assertThat(configuration.notInForce()).isEmpty();
    assertThat(configuration.ignored())
        .containsExactly(
            "SystemRegister",
            "Kestrel",
            "AnythingElse",
            "EnableTls",
            "EnableMtls",
            "SeedNodes",
            "RegisterSync");
  }

  @Test
  void seedNodesOfTheOriginalServiceAreRefusedWithTheirPlace() {
    assertThat(
            problems(
                "peer.json",
                "{\"PeerService\": {\"SeedNodes\": {\"SeedNodes\": [{\"Hostname\": \"a\"}]}}}"))
        .singleElement()
        .asString()
        .contains("expected: the same nodes in PeerDiscovery.BootstrapNodes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          enabled: false\\nnode-id:alder\\nlisten-port: 1     | peer.yaml:2: node-id:alder (expected: a space after the colon)
          enabled: false\\nnode-id:\\u00a0alder\\nlisten-port: 1 | peer.yaml:2: 'node-id:\\u00a0alder' (expected: an ordinary space)
          max-retries: 5 | did you mean Communication.MaxRetries or OfflineMode.MaxRetries?
          """)
  void messageNamesTheCause(String text, String message) {
    String file = text.replace("\\n", "\n").replace("\\u00a0", "\u00a0");
    assertThat(problems("peer.yaml", file)).singleElement().asString().contains(message);
  }

  @Test
  void valuesAreRepeatedOnOneShortLine() {
    assertThat(
            problems("peer.json", "{\"ListenPort\": \"1\\n\\u001b[31m" + "x".repeat(9_999) + "\"}"))
        .singleElement()
        .asString()
        .startsWith("peer.json:1: ListenPort: '1\\n\\u001b[31mxxx")
        .endsWith("xxx'... (10006 characters) (expected: 0..65535)");
  }

  @Test
  void longListOfMistakesIsCut() {
    String text =
        "a%d: 1\n"
            .repeat(200)
            .formatted(java.util.stream.IntStream.range(0, 200).boxed().toArray());
    assertThat(problems("peer.yaml", text)).hasSize(51).last().isEqualTo("and 150 more");
  }

  @Test
  void fileThatSetsNothingIsKnown() throws Exception {
    assertThat(load("peer.yaml", "").isFrom(folder.resolve("peer.yaml"))).isFalse();
    assertThat(load("peer.yaml", "node-id: a").isFrom(folder.resolve("peer.yaml"))).isTrue();
  }

  @Test
  void optionAndFileOverrideTheFolderVariable() throws Exception {
    ConfigOptions options = new ConfigOptions();
    options.defaultDataDir("SORCHA_PEER_DATA_DIR", "/srv/usual");
    Path file = Files.writeString(folder.resolve("peer.yaml"), "data-dir: /srv/file");

    assertThat(Configuration.of(options).settings().dataDir()).isEqualTo(Path.of("/srv/usual"));
    assertThat(Configuration.of(file, Map.of(), options).settings().dataDir())
        .isEqualTo(Path.of("/srv/file"));
    options.dataDir("--data-dir", Path.of("/srv/option"));
    assertThat(Configuration.of(options).settings().dataDir()).isEqualTo(Path.of("/srv/option"));
  }
}
