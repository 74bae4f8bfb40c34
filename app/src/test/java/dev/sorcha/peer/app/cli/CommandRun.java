package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Output and exit code of a command. */
public record CommandRun(int exitCode, ByteArrayOutputStream output, String err) {

  public static CommandRun of(String... arguments) {
    return withInput("", arguments);
  }

  /** Runs a command for the node of a data folder. */
  public static CommandRun in(Object dataDir, String... arguments) {
    Stream<String> folder = Stream.of("--data-dir", dataDir.toString());
    return of(Stream.concat(Stream.of(arguments), folder).toArray(String[]::new));
  }

  public static CommandRun withInput(String input, String... arguments) {
    return with(input, Map.of(), arguments);
  }

  /** Runs a command whose output is a terminal. */
  static CommandRun onTerminal(String... arguments) {
    return with("", Map.of(), true, arguments);
  }

  static CommandRun with(String input, Map<String, String> environment, String... arguments) {
    return with(input, environment, false, arguments);
  }

  private static CommandRun with(
      String input, Map<String, String> environment, boolean colour, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code;
    try (PrintStream outStream = new PrintStream(out, true, StandardCharsets.UTF_8);
        PrintStream errStream = new PrintStream(err, true, StandardCharsets.UTF_8)) {
      Console console =
          new Console(
              new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
              outStream,
              errStream,
              environment,
              colour);
      code = Cli.run(console, arguments);
    }
    return new CommandRun(code, out, err.toString(StandardCharsets.UTF_8));
  }

  /** Asserts that the command has exited with 0. */
  public CommandRun succeeded() {
    assertThat(exitCode).as(err).isZero();
    return this;
  }

  byte[] outBytes() {
    return output.toByteArray();
  }

  public String out() {
    return output.toString(StandardCharsets.UTF_8);
  }

  public List<String> lines() {
    return out().lines().toList();
  }
}
