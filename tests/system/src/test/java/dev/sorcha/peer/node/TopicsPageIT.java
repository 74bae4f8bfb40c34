package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.topics.envelope.Envelope;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verifier in {@code design/envelope.md} shares no code with the node, and agrees with it. */
@Tag("system")
final class TopicsPageIT {

  @ParameterizedTest
  @CsvSource({
    "valid-p256, true",
    "valid-altered-signature, true",
    "valid-rsa, true",
    "invalid-payload, false",
    "invalid-cut, false"
  })
  void verifierOfTheManualJudgesTheVector(String name, boolean isValid, @TempDir Path folder)
      throws Exception {
    String page = Checkout.read("design/envelope.md");
    String program = page.substring(page.indexOf("```js\n") + 6, page.lastIndexOf("```"));
    Path script = Files.writeString(folder.resolve("verify.cjs"), program);
    Path vector = Checkout.file("tests/data/envelopes/" + name + ".bin");

    Command.Ended node = Command.of("node", script, vector).run();

    assertThat(node.exitCode() == 0).as(node.output()).isEqualTo(isValid);
    assertThat(node.output())
        .contains(
            isValid ? Envelope.parse(Files.readAllBytes(vector)).key().hex() : "Error: invalid");
  }
}
