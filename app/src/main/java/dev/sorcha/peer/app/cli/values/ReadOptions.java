package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that read a table once, and their rule for an incomplete one. */
final class ReadOptions {

  static final String ORIGIN_HELP =
      "The node that writes the table, by certified name or full ID (default: this node).";

  static final String INCOMPLETE_HELP =
      "An incomplete table may lack keys or have outdated ones. Without --allow-incomplete, it is"
          + " printed only as JSON, which says so, and the exit status is 1.";

  @Option(names = "--origin", paramLabel = "MEMBER", description = ORIGIN_HELP)
  private @Nullable String origin;

  @Option(names = "--allow-incomplete", description = "Accept an incomplete table, with a warning.")
  private boolean allowsIncomplete;

  @Nullable String origin() {
    return origin;
  }

  /** Fails for an incomplete table, or warns of it if the user accepts that. */
  void check(ShownTable table, Console console) throws CommandFailed {
    if (table.facts().complete()) {
      return;
    }
    String warning =
        "the table %s is incomplete until this node stores its next snapshot: keys may be missing or outdated"
            .formatted(table.name());
    if (!allowsIncomplete) {
      throw new CommandFailed(ExitCode.FAILED, warning + "; --allow-incomplete accepts that");
    }
    console.say(warning);
  }
}
