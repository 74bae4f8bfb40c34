package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.AddressJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.StorageJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.command.TableOutput;
import dev.sorcha.peer.app.cli.command.WatchableCommand;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Layout;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints a node's status. */
@Command(
    name = "status",
    description = "Show a node's status: network, health, outbox and storage.")
public final class StatusCommand extends WatchableCommand {

  @Mixin private TableOutput output = new TableOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    Document<NodeJson.Status> response = client.status();
    switch (output.format()) {
      case JSON -> console().print(response);
      case TABLE -> {
        var external = OptionalDetails.get(client, "/api/v1/address", AddressJson.Address.class);
        Layout.labelled(
                hints().in(StatusRows.of(response, storage(client), external, client.now())))
            .forEach(console()::print);
      }
    }
    return ExitCode.OK;
  }

  /** A node that cannot read its store still has a status, whose findings say so. */
  private static List<List<String>> storage(NodeClient client) throws NodeUnreachable {
    List<List<String>> rows = new ArrayList<>();
    OptionalDetails.get(client, "/api/v1/subscribers", SubscriberJson.All.class)
        .ifPresent(all -> rows.addAll(StorageRows.of(all)));
    OptionalDetails.get(client, "/api/v1/storage", StorageJson.Storage.class)
        .ifPresent(storage -> rows.addAll(StorageRows.of(storage, client.now())));
    return rows;
  }
}
