package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.terminal.Console;
import java.nio.file.Path;

/**
 * What a newcomer can try next. Commands show these only on a terminal, so that the output that
 * scripts and logs get stays the same.
 */
public final class NextSteps {

  public static final String RUN = "start the node, for example with 'sorcha-peer run'";
  public static final String INVITE =
      "invite a member with 'sorcha-peer network invite --name NAME'";
  public static final String PUBLISH =
      "publish a message with 'sorcha-peer publish greetings hello'";
  public static final String SUBSCRIBE = "read it with 'sorcha-peer subscribe greetings --after 0'";

  private NextSteps() {}

  /** Prints the steps on standard error, with the options that select the node in this folder. */
  public static void print(Console console, Path folder, String... steps) {
    if (!console.colour()) {
      return;
    }
    console.out().flush();
    console.err().println("Next steps:");
    for (String step : steps) {
      console.err().println("  " + NodeOptions.of(folder).hints().in(step));
    }
  }
}
