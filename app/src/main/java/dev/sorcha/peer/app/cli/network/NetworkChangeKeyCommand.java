package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.TimeConverter;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.time.Duration;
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
      "The command first waits until the outbox is empty, because subscribers set aside the"
          + " messages of the old key that arrive too late. Pause busy publishers for that. A sole"
          + " hub does not wait, because its outbox never empties."
    })
final class NetworkChangeKeyCommand extends NodeCommand {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration RESTART_WAIT = Duration.ofSeconds(60);

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "Longest wait for an empty outbox (default: 60s). After TIME, keep the key and exit with"
              + " 1.")
  private Duration wait = Duration.ofSeconds(60);

  @Option(names = "--now", description = "Do not wait, for example because the key was stolen.")
  private boolean isUrgent;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    if (!isUrgent && !isSoleHub()) {
      awaitEmptyOutbox(wait);
    }
    Document<NetworkJson.Changed> response =
        client().post("/api/v1/network/key", NetworkJson.Changed.class);
    String id = Cells.text(response.value().id());
    console().print(output.isJson() ? response : "changed  the node starts again as " + id);
    console().say("take a new backup, because earlier ones contain the retired key");
    awaitRestart(response.value().id());
    return ExitCode.OK;
  }

  /** Waits for the node, so that the next command of a script finds it. */
  private void awaitRestart(String id) throws InterruptedException {
    long began = System.nanoTime();
    while (!isRunningAs(id)) {
      if (Duration.ofNanos(System.nanoTime() - began).compareTo(RESTART_WAIT) >= 0) {
        console().say("the node has not started again yet; its log shows why");
        return;
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /** A new client finds the node even if its port has changed. */
  private boolean isRunningAs(String id) {
    try (NodeClient fresh = connect()) {
      return fresh.status().value().id().equals(id);
    } catch (CommandFailed | NodeUnreachable | ApiProblem _) {
      return false;
    }
  }

  /** Whether no other member could take this node's outbox. */
  private boolean isSoleHub() throws CommandFailed, NodeUnreachable, ApiProblem {
    NetworkJson.Members list =
        client().get("/api/v1/network/members", NetworkJson.Members.class).value();
    return list.members().stream()
        .filter(it -> it.removed() == null && it.role().equals("full"))
        .allMatch(it -> it.id().equals(list.self()));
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
                + "; 'sorcha-peer outbox' shows why, and --now changes it all the same");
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
