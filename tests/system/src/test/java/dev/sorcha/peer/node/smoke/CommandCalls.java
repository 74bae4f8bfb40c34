package dev.sorcha.peer.node.smoke;

import dev.sorcha.peer.app.cli.CliNames;
import dev.sorcha.peer.node.released.Program;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs commands. A call is a line of the form {@code EXIT_CODE ARGUMENTS}. */
final class CommandCalls {

  private static final int MAX_PROCESSES = Math.min(4, Runtime.getRuntime().availableProcessors());

  private final Map<String, CommandSpec> commands = CliNames.commands();
  private final Program program;
  private final Observations seen;

  CommandCalls(Program program, Observations seen) {
    this.program = program;
    this.seen = seen;
  }

  /** Returns all commands, except those that only list their subcommands. */
  List<String> required() {
    return commands.entrySet().stream()
        .filter(command ->
            command.getValue().subcommands().isEmpty()
                || command.getValue().findOption("--output") != null)
        .map(command -> "command " + command.getKey())
        .toList();
  }

  /** Runs the calls side by side, in any order, and waits for all of them. */
  void call(String calls) throws Exception {
    List<Callable<String>> tasks =
        seen.calls(calls).stream().<Callable<String>>map(call -> () -> output(call)).toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(MAX_PROCESSES)) {
      for (Future<String> task : threads.invokeAll(tasks)) {
        task.get();
      }
    }
  }

  /** Runs one call and returns its output. */
  String output(String call) throws Exception {
    String[] parts = seen.calls(call).getFirst().split(" +", 2);
    Program.Run run = program.start(parts[1]);
    int exitCode = run.exitCode();
    String name = "command " + commandOf(parts[1]);
    seen.called.add(name);
    seen.expect(call, parts[0], exitCode, run.err() + run.out());
    if (parts[1].contains("--output json") || name.equals("command dead export")) {
      // This throws unless the output is JSON.
      JsonMapper.shared().readerFor(JsonNode.class).readValues(run.out()).readAll();
    }
    return run.out();
  }

  private String commandOf(String arguments) {
    return commands.keySet().stream()
        .filter(name -> (arguments + " ").startsWith(name + " "))
        .max(Comparator.comparingInt(String::length))
        .orElseThrow(() -> new AssertionError("no such command: " + arguments));
  }
}
