package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the manual page, which the packages install. */
@Command(
    name = "manual",
    description = "Print the help of all commands as a manual page.",
    footerHeading = "%nExample%n",
    footer = "  sorcha-peer manual | man -l -")
final class ManualCommand extends Subcommand {

  @Spec private @Nullable CommandSpec spec;

  @Override
  protected int run() {
    console().out().print(ManualPage.of(Objects.requireNonNull(spec).root()));
    return ExitCode.OK;
  }
}
