package dev.sorcha.peer.node.cli.network;

import dev.sorcha.peer.node.cli.client.ApiProblem;
import dev.sorcha.peer.node.cli.client.NodeUnreachable;
import dev.sorcha.peer.node.cli.command.ListOutput;
import dev.sorcha.peer.node.cli.command.NodeCommand;
import dev.sorcha.peer.node.cli.terminal.CommandFailed;
import dev.sorcha.peer.node.cli.terminal.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The released form of {@code members --certificates}. */
@Command(
    name = "members",
    description = "The earlier name of 'members --certificates'.",
    footer = "Every member has the same list. Only STATE depends on the node that you ask.")
final class NetworkMembersCommand extends NodeCommand {

  @Option(
      names = "--wide",
      description = "Show full names and IDs, who invited each member, and replaced keys.")
  private boolean wide;

  @Mixin private ListOutput output = new ListOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    CertificateList.print(client(), console(), output.format(), wide);
    return ExitCode.OK;
  }
}
