package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A file with what a released node reported. The first word of a line is its kind, and the README
 * beside the file explains the others.
 */
record RecordedReport(String commit, String name) {

  /** Returns the lines that begin with a match of this pattern. There must be at least one. */
  List<String> lines(String kinds) throws IOException {
    List<String> lines =
        Files.readAllLines(Checkout.file("tests/data").resolve(commit, name)).stream()
            .filter(it -> it.matches("(" + kinds + ") .*"))
            .toList();
    assertThat(lines).as("lines '%s' in %s", kinds, this).isNotEmpty();
    return lines;
  }

  /** Returns the words of those lines. */
  List<String[]> rows(String kinds) throws IOException {
    return lines(kinds).stream().map(line -> line.split(" +", -1)).toList();
  }

  List<String> column(String kinds, int index) throws IOException {
    return rows(kinds).stream().map(row -> row[index]).toList();
  }

  /**
   * Returns the settings of the lines {@code setting} for a node with a local API, which asks
   * nobody for its address.
   *
   * @param place gives the node's name, folder and bootstrap nodes
   */
  NodeSettings settings(NodeSettings place) throws IOException, ConfigException {
    Map<String, String> keys = new HashMap<>();
    rows("setting").forEach(row -> keys.put("PeerService__" + row[1].replace(".", "__"), row[2]));
    ConfigOptions options = new ConfigOptions();
    options.name("name", place.name());
    options.dataDir("folder", place.dataDir());
    return Configuration.of(keys, options)
        .settings()
        .with(it -> {
          it.listenHost = place.listenHost();
          it.anyPorts();
          it.localListeners = true;
          it.address = AddressSettings.NOBODY;
          it.bootstrap = place.bootstrap();
        });
  }

  /** Repeats the request of each line {@code retry}, which must not publish anything. */
  void assertRetriesAreRecognised(ReportedState state) throws Exception {
    for (String[] row : rows("retry")) {
      JsonNode response =
          state.send(state.publication(row[1], row[2], row[4]).header("Idempotency-Key", row[3]));
      assertThat(ReportedState.columns(response, "already", "firstNumber", "envelope"))
          .as(String.join(" ", row))
          .startsWith("true " + row[6] + " " + row[5]);
    }
  }
}
