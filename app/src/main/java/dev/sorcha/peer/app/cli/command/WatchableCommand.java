package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * A command that {@code --watch} repeats. Every run has a new client, so it finds a restarted node.
 */
public abstract class WatchableCommand extends NodeCommand {

  private static final int MAX_SECONDS = 3_600;

  private final WatchOption watch = new WatchOption();

  private static final class WatchOption {
    @Option(
        names = "--watch",
        paramLabel = "SECONDS",
        arity = "0..1",
        fallbackValue = "2",
        description = "Refresh every SECONDS, 1..3600 (without a number: 2), until ^C.")
    private int seconds;
  }

  @Override
  protected final void configure(CommandLine parser) {
    parser.addMixin("watch", watch);
    super.configure(parser);
  }

  /** Runs the command until it throws or its output is closed, and returns the last exit code. */
  @Override
  public final Integer call()
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    if (watch.seconds < 0 || watch.seconds > MAX_SECONDS) {
      throw new CommandFailed(
          ExitCode.USAGE, "--watch: " + watch.seconds + " (expected: 1..3600 seconds)");
    }
    int exitCode = super.call();
    // checkError flushes, and reports a pipe whose reader has exited.
    while (watch.seconds > 0 && !console().out().checkError()) {
      Thread.sleep(watch.seconds * 1_000L);
      // A terminal is cleared. In other output, an empty line separates the runs.
      console().out().print(console().colour() ? "\u001b[H\u001b[2J" : "\n");
      exitCode = super.call();
    }
    return exitCode;
  }
}
