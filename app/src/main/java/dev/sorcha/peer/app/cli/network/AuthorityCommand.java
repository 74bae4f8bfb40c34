package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;

/** A command that only the authority of a private network can carry out. */
abstract class AuthorityCommand extends NodeCommand {

  /** Returns the name under which the network records a change. */
  static String operator() {
    return System.getProperty("user.name", "");
  }

  /** Connects to the selected node, or to this machine's only authority if none is selected. */
  @Override
  protected final NodeClient connect() throws CommandFailed, NodeUnreachable {
    return node().orLocalAuthority().connect();
  }
}
