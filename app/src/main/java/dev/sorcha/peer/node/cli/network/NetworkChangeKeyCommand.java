package dev.sorcha.peer.node.cli.network;

import dev.sorcha.peer.node.api.model.NetworkJson;
import dev.sorcha.peer.node.cli.client.ApiProblem;
import dev.sorcha.peer.node.cli.client.NodeUnreachable;
import dev.sorcha.peer.node.cli.client.OutboxClient;
import dev.sorcha.peer.node.cli.command.NodeCommand;
import dev.sorcha.peer.node.cli.command.TextOutput;
import dev.sorcha.peer.node.cli.command.TimeConverter;
import dev.sorcha.peer.node.cli.json.Document;
import dev.sorcha.peer.node.cli.terminal.Cells;
import dev.sorcha.peer.node.cli.terminal.CommandFailed;
import dev.sorcha.peer.node.cli.terminal.ExitCode;
import dev.sorcha.peer.node.cli.terminal.Formats;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Gives a member of a private network another key. */
@Command(
    name = "change-key",
    description = "Give a node another key; it keeps its name, role, transactions and subscribers.",
    footer = {
      "The node starts again with the new key and a new ID. All other nodes refuse the old key,"
          + " so take a new backup afterwards.",
      "Messages of the old key that reach a node later are marked as retired, and readers with"
          + " key:valid skip them. Unless the change is urgent, pause the publishers and use"
          + " --wait. The outbox of a sole hub does not empty: there, wait until 'sorcha-peer"
          + " members' shows that no leaf is behind."
    })
final class NetworkChangeKeyCommand extends NodeCommand {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Wait until the outbox is empty. After TIME, keep the key and exit with 1.")
  private @Nullable Duration wait;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    if (wait == null) {
      warnOfBacklog();
    } else {
      awaitEmptyOutbox(wait);
    }
    Document<NetworkJson.Changed> response =
        client().post("/api/v1/network/key", NetworkJson.Changed.class);
    String id = Cells.text(response.value().id());
    console().print(output.isJson() ? response : "changed  the node starts again as " + id);
    console().say("take a new backup, because earlier ones contain the retired key");
    return ExitCode.OK;
  }

  private void warnOfBacklog() throws CommandFailed, NodeUnreachable {
    try {
      int waiting = waiting();
      if (waiting > 0) {
        console()
            .say(
                backlog(waiting)
                    + "; messages that arrive after the change are marked as retired, and"
                    + " key:valid skips them: read them without that filter, or publish them again"
                    + " (see --wait in the help)");
      }
    } catch (ApiProblem unreadable) {
      // The change may be urgent, and reports its own problems.
    }
  }

  private void awaitEmptyOutbox(Duration limit)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    long began = System.nanoTime();
    int waiting = waiting();
    if (waiting > 0) {
      console().say(backlog(waiting) + "; waiting until it is empty");
    }
    while (waiting > 0) {
      if (Duration.ofNanos(System.nanoTime() - began).compareTo(limit) >= 0) {
        throw new CommandFailed(
            ExitCode.FAILED,
            "the key was not changed, because "
                + backlog(waiting)
                + "; 'sorcha-peer queue' shows why");
      }
      Thread.sleep(POLL_INTERVAL);
      waiting = waiting();
    }
  }

  private int waiting() throws CommandFailed, NodeUnreachable, ApiProblem {
    return new OutboxClient(client()).queue(0).head().value().waiting();
  }

  private static String backlog(int waiting) {
    return "the outbox holds " + Formats.count(waiting, "transaction");
  }
}
