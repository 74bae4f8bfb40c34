package dev.sorcha.peer.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.cli.terminal.Console;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

/** Tests that a call means the same with and without picocli. */
final class PlainCallTest {

  private static final Map<String, String> ENVIRONMENT =
      Map.of("SORCHA_PEER_DATA_DIR", "/from/variable", "SORCHA_PEER_API_CA", "ca.pem");

  private static Console console(Map<String, String> environment) {
    return new Console(
        InputStream.nullInputStream(),
        new PrintStream(OutputStream.nullOutputStream()),
        new PrintStream(OutputStream.nullOutputStream()),
        environment,
        false);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status",
        "status --data-dir a --output json",
        "status --data-dir=a=b --output=table",
        "status --api https://h:1 --api-ca c --token-file t",
        "health",
        "health --output text --data-dir x",
        "health --output json",
        "health --probe",
        "health --nagios --api 127.0.0.1:5002",
        "submit a b --data-dir x",
        "submit --output json a",
        "submit --output text a=b"
      })
  @Tag("system")
  void plainCallEqualsThatOfPicocli(String call) {
    for (Map<String, String> environment : List.of(ENVIRONMENT, Map.<String, String>of())) {
      Console console = console(environment);
      ParseResult parsed = Cli.commandLine(console).parseArgs(call.split(" "));

      Optional<Callable<Integer>> plain =
          PlainCall.of(console, call.split(" ")).map(PlainCall::command);

      assertThat(plain)
          .get()
          .usingRecursiveComparison()
          .ignoringFieldsOfTypes(Console.class, Instant.class)
          .isEqualTo(parsed.subcommand().commandSpec().userObject());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "peers",
        "status --help",
        "status x",
        "status --output yaml",
        "status --output JSON",
        "status --output",
        "status --output json --output json",
        "status --watch",
        "status --data-dir --api",
        "status --data-dir ~/node",
        "status --data-dir=",
        "status --probe",
        "health --probe --nagios",
        "health --probe --output json",
        "health --probe=true",
        "health --wait 3",
        "submit",
        "submit -",
        "submit --lines a",
        "submit -o json a"
      })
  void everythingElseIsLeftToPicocli(String call) {
    assertThat(PlainCall.of(console(Map.of()), call.split(" "))).isEmpty();
  }
}
