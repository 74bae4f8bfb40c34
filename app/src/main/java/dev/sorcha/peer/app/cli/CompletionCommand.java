package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a completion script for a shell. */
@Command(
    name = "completion",
    description = "Print a script that completes commands and options in a shell.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer completion bash \\",
      "      > ~/.local/share/bash-completion/completions/sorcha-peer",
      "  source <(sorcha-peer completion zsh)       in ~/.zshrc, after compinit",
      "  sorcha-peer completion fish > ~/.config/fish/completions/sorcha-peer.fish"
    })
final class CompletionCommand extends Subcommand {

  /** Supported shells. */
  private enum Shell {
    BASH,
    ZSH,
    FISH;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final String PROGRAM = "sorcha-peer";

  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "bash|zsh|fish", description = "Shell to write the script for.")
  private Shell shell = Shell.BASH;

  @Override
  protected int run() {
    CommandLine root = Objects.requireNonNull(spec).root().commandLine();
    console()
        .out()
        .print(
            switch (shell) {
              case BASH -> AutoComplete.bash(PROGRAM, root);
              case ZSH ->
                  "autoload -U +X bashcompinit && bashcompinit\n"
                      + AutoComplete.bash(PROGRAM, root);
              case FISH -> fish(root);
            });
    return ExitCode.OK;
  }

  private static String fish(CommandLine root) {
    StringBuilder out = new StringBuilder();
    root.getSubcommands()
        .forEach((name, command) -> {
          CommandSpec one = command.getCommandSpec();
          out.append(
              "complete -c %s -f -n __fish_use_subcommand -a %s -d %s%n"
                  .formatted(PROGRAM, name, quoted(one.usageMessage().description()[0])));
          for (OptionSpec option : one.options()) {
            String longest = option.longestName();
            if (longest.startsWith("--")) {
              out.append(
                  "complete -c %s -n '__fish_seen_subcommand_from %s' -l %s%s%n"
                      .formatted(
                          PROGRAM,
                          name,
                          longest.substring(2).toLowerCase(Locale.ROOT),
                          option.description().length == 0
                              ? ""
                              : " -d " + quoted(option.description()[0])));
            }
          }
        });
    return out.toString();
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "").replace("'", "") + "'";
  }
}
