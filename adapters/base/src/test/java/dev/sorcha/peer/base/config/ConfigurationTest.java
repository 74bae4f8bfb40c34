package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigurationTest {

  @TempDir private Path folder = Path.of("");

  @Test
  void withoutAFileEveryKeyHasItsDefault() throws ConfigException {
    Configuration configuration = Configuration.of(new ConfigOptions());

    NodeSettings defaults =
        NodeSettings.defaults(configuration.settings().name(), Path.of("./peer-data"));
    assertThat(configuration.settings().address().asksOutside()).isTrue();
    assertThat(configuration.settings().address().portMapping()).isFalse();
    assertThat(configuration.settings().origins()).isEqualTo(configuration.origins());
    assertThat(
            configuration
                .settings()
                .with(changes -> {
                  changes.address = AddressSettings.NOBODY;
                  changes.origins = List.of();
                }))
        .isEqualTo(defaults);
    assertThat(configuration.enabled()).isTrue();
    assertThat(configuration.notInForce()).isEmpty();
    assertThat(configuration.origins()).allMatch(setting -> setting.origin().equals("default"));
  }

  @Test
  void readsTheOriginalServicesFile() throws Exception {
    Configuration configuration = load("appsettings.json", resource("original-appsettings.json"));

    NodeSettings settings = configuration.settings();
    assertThat(settings.port()).isEqualTo(5001);
    assertThat(settings.externalHost()).isEmpty();
    assertThat(settings.bootstrap()).containsExactly(BootstrapNode.parse("peer.sorcha.dev:5001"));
    assertThat(settings.membership().refreshInterval()).isEqualTo(Duration.ofMinutes(15));
    assertThat(settings.membership().maxPeers()).isEqualTo(1_000);
    assertThat(settings.membership().minHealthyPeers()).isEqualTo(5);
    assertThat(settings.membership().maxConcurrentDiscoveries()).isEqualTo(10);
    assertThat(settings.membership().peerTimeout()).isEqualTo(Duration.ofSeconds(30));
    assertThat(settings.membership()).isEqualTo(MembershipConfig.DEFAULT);
    assertThat(settings.roles()).isEqualTo(Roles.DEFAULT);
    assertThat(settings.gossip().fanout()).isEqualTo(3);
    assertThat(settings.gossip().rounds()).isEqualTo(3);
    assertThat(settings.gossip().maxTransactionBytes()).isEqualTo(10 << 20);
    assertThat(settings.outbox().maxEntries()).isEqualTo(10_000);
    assertThat(settings.outbox().attempts()).isEqualTo(5);
    assertThat(settings.cacheTtl()).isEqualTo(Duration.ofHours(1));
    assertThat(settings.queueFile()).isEqualTo(Path.of("./data/tx_queue.db"));
    assertThat(settings.link().ladder()).isEqualTo(LadderConfig.DEFAULT);
    assertThat(settings.compression()).isTrue();
    assertThat(configuration.notInForce()).noneMatch(line -> line.contains("ConnectionTimeout"));
  }

  @Test
  void exampleIsTheOriginalFileWithoutOutsideHosts() throws Exception {
    Configuration original = load("appsettings.json", resource("original-appsettings.json"));
    Configuration example =
        load("example.json", Files.readString(Checkout.file("docs/examples/appsettings.json")));

    Map<String, String> expected = givenValues(original);
    expected.put("PeerDiscovery.BootstrapNodes", "");
    expected.put("NetworkAddress.StunServers", "");
    expected.put("NetworkAddress.HttpLookupServices", "");
    assertThat(givenValues(example)).isEqualTo(expected);
    assertThat(example.settings().address().forCore().sources()).isEmpty();
    assertThat(example.settings().bootstrap()).isEmpty();
    assertThat(example.notInForce()).isEmpty();
  }

  private static Map<String, String> givenValues(Configuration configuration) {
    Map<String, String> values = new TreeMap<>();
    configuration.origins().stream()
        .filter(setting -> !setting.origin().equals("default"))
        .forEach(setting -> values.put(setting.key(), setting.value()));
    return values;
  }

  @Test
  void anotherPauseOfTheCircuitBreakerTurnsTheRedialsOff() throws Exception {
    Configuration configuration =
        load("peer.yaml", "communication: {circuit-breaker-reset-minutes: 6}");

    assertThat(configuration.settings().membership().redialInterval()).isZero();
  }

  @Test
  void otherSectionsApplyBesideTheWrapper() throws Exception {
    Configuration configuration =
        load(
            "peer.yaml",
            "{PeerService: {}, Limits: {RequestsPerMinute: 7}, Retention: {Days: 30}}");

    assertThat(givenValues(configuration)).containsOnlyKeys("Limits.RequestsPerMinute");
    assertThat(configuration.ignored()).containsExactly("Retention");
  }

  @ParameterizedTest
  @ValueSource(strings = {"example.org", "1.2.3.4:443", "2001:db8::1", "wss://example.org/peer"})
  void externalAddressMayBeANameWithAPortOrAUrl(String address) throws Exception {
    Configuration configuration =
        load("peer.yaml", "network-address: {external-address: '" + address + "'}");

    assertThat(configuration.settings().externalHost()).isEqualTo(address);
  }

  /** A wrong address does not stop a node, which can find the right one itself. */
  @ParameterizedTest
  @ValueSource(
      strings = {"1.2.3", "'1.2.3.4:0'", "0.0.0.0", "fe80::1", "'wss://hub/a b'", "'ws://hub/'"})
  void undialableExternalAddressIsIgnoredWithANote(String address) throws Exception {
    Configuration configuration =
        load("peer.yaml", "network-address: {external-address: " + address + "}");

    assertThat(configuration.settings().externalHost()).isEmpty();
    assertThat(configuration.notInForce().toString())
        .contains("NetworkAddress.ExternalAddress")
        .contains("others can dial");
  }

  @Test
  void frontEndsAreAddressesOrRanges() throws Exception {
    String yaml =
        "network-address: {front-ends: [10.0.4.7, 'fd00::/8'], front-end-header: ProxyProtocol}";

    FrontEndSettings frontEnds = load("peer.yaml", yaml).settings().address().frontEnds();

    assertThat(frontEnds.addresses()).hasToString("[10.0.4.7/32, fd00::/8]");
    assertThat(frontEnds.header()).isEqualTo(FrontEndSettings.Header.PROXY_PROTOCOL);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0/0", "10.0.0.0/33", "10.0.0.0/", "ingress", "10.0.0.1:80"})
  void invalidFrontEndIsRefused(String range) {
    assertThatThrownBy(() -> load("peer.yaml", "network-address: {front-ends: ['" + range + "']}"))
        .hasMessageContaining("a range such as");
  }

  @Test
  void addressSourcesCanBeSetAndTurnedOff() throws Exception {
    AddressSettings some =
        load(
                "peer.yaml",
                """
                network-address:
                  stun-servers: ['stun.example.org:3478']
                  http-lookup-services: []
                  preferred-protocol: IPv6
                  port-mapping: false
                """)
            .settings()
            .address();
    assertThat(some)
        .isEqualTo(
            new AddressSettings(
                List.of(PeerAddress.parse("stun.example.org:3478")), List.of(), false, true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "original-network-address.json",
        "original-gossip-protocol.json",
        "original-peer-discovery.json"
      })
  void readsOriginalSectionsAtTheRoot(String name) throws Exception {
    assertThat(load("peer.json", resource(name)).enabled()).isTrue();
  }

  @Test
  void notificationTimeoutIsInForce() throws Exception {
    Configuration configuration = load("peer.json", resource("original-gossip-protocol.json"));

    assertThat(configuration.settings().notificationTimeout()).isEqualTo(Duration.ofSeconds(5));
    assertThat(configuration.notInForce()).isEmpty();
  }

  @Test
  void readsOriginalSectionAboutCertificates() throws Exception {
    Configuration configuration = load("peer.json", resource("original-security.json"));
    SecuritySettings security = configuration.settings().security();
    assertThat(security.certificate()).contains(Path.of("./certs/peer.pfx"));
    assertThat(security.certificatePassword()).isEqualTo("secret");
    assertThat(security.trustedCas()).contains(Path.of("./certs/ca.crt"));
  }

  @Test
  void aPasswordIsNotRepeated() throws Exception {
    Configuration configuration = load("peer.yaml", "security: {certificate-password: hunter2}");
    assertThat(configuration.settings().security().certificatePassword()).isEqualTo("hunter2");
    assertThat(configuration.settings().toString()).doesNotContain("hunter2");
  }

  @Test
  void invitationFromAVariableIsNeverShown() throws Exception {
    Configuration configuration =
        Configuration.of(
            Map.of("PeerService__Security__Invitation", "acme:hunter2"), new ConfigOptions());

    assertThat(configuration.settings().security().join().invitation()).contains("acme:hunter2");
    assertThat(configuration.toString() + configuration.settings().security().join())
        .doesNotContain("hunter2");
    assertThat(problems("peer.yaml", "security: {invitation: [acme:hunter2]}"))
        .isNotEmpty()
        .noneMatch(it -> it.contains("hunter2"));
  }

  @Test
  void waysToJoinExcludeEachOther() throws Exception {
    assertThat(problems("peer.yaml", "security: {invitation: x, invitation-file: y}"))
        .singleElement()
        .asString()
        .contains("only one");
    assertThat(problems("peer.yaml", "security: {authority-key: k}"))
        .singleElement()
        .asString()
        .contains("Security.AuthorityCertificate");
    assertThat(
            problems(
                "peer.yaml",
                "security: {invitation: x, authority-key: k, authority-certificate: c}"))
        .singleElement()
        .asString()
        .contains("needs no invitation");
  }

  @Test
  void readsListeners() throws Exception {
    Configuration configuration =
        load(
            "peer.yaml",
            """
            api-address: 0.0.0.0
            api-grpc-address: '::'
            telemetry-address: 10.0.0.1
            telemetry-tls: true
            api:
              certificate-path: tls.crt
              key-path: tls.key
              certificate-password: hunter2
              host-names: [Node-1.example.org, '2001:DB8::0:1']
              optional-host-names: [Node-1]
              path-prefix: /peers/node-1/
              tokens: tokens
            """);

    assertThat(configuration.settings().listeners())
        .isEqualTo(
            new ListenerSettings(
                "0.0.0.0",
                "::",
                "10.0.0.1",
                Optional.of(Path.of("tls.crt")),
                Optional.of(Path.of("tls.key")),
                "hunter2",
                List.of("node-1.example.org", "2001:db8::1"),
                "/peers/node-1",
                Optional.of(Path.of("tokens")),
                true,
                List.of("node-1")));
    assertThat(configuration.settings().toString() + configuration.origins())
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Retention  | Archive: true           | PeerService.Retention
          topics     | Other: 1, max-wait: 1h  | PeerService.Topics
          Securty    | Trust: ca               | PeerService.Security
          PeerServce | Security: {Trust: ca}   | PeerService
          """)
  void ignoredSectionThatWasMeantForTheNodeIsRefused(String name, String keys, String place)
      throws Exception {
    assertThat(problems("peer.yaml", "PeerService: {}\n%s: {%s}".formatted(name, keys)))
        .containsExactly(
            "peer.yaml:2: %s: the node would ignore this section (expected: its keys in %s)"
                .formatted(name, place));
  }

  @Test
  void otherProgramsMayHaveKeysLikeTheNodes() throws Exception {
    Configuration configuration =
        load(
            "peer.yaml",
            "{PeerService: {}, Cache: {Enabled: true, Size: 1}, App: {Tokens: a}, Topic: {Name:"
                + " b}}");

    assertThat(configuration.ignored()).containsExactly("Cache", "App", "Topic");
  }

  @Test
  void listenersOfAnotherProgramAreIgnored() throws Exception {
    Configuration configuration =
        load("appsettings.json", "{\"PeerService\": {}, \"Api\": {\"Url\": 1}, \"ApiAddress\": 2}");

    assertThat(configuration.ignored()).containsExactly("Api", "ApiAddress");
    assertThat(configuration.settings().listeners()).isEqualTo(ListenerSettings.DEFAULT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"PeerService\": {\"TransactionDistribution\": {\"FanoutFactor\": 7}}}",
        "{\"TransactionDistribution\": {\"fanoutFactor\": 7,},} // with a comment",
        "{\"GossipProtocol\": {\"fanout_factor\": \"7\"}}",
        "{\"GossipProtocol\": {\"FanoutFactor\": 7}, \"transaction-distribution\":"
            + " {\"FanoutFactor\": 7}}",
        "{\"PeerService\": {\"GossipProtocol\": {\"FanoutFactor\": 7}}, \"Logging\": {\"LogLevel\":"
            + " {}}}",
        "\uFEFF{\"GossipProtocol\": {\"FanoutFactor\": 7}}",
        "peer-service: {transaction-distribution: {fanout-factor: 7}}",
        "transaction-distribution:\n  fanout-factor: 7 # a comment\n",
        "gossip_protocol:\n  FANOUT_FACTOR: '7'\n",
        "gossip-protocol: {fanout-factor: '${FANOUT}'}",
        "gossip-protocol: {fanout-factor: '${NOT_SET:-7}'}",
        "gossip-protocol: {fanout-factor: '${EMPTY:-7}'}"
      })
  void oneKeyHasManySpellings(String text) throws Exception {
    assertThat(load("peer", text).settings().gossip().fanout()).isEqualTo(7);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "# nothing\n", "{}", "peer-service:\n", "{\"PeerService\": null}"})
  void anEmptyFileChangesNothing(String text) throws Exception {
    Configuration configuration = load("peer", text);

    assertThat(configuration.settings())
        .isEqualTo(Configuration.of(new ConfigOptions()).settings());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          listen-port: 70000 | peer:1: ListenPort: 70000 (expected: 0..65535)
          listen-port: many | peer:1: ListenPort: many (expected: 0..65535)
          listen-port: 50.5 | peer:1: ListenPort: 50.5 (expected: 0..65535)
          listen-port: [1] | peer:1: listen-port: a list (expected: 0..65535)
          listen-port: {a: 1} | peer:1: listen-port: names and values (expected: 0..65535)
          enabled: maybe | peer:1: Enabled: maybe (expected: true or false)
          listen-address: example.org | peer:1: ListenAddress: example.org (expected: an IP address
          network-address: {preferred-protocol: IPX} | IPX (expected: IPv4 or IPv6)
          network-address: 7 | peer:1: network-address: 7 (expected: names and values)
          peer-discovery: {bootstrap-nodes: 'a:1'} | bootstrap-nodes: a:1 (expected: a list of HOST:PORT
          peer-discovery: {bootstrap-nodes: [peer.example.org]} | peer.example.org (expected: HOST:PORT
          peer-discovery: {bootstrap-nodes: [[a]]} | an entry that is not a text
          peer-discovery: {refresh-interval-minutes: 0} | (expected: 1s..1d, a number of minutes or with a unit
          peer-discovery: {refresh-interval-minutes: 15min} | RefreshIntervalMinutes: 15min (expected:
          peer-discovery: {peer-timeout-seconds: 99ms} | PeerTimeoutSeconds: 99ms (expected: 100ms..1h, a number of seconds
          peer-discovery: {failure-threshold: 0} | FailureThreshold: 0 (expected: 1..100)
          peer-discovery: {feeler-interval-seconds: often} | FeelerIntervalSeconds: often (expected: 100ms..1d
          peer-discovery: {bootstrap-retry-minutes: 2d} | BootstrapRetryMinutes: 2d (expected: 1s..1d, a number of minutes
          topics: {priority: alarm} | priority: alarm (expected: a list in which each entry is a topic
          roles: Full | peer:1: roles: Full (expected: a list of ReadOnly or Full or Bootstrap)
          roles: [Leader] | peer:1: Roles: Leader (expected: ReadOnly or Full or Bootstrap)]
          roles: [] | peer:1: Roles: an empty list (expected: at least one of ReadOnly, Full and Bootstrap)
          roles: [ReadOnly, Full] | peer:1: Roles: ReadOnly, Full (expected: ReadOnly or Full: a full node relays
          transaction-distribution: {max-transaction-size: 10 Mb} | (expected: 1..67108864 bytes, or with a unit
          offline-mode: {queue-persistence: false} | (expected: true: accepted transactions must survive a crash
          security: {require-mutual-tls: false} | (expected: true: the peer port always uses mutual TLS
          api-address: localhost | ApiAddress: localhost (expected: an IP address without a port)
          api: {host-names: ['a.example.org:5002']} | a.example.org:5002 (expected: a host name or an IP address
          api: {host-names: ['10.0.0.256']} | 10.0.0.256 (expected: a host name or an IP address
          api: {path-prefix: node-1} | node-1 (expected: a path such as /node-1
          api: {path-prefix: /a/../b} | /a/../b (expected: a path such as /node-1
          node-id: '${NOT_SET}' | node-id: ${NOT_SET} is not set (expected: an environment variable
          listen-prot: 1 | peer:1: listen-prot: unknown key (did you mean ListenPort?)
          peer-discovry: {} | peer-discovry: unknown key (did you mean PeerDiscovery?)
          transaction-distribution: {fanout: 3} | unknown key (expected: one of FanoutFactor, GossipRounds
          transaction-distribution: {fanout-facter: 3} | (did you mean FanoutFactor?)
          security: {trusted-ca: x} | Security.trusted-ca: unknown key (did you mean TrustedCAs?)
          bootstrap-nodes: [] | bootstrap-nodes: unknown key (did you mean PeerDiscovery.BootstrapNodes?)
          wholly-different: 1 | wholly-different: unknown key (expected: one of Enabled, NodeId
          peer-service: {logging: {}} | logging: unknown key
          - a list | peer:1: no keys (expected: names and values)
          'a: 1\\nb: [' | peer:2:
          '{"a": }' | peer:1:
          '{"a": 1' | peer:1: Unexpected end-of-input: expected close marker for Object]
          'a: [1' | peer:1: while parsing a flow sequence, expected ',' or ']'
          a: &x 1 | unknown key
          node-id: *x | an alias (expected: the value itself)
          'a: 1\\n---\\nb: 2' | text after the end of the document (expected: one document)
          """)
  void invalidValuesAreRefused(String text, String message) throws Exception {
    assertThat(problems("peer", text.replace("\\n", "\n")).toString()).contains(message);
  }

  @Test
  void reportsAllErrorsWithTheirLines() throws Exception {
    List<String> problems =
        problems(
            "peer.yaml",
            """
            listen-port: 70000
            peer-discovery:
              min-healthy-peer: 1
              max-peers-in-list: 0
            """);

    assertThat(problems)
        .hasSize(3)
        .anyMatch(problem -> problem.contains("peer.yaml:1: ListenPort: 70000"))
        .anyMatch(problem ->
            problem.contains("peer.yaml:3: PeerDiscovery.min-healthy-peer: unknown key")
                && problem.contains("did you mean MinHealthyPeers?"))
        .anyMatch(problem -> problem.contains("peer.yaml:4: PeerDiscovery.MaxPeersInList: 0"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "listen-port: 1\nListenPort: 2\n",
        "{\"ListenPort\": 1,\n\"listenPort\": 1}",
        "peer-discovery: {}\nPeerDiscovery: {}\n",
        "nobody-knows: 1\nnobody_knows: 1\n"
      })
  void aKeyGivenTwiceIsRefused(String text) throws Exception {
    assertThat(problems("peer", text).toString())
        .contains("peer:2: ", "duplicate key (first in peer:1)");
  }

  @Test
  void twoNamesOfOneKeyMustAgree() throws Exception {
    assertThat(
            problems(
                "peer.yaml",
                """
                transaction-distribution: {fanout-factor: 3}
                gossip-protocol: {fanout-factor: 4}
                """))
        .singleElement()
        .asString()
        .contains(
            "peer.yaml:2: GossipProtocol.fanout-factor: 4 (expected: 3, as in ", "peer.yaml:1");
  }

  @Test
  void sectionsOfOtherProgramsAreIgnored() throws Exception {
    Configuration configuration =
        load(
            "appsettings.json",
            "{\"Logging\": {\"LogLevel\": {\"Default\": \"Warning\"}}, \"AllowedHosts\": \"*\"}");

    assertThat(configuration.ignored()).containsExactly("Logging", "AllowedHosts");
  }

  @Test
  void timesAndSizesTakeAUnit() throws Exception {
    Configuration configuration =
        load(
            "peer.yaml",
            """
            peer-discovery: {refresh-interval-minutes: 90s}
            transaction-distribution: {max-transaction-size: 64KiB, transaction-cache-ttl: 2h}
            """);

    assertThat(configuration.settings().membership().refreshInterval())
        .isEqualTo(Duration.ofSeconds(90));
    assertThat(configuration.settings().gossip().maxTransactionBytes()).isEqualTo(65_536);
  }

  @Test
  void checksAndRetriesCanBeShort() throws Exception {
    MembershipConfig membership =
        load(
                "peer.yaml",
                """
                peer-discovery:
                  refresh-interval-minutes: 2s
                  peer-timeout-seconds: 100ms
                  failure-threshold: 1
                  feeler-interval-seconds: 500ms
                  bootstrap-retry-minutes: 1s
                """)
            .settings()
            .membership();

    assertThat(membership)
        .isEqualTo(
            MembershipConfig.DEFAULT
                .withRefreshInterval(Duration.ofSeconds(2))
                .withRedialInterval(Duration.ZERO)
                .withPeerTimeout(Duration.ofMillis(100))
                .withFailureThreshold(1)
                .withFeelerInterval(Duration.ofMillis(500))
                .withBootstrapRetryMax(Duration.ofSeconds(1)));
  }

  @Test
  void numbersUseTheUnitInTheKeysName() throws Exception {
    MembershipConfig membership =
        load(
                "peer.json",
                "{\"PeerDiscovery\": {\"PeerTimeoutSeconds\": 7, \"FeelerIntervalSeconds\": 8,"
                    + " \"BootstrapRetryMinutes\": 9}}")
            .settings()
            .membership();

    assertThat(membership.peerTimeout()).isEqualTo(Duration.ofSeconds(7));
    assertThat(membership.feelerInterval()).isEqualTo(Duration.ofSeconds(8));
    assertThat(membership.bootstrapRetryMax()).isEqualTo(Duration.ofMinutes(9));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"PeerService": {"Roles": ["ReadOnly"]}} | false | false
          roles: [read-only, bootstrap]            | false | true
          roles: [full]                            | true  | false
          roles: [Bootstrap]                       | true  | true
          roles: [Full, Bootstrap]                 | true  | true
          """)
  void readsRoles(String text, boolean distributes, boolean registers) throws Exception {
    assertThat(load("peer", text).settings().roles()).isEqualTo(new Roles(distributes, registers));
  }

  @Test
  void invalidRolesCauseOneError() throws Exception {
    assertThat(problems("peer.yaml", "roles: [Leader]")).hasSize(1);
  }

  @Test
  void theThresholdForChunksIsThatOfTheProtocol() throws Exception {
    Configuration configuration =
        load(
            "peer.yaml",
            "transaction-distribution: {max-transaction-size: 4MiB, streaming-threshold: 2MiB}");

    assertThat(configuration.settings().gossip().maxTransactionBytes()).isEqualTo(4 << 20);
    assertThat(configuration.notInForce())
        .singleElement()
        .asString()
        .contains("StreamingThreshold: 2097152 (expected: 1048576)");
  }

  @Test
  void bootstrapNodesMayNameTheirKey() throws Exception {
    String id = "ab".repeat(32);
    Configuration configuration =
        load(
            "peer.yaml",
            "peer-discovery: {bootstrap-nodes: ['"
                + id
                + "@h:1', 'https://"
                + id
                + "@h:1', '[::1]:2']}");

    BootstrapNode pinned = BootstrapNode.parse(id + "@h:1");
    assertThat(configuration.settings().bootstrap())
        .containsExactly(pinned, pinned, BootstrapNode.parse(new PeerAddress("::1", 2).toString()));
  }

  @Test
  void nodeCanBeDisabled() throws Exception {
    assertThat(load("peer.yaml", "enabled: false").enabled()).isFalse();
  }

  @Test
  void optionsOverrideTheFileAndValuesHaveOrigins() throws Exception {
    ConfigOptions options = new ConfigOptions();
    options.port("--port", 6001);
    options.bootstrap("--bootstrap", List.of("option.example.org:1"));
    Path file =
        write(
            "peer.yaml",
            "listen-port: 5555\nnode-id: alder\npeer-discovery: {bootstrap-nodes: [file:1]}\n");

    Configuration configuration = Configuration.of(file, Map.of(), options);

    assertThat(configuration.settings().port()).isEqualTo(6001);
    assertThat(configuration.settings().bootstrap())
        .containsExactly(BootstrapNode.parse("option.example.org:1"));
    assertThat(configuration.origin("ListenPort"))
        .contains(new Setting("ListenPort", "6001", "--port", "5001"));
    assertThat(configuration.origin("NodeId"))
        .contains(new Setting("NodeId", "alder", file + ":2", ""));
    assertThat(configuration.origin("ApiPort"))
        .contains(new Setting("ApiPort", "5002", "default", "5002"));
  }

  @Test
  void aBadOptionIsRefusedByItsName() {
    ConfigOptions options = new ConfigOptions();

    assertThatThrownBy(() -> options.port("--port", 70_000))
        .hasMessage("--port: 70000 (expected: 0..65535)");
    assertThatThrownBy(() -> options.bootstrap("--bootstrap", List.of("nowhere")))
        .hasMessageStartingWith("--bootstrap: nowhere (expected: HOST:PORT");
  }

  @Test
  void missingFileIsNamed() {
    Path missing = folder.resolve("missing.yaml");

    assertThatThrownBy(() -> Configuration.of(missing, Map.of(), new ConfigOptions()))
        .isInstanceOf(ConfigException.class)
        .hasMessage(missing + ": no such file (expected: a configuration file)");
  }

  @Test
  void byteOrderMarkDecidesTheEncoding() throws Exception {
    byte[] text = "# Büro\nListenPort: 70000".getBytes(StandardCharsets.UTF_16);
    Path file = Files.write(folder.resolve("peer.yaml"), text);

    assertThatThrownBy(() -> Configuration.of(file, Map.of(), new ConfigOptions()))
        .hasMessageContaining("70000");
  }

  @Test
  void invalidJsonIsNotBlamedOnTheParsersSettings() throws Exception {
    Path file = Files.writeString(folder.resolve("appsettings.json"), "{\"Port\": NaN}");

    assertThatThrownBy(() -> Configuration.of(file, Map.of(), new ConfigOptions()))
        .hasMessageContaining("'NaN'")
        .hasMessageNotContaining("Feature");
  }

  @Test
  void binaryFileIsRefused() throws Exception {
    Path file = Files.write(folder.resolve("peer.yaml"), new byte[] {(byte) 0xff, (byte) 0xfe, 0});

    assertThatThrownBy(() -> Configuration.of(file, Map.of(), new ConfigOptions()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("not UTF-8");
  }

  @Test
  void endlessFileIsRefused() throws Exception {
    Path file = Files.write(folder.resolve("peer.yaml"), new byte[(1 << 20) + 1]);

    assertThatThrownBy(() -> Configuration.of(file, Map.of(), new ConfigOptions()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("1048577 bytes (expected: at most 1048576)");
  }

  @Test
  void endlessPipeIsRefused() throws Exception {
    Path pipe = folder.resolve("pipe.yaml");
    Command.of("mkfifo", pipe).succeed();
    Thread writer =
        Thread.ofPlatform()
            .daemon()
            .start(() -> {
              try (OutputStream out = Files.newOutputStream(pipe)) {
                while (true) {
                  out.write(new byte[8_192]);
                }
              } catch (IOException readerHasLeft) {
                return;
              }
            });

    assertThatThrownBy(() -> Configuration.of(pipe, Map.of(), new ConfigOptions()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("too large");
    writer.join();
  }

  @Test
  void deepNestingIsRefused() throws Exception {
    assertThat(problems("peer.json", "{\"a\":".repeat(100_000)).toString())
        .contains("peer.json:1: ");
  }

  private Configuration load(String name, String text) throws ConfigException, IOException {
    return Configuration.of(
        write(name, text),
        Map.of("FANOUT", "7", "EMPTY", "", "PEER_CERT_PASSWORD", "secret"),
        new ConfigOptions());
  }

  /** Returns the errors, with the name of the file instead of its path. */
  private List<String> problems(String name, String text) throws IOException {
    write(name, text);
    ConfigException wrong =
        Objects.requireNonNull(
            catchThrowableOfType(ConfigException.class, () -> load(name, text)), "no problem");
    return wrong.problems().stream().map(p -> p.replace(folder + "/", "")).toList();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = ConfigurationTest.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
