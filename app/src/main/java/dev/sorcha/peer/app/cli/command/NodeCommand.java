package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A command for one node, which the user selects with {@link NodeOptions}. */
public abstract class NodeCommand extends Subcommand {

  /** A notice can list all patterns of a leaf. */
  private static final int MAX_NOTICE_LENGTH = 65_536;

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

  /** Repeats the consequences that a node has reported for an action. */
  protected final void say(@Nullable List<String> notices) {
    if (notices != null) {
      notices.forEach(it -> console().say(hints().in(Formats.sanitize(it, MAX_NOTICE_LENGTH))));
    }
  }
}
