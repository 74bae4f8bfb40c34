package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.app.cli.Cli;
import dev.sorcha.peer.app.cli.terminal.Console;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Output and exit code of a command for a node, which needs {@link TestNetwork#withApi}. */
record CommandRun(int exitCode, ByteArrayOutputStream written, String err) {

  static CommandRun of(TestNode node, String... arguments) {
    return of(node.dataFolder(), arguments);
  }

  static CommandRun of(Path dataFolder, String... arguments) {
    Stream<String> folder = Stream.of("--data-dir", dataFolder.toString());
    return of(Stream.concat(Stream.of(arguments), folder).toList());
  }

  static CommandRun of(List<String> arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
            InputStream.nullInputStream(),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            Map.of(),
            false);
    int code = Cli.run(console, arguments.toArray(String[]::new));
    return new CommandRun(code, out, err.toString(UTF_8));
  }

  String out() {
    return written.toString(UTF_8);
  }

  List<String> lines() {
    return out().lines().toList();
  }
}
