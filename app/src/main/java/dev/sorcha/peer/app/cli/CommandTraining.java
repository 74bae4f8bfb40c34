package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.terminal.Console;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs short commands one after another, so that one start-up cache has the classes of all. Only
 * {@code build/train.sh} calls it.
 */
final class CommandTraining {

  private CommandTraining() {}

  /**
   * Asks a running node, and submits its {@code node.json}.
   *
   * @param arguments the last one is the node's folder
   */
  public static void main(String... arguments) {
    String folder = arguments[arguments.length - 1];
    Console console = Console.ofProcess();
    for (List<String> command :
        List.of(
            List.of("status"),
            List.of("status", "--output", "json"),
            List.of("health"),
            List.of("health", "--probe"),
            List.of("submit", folder + "/node.json"),
            List.of("peers"),
            List.of("outbox"),
            List.of("events"))) {
      Cli.run(
          console,
          Stream.concat(command.stream(), Stream.of("--data-dir", folder)).toArray(String[]::new));
    }
    Cli.run(console, "--help");
    Cli.run(console, "status", "--help");
  }
}
