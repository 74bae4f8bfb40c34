package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The base class of all commands. A subclass declares its name, help and options with picocli's
 * annotations and does its work in {@link #run}.
 */
@Command(sortOptions = false)
public abstract class Subcommand implements Callable<Integer> {

  private @Nullable CommandContext context;

  /** Returns the parser of a command. The command and its subcommands get one context. */
  public static CommandLine parser(Class<?> command, Console console) {
    CommandLine parser = new CommandLine(command);
    setUp(parser, new CommandContext(console, new NodeOptions()));
    return parser;
  }

  private static void setUp(CommandLine parser, CommandContext context) {
    // The help of a subcommand lists its own options before those that it inherits.
    parser.getSubcommands().values().forEach(child -> setUp(child, context));
    if (parser.getCommand() instanceof Subcommand command) {
      command.context = context;
      command.configure(parser);
    }
  }

  /**
   * Adds what all commands of a kind have in common. Annotations on a base class would put these
   * options first in the help, and they belong last.
   */
  protected void configure(CommandLine parser) {
    UsageMessageSpec help = parser.getCommandSpec().mixinStandardHelpOptions(true).usageMessage();
    help.footer(Examples.fitted(help.footer()));
    if (help.footer().length > 0 && help.footerHeading().isEmpty()) {
      help.footerHeading("%n");
    }
  }

  /** Does the work and returns an {@link ExitCode}. */
  protected abstract int run()
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException;

  @Override
  public Integer call() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    return run();
  }

  final CommandContext context() {
    return Objects.requireNonNull(context, "the command has no context");
  }

  protected final Console console() {
    return context().console();
  }

  /** Returns the options that messages add to the commands that they recommend. */
  public final CommandHints hints() {
    return context().node().hints();
  }
}
