package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.sorcha.peer.core.model.BootstrapNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvironmentKeysTest {

  private static final List<BootstrapNode> TWO_NODES =
      List.of(BootstrapNode.parse("a.example:5001"), BootstrapNode.parse("[2001:db8::1]:5001"));

  @TempDir private Path folder = Path.of("");

  private static Configuration load(Map<String, String> environment) throws ConfigException {
    return Configuration.of(environment, new ConfigOptions());
  }

  private static List<String> problems(Map<String, String> environment) {
    return Objects.requireNonNull(
            catchThrowableOfType(ConfigException.class, () -> load(environment)), "no problem")
        .problems();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PeerService__TransactionDistribution__FanoutFactor",
        "PEERSERVICE__TRANSACTIONDISTRIBUTION__FANOUTFACTOR",
        "PeerService__transaction_distribution__fanout_factor",
        "PeerService__GossipProtocol__FanoutFactor",
        "PeerService:TransactionDistribution:FanoutFactor"
      })
  void everySpellingOfTheOriginalSetsTheKey(String name) throws ConfigException {
    Configuration configuration = load(Map.of(name, "7"));

    assertThat(configuration.settings().gossip().fanout()).isEqualTo(7);
    assertThat(configuration.origin("TransactionDistribution.FanoutFactor"))
        .hasValueSatisfying(setting -> assertThat(setting.origin()).isEqualTo(name));
    assertThat(configuration.fromEnvironment()).isEqualTo(1);
  }

  @Test
  void optionsOverrideEnvironmentAndEnvironmentOverridesFile() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("peer.yaml"), "listen-port: 1\napi-port: 1\ntelemetry-port: 1");
    ConfigOptions options = new ConfigOptions();
    options.port("--port", 3);

    NodeSettings settings =
        Configuration.of(
                file, Map.of("PeerService__ListenPort", "2", "PeerService__ApiPort", "2"), options)
            .settings();

    assertThat(List.of(settings.port(), settings.apiPort(), settings.telemetryPort()))
        .containsExactly(3, 2, 1);
  }

  @Test
  void listStandsInIndexedVariablesOrBetweenCommas() throws ConfigException {
    String key = "PeerService__PeerDiscovery__BootstrapNodes";

    assertThat(load(Map.of(key, "a.example:5001, [2001:db8::1]:5001,")).settings().bootstrap())
        .isEqualTo(TWO_NODES);
    assertThat(
            load(Map.of(key + "__10", "[2001:db8::1]:5001", key + "__2", "a.example:5001"))
                .settings()
                .bootstrap())
        .isEqualTo(TWO_NODES);
    assertThat(load(Map.of("PeerService__Roles__0", "ReadOnly")).settings().roles().toString())
        .isEqualTo(load(Map.of("PeerService__Roles", "read-only")).settings().roles().toString());
  }

  @Test
  void listReplacesTheListOfTheFile() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("peer.yaml"), "peer-discovery: {bootstrap-nodes: ['x:1', 'y:1']}");

    assertThat(
            Configuration.of(
                    file,
                    Map.of("PeerService__PeerDiscovery__BootstrapNodes__0", "z:1"),
                    new ConfigOptions())
                .settings()
                .bootstrap())
        .containsExactly(BootstrapNode.parse("z:1"));
  }

  @Test
  void bracketsSetAnEmptyList() throws ConfigException {
    assertThat(
            load(Map.of("PeerService__NetworkAddress__StunServers", "[]"))
                .settings()
                .address()
                .stunServers())
        .isEmpty();
  }

  @Test
  void emptyTextIsNoVariable() throws ConfigException {
    assertThat(load(Map.of("PeerService__ListenPort", "", "PeerService__NodeId", " ")).origins())
        .allMatch(setting -> setting.origin().equals("default"));
  }

  /** An unset variable behind these would move the node's key and transactions. */
  @ParameterizedTest
  @ValueSource(strings = {"PeerService__DataDir", "PeerService__OfflineMode__PersistencePath"})
  void emptyPathOfDataIsRefused(String name) {
    assertThat(problems(Map.of(name, ""))).singleElement().asString().startsWith(name + ": ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PeerService__PeerDiscovery__MinHealthyPeer|5|did you mean MinHealthyPeers?",
        "PeerService__FanoutFactor|3|did you mean TransactionDistribution.FanoutFactor?",
        "PeerService__HubNode__IsHubNode|true|HubNode: unknown key",
        "PeerService__SeedNodes__0|http://a:5500|PeerDiscovery.BootstrapNodes",
        "PeerService__PeerDiscovery|x|expected: names and values",
        "PeerService__ListenPort__0|1|expected: 0..65535",
        "PeerService__PeerDiscovery__BootstrapNodes__first|a:1|a list of HOST:PORT",
        "PeerService__PeerDiscovery__BootstrapNodes__0__1|a:1|a list of HOST:PORT",
        "PeerService__ListenPort|70000|70000 (expected: 0..65535)",
        "PeerService__|x|unknown key"
      })
  void mistakesNameTheirVariable(String name, String text, String expected) {
    assertThat(problems(Map.of(name, text)))
        .singleElement()
        .asString()
        .startsWith(name + ": ")
        .contains(expected);
  }

  @Test
  void twoVariablesForOneKeyAreRefused() {
    String key = "PeerService__PeerDiscovery__BootstrapNodes";
    assertThat(problems(Map.of(key, "a:1", key + "__0", "b:1")))
        .containsExactly(
            key + "__0: PeerDiscovery.BootstrapNodes: duplicate key (first in " + key + ")");
  }

  @Test
  void variablesOfOtherProgramsAreIgnored() throws ConfigException {
    Configuration configuration =
        load(
            Map.of(
                "PeerService", "x",
                "PEERSERVICE_PORT", "tcp://10.0.0.1:5001",
                "PEERSERVICE_SERVICE_HOST", "10.0.0.1",
                "TenantService__ListenPort", "1",
                "Logging__LogLevel__Default", "Debug",
                "ASPNETCORE_URLS", "http://+:8080",
                "PeerService__EnableTls", "false"));

    assertThat(configuration.fromEnvironment()).isZero();
    assertThat(configuration.ignored()).containsExactly("EnableTls");
  }

  @Test
  void passwordsAreHidden() throws ConfigException {
    String name = "PeerService__Security__CertificatePassword";

    assertThat(load(Map.of(name, "hunter2")).origins().toString()).doesNotContain("hunter2");
    assertThat(problems(Map.of(name, "hunter2\nx")).toString())
        .contains("(hidden)")
        .doesNotContain("hunter2");
  }
}
