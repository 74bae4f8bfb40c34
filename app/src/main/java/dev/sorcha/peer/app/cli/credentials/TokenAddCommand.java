package dev.sorcha.peer.app.cli.credentials;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Creates a token and prints it, so that a redirection stores nothing else. */
@Command(
    name = "add",
    description = "Create a token and print it.",
    footer = {
      "read: transactions, deliveries and the node's state. submit: transactions and verdicts.",
      "operate: everything. publish:orders and read:stock.*: only the messages of these topics.",
      "subscriber:billing and subscriber:till-*: only these subscribers, whoever created them."
    })
final class TokenAddCommand extends Subcommand {

  @SuppressWarnings("NullAway.Init") // Picocli sets it.
  @ParentCommand
  private TokenCommand parent;

  @Parameters(paramLabel = "NAME", description = "Name of the application.")
  private String name = "";

  @Option(
      names = "--rights",
      paramLabel = "RIGHTS",
      required = true,
      description =
          "One or more of read,submit,validate,operate,publish:TOPIC,read:TOPIC,subscriber:NAME.")
  private String rights = "";

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    TokenFolder folder = parent.folder();
    Grant grant;
    try {
      grant = Grant.of(name, rights, TokenFile.newToken());
    } catch (IllegalArgumentException wrong) {
      throw new CommandFailed(ExitCode.USAGE, "--" + wrong.getMessage());
    }
    if (!TokenFile.APPLICATION.matcher(name).matches() || name.equals("api.token")) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "name: '"
              + Formats.sanitize(name, 64)
              + "' (expected: 1 to 64 of a-z, 0-9, '.', '_' and '-')");
    }

    folder.change(file -> {
      requireRoom(folder);
      TokenFile.add(file, grant);
    });
    console()
        .print(
            output.choose(
                grant.token(),
                Map.of(
                    "schema",
                    "token/v1",
                    "name",
                    name,
                    "rights",
                    grant.words(),
                    "token",
                    grant.token())));
    return ExitCode.OK;
  }

  private void requireRoom(TokenFolder folder) throws CommandFailed {
    if (folder.tokens().stream().anyMatch(other -> other.name().equals(name))) {
      throw new CommandFailed(
          ExitCode.REFUSED,
          name
              + " has a token (remove it first with "
              + folder.hints().in("'sorcha-peer token rm " + name + "'")
              + ")");
    }
    if (folder.tokens().size() == TokenFile.MAX) {
      throw new CommandFailed(
          ExitCode.REFUSED, TokenFile.MAX + " tokens exist, which is the limit (remove one)");
    }
  }
}
