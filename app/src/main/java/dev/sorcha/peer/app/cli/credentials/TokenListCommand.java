package dev.sorcha.peer.app.cli.credentials;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TableOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** Lists applications and their rights, without the tokens. */
@Command(name = "list", description = "List applications and their rights.")
final class TokenListCommand extends Subcommand {

  @SuppressWarnings("NullAway.Init") // Picocli sets it.
  @ParentCommand
  private TokenCommand parent;

  @Mixin private TableOutput output = new TableOutput();

  /** An application in JSON. */
  record Row(String name, List<String> rights) {}

  @Override
  protected int run() throws CommandFailed {
    TokenFolder folder = parent.folder();
    List<Grant> tokens = folder.tokens();
    switch (output.format()) {
      case JSON ->
          console()
              .print(
                  CliJson.line(
                      Map.of(
                          "schema",
                          "tokens/v1",
                          "tokens",
                          tokens.stream()
                              .map(grant -> new Row(grant.name(), grant.words()))
                              .toList())));
      case TABLE -> {
        if (tokens.isEmpty()) {
          console().say("no application has a token of its own; api.token has all rights");
        } else {
          Formats.table(
                  List.of("NAME", "RIGHTS"),
                  tokens,
                  grant -> List.of(grant.name(), String.join(",", grant.words())))
              .forEach(console()::print);
        }
      }
    }
    return ExitCode.OK;
  }
}
