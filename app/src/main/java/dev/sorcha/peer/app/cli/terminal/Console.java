package dev.sorcha.peer.app.cli.terminal;

import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;

/**
 * Streams and environment of a command.
 *
 * @param in standard input
 * @param out standard output: data
 * @param err standard error: messages
 * @param environment of the process
 * @param colour whether standard output is a terminal that shows colours, and {@code NO_COLOR} is
 *     not set
 */
public record Console(
    InputStream in,
    PrintStream out,
    PrintStream err,
    Map<String, String> environment,
    boolean colour) {

  /** Returns the console of this process. */
  public static Console ofProcess() {
    Map<String, String> environment = System.getenv();
    return new Console(
        System.in,
        new AtomicPrintStream(new FileOutputStream(FileDescriptor.out)),
        new AtomicPrintStream(new FileOutputStream(FileDescriptor.err)),
        environment,
        wantsColour(environment)
            && Optional.ofNullable(System.console())
                .filter(java.io.Console::isTerminal)
                .isPresent());
  }

  /** Whether the environment allows escape codes and the terminal knows them. */
  static boolean wantsColour(Map<String, String> environment) {
    // https://no-color.org: any value but the empty one.
    return environment.getOrDefault("NO_COLOR", "").isEmpty()
        && !"dumb".equals(environment.get("TERM"));
  }

  /**
   * Returns a console for a node, which must not block when its output is not read.
   *
   * @param onDropped takes the number of lines that were dropped
   */
  public Console nonBlocking(LongConsumer onDropped) {
    return new Console(
        in,
        new AtomicPrintStream(new NonBlockingOutput("output", out, onDropped)),
        new AtomicPrintStream(new NonBlockingOutput("error-output", err, onDropped)),
        environment,
        colour);
  }

  /** Prints a line on standard output. A document or a tree is printed as JSON. */
  public void print(Object line) {
    eraseProgress();
    Object shown = line instanceof Document<?> document ? document.json() : line;
    out.println(shown instanceof JsonNode json ? CliJson.text(json) : shown);
  }

  /** Prints one message on standard error. */
  public void say(String message) {
    eraseProgress();
    out.flush();
    err.println("sorcha-peer: " + message);
  }

  /** Makes room for other output, if a terminal shows the line of a {@link Progress}. */
  public void eraseProgress() {
    if (err instanceof AtomicPrintStream terminal) {
      terminal.eraseStatus();
    }
  }

  /** Prints the reason of a failure on standard error. */
  public void say(Exception reason) {
    say(Objects.requireNonNullElse(reason.getMessage(), reason.toString()));
  }
}
