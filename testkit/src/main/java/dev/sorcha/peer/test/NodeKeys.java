package dev.sorcha.peer.test;

import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The configuration keys that a test has set for all nodes of its network. */
final class NodeKeys {

  /** The network chooses these, so that it can find, separate and delete its nodes. */
  private static final List<String> RESERVED =
      List.of(
          "NodeId",
          "DataDir",
          "ListenAddress",
          "ListenPort",
          "ApiPort",
          "ApiGrpcPort",
          "TelemetryPort",
          "PeerDiscovery.BootstrapNodes",
          "OfflineMode.PersistencePath");

  private final Map<String, String> variables = new ConcurrentHashMap<>();

  void set(String key, String value) {
    String variable = Configuration.variableOf(key);
    Configuration alone = read(Map.of(variable, value), new ConfigOptions());
    if (RESERVED.stream().anyMatch(alone::isSet)) {
      throw new IllegalArgumentException(key + ": the test network chooses this value itself");
    }
    variables.put(variable, value);
  }

  /** Returns the defaults with the set keys, which alone have an origin. */
  NodeSettings settingsOf(String name, Path dataFolder) {
    ConfigOptions options = new ConfigOptions();
    options.name("name", name);
    options.dataDir("dataFolder", dataFolder);
    Configuration configuration = read(variables, options);
    return configuration
        .withoutDefaultServers()
        .with(changes ->
            changes.origins =
                changes.origins.stream()
                    .filter(it -> configuration.isSet(it.key()) && !RESERVED.contains(it.key()))
                    .toList());
  }

  private static Configuration read(Map<String, String> variables, ConfigOptions options) {
    try {
      return Configuration.of(variables, options);
    } catch (ConfigException wrong) {
      throw new IllegalArgumentException(wrong.getMessage(), wrong);
    }
  }
}
