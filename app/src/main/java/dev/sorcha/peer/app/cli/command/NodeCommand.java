package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A command for one node, which the user selects with {@link NodeOptions}. */
public abstract class NodeCommand extends Subcommand {

  private @Nullable NodeClient client;

  @Override
  protected void configure(CommandLine parser) {
    // A subcommand inherits the options if its parent has them.
    CommandLine parent = parser.getParent();
    if (parent == null || !(parent.getCommand() instanceof NodeCommand)) {
      parser.addMixin("node", node());
    }
    super.configure(parser);
  }

  protected final NodeOptions node() {
    return context().node();
  }

  /** Returns the node's client, which is created on first use and closed after {@link #run}. */
  protected final NodeClient client() throws CommandFailed, NodeUnreachable {
    if (client == null) {
      client = connect();
    }
    return client;
  }

  /** Creates a client for the selected node. The caller closes it. */
  protected NodeClient connect() throws CommandFailed, NodeUnreachable {
    return node().connect();
  }

  @Override
  public Integer call() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    try {
      return run();
    } finally {
      if (client != null) {
        client.close();
        client = null;
      }
    }
  }
}
