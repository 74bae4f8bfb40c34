package dev.sorcha.peer.app.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests to which URLs a command would send the network's key. No connection is opened. */
final class ConfidentialApiTest {

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:5002, true",
    "http://[::1]:5002, true",
    "http://localhost:5002, true",
    "https://node.example:5002, true",
    "http://192.0.2.1:5002, false",
    "http://127.0.0.1.example:5002, false"
  })
  void onlyTlsAndLoopbackAreConfidential(URI api, boolean confidential) {
    try (NodeClient client = new NodeClient(api, "token", "--api", null)) {
      assertThat(client.isConfidential()).isEqualTo(confidential);
    }
  }
}
