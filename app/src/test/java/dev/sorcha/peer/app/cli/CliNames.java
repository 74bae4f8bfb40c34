package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.terminal.Console;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The program's commands, for tests in other packages. */
public final class CliNames {

  /** Where the site and the packages have {@link #referencePage}. */
  public static final String REFERENCE_PAGE = "docs/reference/commands.md";

  private CliNames() {}

  /** Returns each command and subcommand under the words that call it, such as "peers ban". */
  public static SortedMap<String, CommandSpec> commands() {
    PrintStream nowhere =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    Console console = new Console(InputStream.nullInputStream(), nowhere, nowhere, Map.of(), false);
    return CommandReference.commandsOf(Cli.commandLine(console).getCommandSpec());
  }

  /** Returns the manual's page of commands, which only the site and the packages have as a file. */
  public static String referencePage() {
    return CommandReference.of(Objects.requireNonNull(commands().get("manual")).root());
  }

  /** Returns the simulator's commands in the same way. The program passes their arguments on. */
  public static SortedMap<String, CommandSpec> simulatorCommands()
      throws ReflectiveOperationException {
    Method parser =
        Class.forName("dev.sorcha.peer.sim.SimulateCommand").getDeclaredMethod("commandLine");
    parser.setAccessible(true);
    CommandLine simulate = (CommandLine) parser.invoke(null);
    SortedMap<String, CommandSpec> found = new TreeMap<>();
    found.put("simulate", simulate.getCommandSpec());
    CommandReference.commandsOf(simulate.getCommandSpec())
        .forEach((name, command) -> found.put("simulate " + name, command));
    return found;
  }
}
