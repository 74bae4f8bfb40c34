package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.RunningNodes;
import dev.sorcha.peer.app.cli.command.NodeOptions;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.run.RunOptions;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Layout;
import dev.sorcha.peer.app.cli.terminal.OutputPipe;
import dev.sorcha.peer.app.input.Digits;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The program {@code sorcha-peer}. It runs a command, and turns its failures into messages and exit
 * codes.
 */
public final class Cli {

  private Cli() {}

  @Command(
      name = "sorcha-peer",
      description = {
        "Runs and operates a node of the Sorcha Peer Service. It finds peers, spreads",
        "transactions by gossip, falls back from gRPC to REST, and queues while offline."
      },
      versionProvider = VersionCommand.Provider.class,
      mixinStandardHelpOptions = true,
      synopsisHeading = "%nUsage: ",
      synopsisSubcommandLabel = "COMMAND",
      descriptionHeading = "%n",
      optionListHeading = "%nOptions%n",
      exitCodeListHeading = "%nExit codes%n",
      exitCodeList = {
        "0:done",
        "1:the answer is no, or an unexpected error",
        "2:invalid command line",
        "3:no node answers",
        "4:not found",
        "5:timed out, outcome unknown",
        "6:the node refused",
        "75:try again later: port in use, data folder locked, node busy",
        "78:the configuration is wrong",
        "130:interrupted"
      },
      footerHeading = "%nExamples%n",
      footer = {
        "  sorcha-peer run                          start a node in ./peer-data",
        "  sorcha-peer run --config appsettings.json",
        "                                           or start it with your settings",
        "  sorcha-peer submit --text 'order 1'      submit a transaction",
        "  sorcha-peer outbox                       see it wait for a peer",
        "  sorcha-peer run --data-dir ./second --bootstrap 127.0.0.1:5001 \\",
        "      --port 0 --api-port 0 --api-grpc-port 0 --telemetry-port 0",
        "                                           link a second node to the first",
        "  sorcha-peer peers                        see the second node",
        "  sorcha-peer list --data-dir ./second     see that the transaction arrived",
        "",
        "Run 'sorcha-peer COMMAND --help' for the options of a command.",
        "Add -o json to a command to get its result as JSON.",
        "'sorcha-peer config schema' describes every configuration key.",
        "The packages have the guides in share/doc/sorcha-peer/docs."
      })
  static final class Root implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    /** Without a command, the help is the error message. */
    @Override
    public Integer call() {
      CommandLine line = Objects.requireNonNull(spec).commandLine();
      line.usage(line.getErr());
      return ExitCode.USAGE;
    }
  }

  /**
   * Runs one command.
   *
   * @return the exit code
   */
  public static int run(Console console, String... args) {
    // Programs parse the output: Arabic and Persian locales would print other digits.
    Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    int code = execute(console, withHashesAsArguments(args));
    // A node flushes its own output, because a stopped reader would block the end of the process.
    if (args.length == 0 || !args[0].equals("run")) {
      console.eraseProgress();
      // A print stream hides its errors. A reader that has had enough, such as 'head', is not one.
      if (console.out().checkError() && code == ExitCode.OK && !OutputPipe.isBroken()) {
        console.say("standard output cannot be written to");
        code = ExitCode.FAILED;
      }
      console.err().flush();
    }
    return code;
  }

  /**
   * Keeps hashes from being read as options. A payload stays as it is, even if it looks like one.
   */
  private static String[] withHashesAsArguments(String... args) {
    String[] arguments = new String[args.length];
    for (int i = 0; i < args.length; i++) {
      boolean mayBePayload =
          args[0].equals("publish")
              || args[0].equals("values")
              || args[i].startsWith("--text=")
              || (i > 0 && args[i - 1].equals("--text"));
      arguments[i] = mayBePayload ? args[i] : Digits.asArgument(args[i]);
    }
    return arguments;
  }

  private static int execute(Console console, String... arguments) {
    if (RootHelp.isWanted(arguments)) {
      console.out().print(RootHelp.text(console.colour()));
      return ExitCode.OK;
    }
    return commandLine(console, arguments).execute(arguments);
  }

  /** Returns the parser for these arguments. Without arguments, it knows every command. */
  static CommandLine commandLine(Console console, String... arguments) {
    CommandLine root = new CommandLine(new Root());
    CommandCatalog.addTo(root, console, arguments);
    root.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> help.createHeading("%n"));
    root.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandCatalog::everydayList);
    return root.setOut(new PrintWriter(console.out(), true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8))
        .setColorScheme(Help.defaultColorScheme(console.colour() ? Help.Ansi.ON : Help.Ansi.OFF))
        .setUsageHelpWidth(Layout.WIDTH)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setDefaultValueProvider(option ->
            // The configuration of a node may name its folder, too.
            option instanceof OptionSpec named && !RunOptions.areIn(named.command())
                ? NodeOptions.variable(named.longestName(), console.environment())
                : null)
        // A file may be called @something.
        .setExpandAtFiles(false)
        .setParameterExceptionHandler((wrong, typed) -> reportUsageError(console, wrong, typed))
        .setExecutionExceptionHandler((failure, line, parsed) ->
            failure instanceof UsageException
                ? reportUsageError(console, new ParameterException(line, failure.getMessage()))
                : failed(
                    console,
                    failure,
                    line.getCommand() instanceof Subcommand command
                        ? command.hints()
                        : CommandHints.DEFAULT_FOLDER,
                    parsed.originalArgs().toArray(String[]::new)));
  }

  private static int reportUsageError(
      Console console, ParameterException wrong, String... arguments) {
    CommandSpec command = wrong.getCommandLine().getCommandSpec();
    if (wrong instanceof UnmatchedArgumentException unmatched) {
      String word = String.join(" ", unmatched.getUnmatched());
      String what =
          word.startsWith("-")
              ? "unknown option"
              : command.subcommands().isEmpty() ? "unexpected argument" : "unknown command";
      console.say(what + " '" + word + "'");
      Optional<String> meant = GuessedCommands.meantBy(arguments);
      if (meant.isPresent()) {
        console.err().println("Did you mean 'sorcha-peer " + meant.get() + "'?");
        console.err().println("See 'sorcha-peer " + meant.get() + " --help'.");
        return ExitCode.USAGE;
      }
      List<String> near = Suggestions.near(word, unmatched.getSuggestions());
      if (!near.isEmpty()) {
        console.err().println("Did you mean " + String.join(" or ", near) + "?");
      }
    } else {
      console.say(wrong);
    }
    console.err().println("See '" + command.qualifiedName() + " --help'.");
    return ExitCode.USAGE;
  }

  private static int failed(
      Console console, Exception failure, CommandHints hints, String... arguments) {
    return switch (failure) {
      case CommandFailed failed -> {
        console.say(hints.in(String.valueOf(failed.getMessage())));
        yield failed.exitCode();
      }
      case NodeUnreachable unreachable -> {
        console.say(hints.in(String.valueOf(unreachable.getMessage())));
        listRunningNodes(console, unreachable);
        yield unreachable.exitCode();
      }
      case ApiProblem problem -> {
        console.say(
            (problem.isFromProxy() ? "" : "the node refused: ")
                + hints.in(String.valueOf(problem.getMessage())));
        if (!problem.remedy().isEmpty()) {
          console.err().println("  " + hints.in(problem.remedy()));
        }
        yield problem.exitCode();
      }
      case Document.Mismatch mismatch -> {
        console.say("the node's response cannot be read: " + mismatch.getMessage());
        yield ExitCode.FAILED;
      }
      default -> {
        console.say("internal error in '" + String.join(" ", arguments) + "', please report it");
        failure.printStackTrace(console.err());
        yield ExitCode.FAILED;
      }
    };
  }

  private static void listRunningNodes(Console console, NodeUnreachable unreachable) {
    List<String> running = unreachable.isNotRunning() ? RunningNodes.lines() : List.of();
    if (!running.isEmpty()) {
      console.err().println("Nodes running on this machine:");
      running.forEach(console.err()::println);
    }
  }
}
