package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class ConfigSchemaTest {

  private static final JsonNode SCHEMA = new JsonMapper().readTree(ConfigSchema.text());
  private static final JsonNode DEFINITIONS = SCHEMA.path("definitions");

  static List<Key<?>> keys() {
    return Keys.ALL;
  }

  @ParameterizedTest
  @MethodSource("keys")
  void everyKeyHasDescriptionAndDefault(Key<?> key) {
    JsonNode found = DEFINITIONS.path(key.path());

    assertThat(found.path("description").asString("")).isNotBlank().doesNotStartWith(" (");
    assertThat(found.has("default")).isEqualTo(key.list() || !key.fallback().isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "TransactionDistribution, TransactionCacheTTL",
    "TransactionDistribution, transactionCacheTTL",
    "TransactionDistribution, transaction-cache-ttl",
    "TransactionDistribution, transaction_cache_ttl",
    "Security, trusted-cas",
    "Security, TrustedCAs",
    "node, peer-discovery",
    "node, GossipProtocol",
    "node, Logging",
    "node, EnableTls"
  })
  void everySpellingIsAcceptedOnce(String section, String name) {
    assertThat(rulesFor(section, name)).isEqualTo(1);
  }

  @Test
  void unknownNameIsRefused() {
    assertThat(rulesFor("PeerDiscovery", "min-healthy-peer")).isZero();
    assertThat(DEFINITIONS.path("PeerDiscovery").path("additionalProperties").asBoolean(true))
        .isFalse();
  }

  /** Returns the number of rules that an editor applies to a name. */
  private static long rulesFor(String section, String name) {
    JsonNode object = DEFINITIONS.path(section);
    Set<Map.Entry<String, JsonNode>> patterns = object.path("patternProperties").properties();
    return (object.path("properties").has(name) ? 1 : 0)
        + patterns.stream().filter(pattern -> name.matches(pattern.getKey())).count();
  }
}
