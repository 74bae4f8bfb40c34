package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the manual page, which the packages install, or the manual's page of commands. */
@Command(
    name = "manual",
    description = "Print the help of all commands as a manual page.",
    footerHeading = "%nExample%n",
    footer = "  sorcha-peer manual | man -l -")
final class ManualCommand extends Subcommand {

  @Spec private @Nullable CommandSpec spec;

  @Option(names = "--markdown", description = "Print Markdown instead.")
  private boolean markdown;

  @Override
  protected int run() {
    CommandSpec program = Objects.requireNonNull(spec).root();
    console().out().print(markdown ? CommandReference.of(program) : ManualPage.of(program));
    return ExitCode.OK;
  }
}
