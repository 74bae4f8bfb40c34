package dev.sorcha.peer.app.cli.credentials;

import dev.sorcha.peer.app.cli.command.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Groups the commands for API tokens. They change {@code api.tokens} in the folder of a node,
 * running or stopped.
 */
@Command(
    name = "token",
    description = "Give applications API tokens of their own, with rights.",
    subcommands = {TokenAddCommand.class, TokenListCommand.class, TokenRemoveCommand.class},
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer token add till --rights publish:sales,read:prices > till.token",
      "  sorcha-peer token list",
      "  sorcha-peer token rm till",
      "",
      "A running node accepts a new token at once, and refuses a removed one within 2 s."
    })
public final class TokenCommand extends CommandGroup {

  private final TokenFolder folder = new TokenFolder();

  @Override
  protected void configure(CommandLine parser) {
    parser.addMixin("folder", folder);
    super.configure(parser);
  }

  TokenFolder folder() {
    return folder;
  }
}
