package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that only groups its subcommands. */
public abstract class CommandGroup extends Subcommand {

  @Spec private @Nullable CommandSpec spec;

  /** Prints the help as an error, because no subcommand was given. */
  @Override
  protected final int run() {
    CommandLine parser = Objects.requireNonNull(spec).commandLine();
    parser.usage(parser.getErr());
    return ExitCode.USAGE;
  }
}
