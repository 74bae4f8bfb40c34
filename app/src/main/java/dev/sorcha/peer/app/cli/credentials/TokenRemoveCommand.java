package dev.sorcha.peer.app.cli.credentials;

import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Removes a token, which ends the sessions and streams of its application. */
@Command(name = "rm", description = "Remove the token of an application.")
final class TokenRemoveCommand extends Subcommand {

  @SuppressWarnings("NullAway.Init") // Picocli sets it.
  @ParentCommand
  private TokenCommand parent;

  @Parameters(paramLabel = "NAME", description = "Name of the application.")
  private String name = "";

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    TokenFolder folder = parent.folder();
    if (folder.tokens().stream().noneMatch(grant -> grant.name().equals(name))) {
      throw new CommandFailed(
          ExitCode.NOT_FOUND,
          "'" + Formats.sanitize(name, 64) + "' has no token in " + folder.file());
    }
    folder.change(file -> TokenFile.remove(file, name));
    console()
        .print(
            output.choose("removed " + name, Map.of("schema", "token-removal/v1", "name", name)));
    return ExitCode.OK;
  }
}
