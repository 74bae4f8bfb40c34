package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists or changes the rights of leaves. */
@Command(
    name = "rights",
    description = "List the topics of all leaves, or change those of some.",
    footer =
        "Make changes on the authority. --receive and --publish replace a whole list, and ''"
            + " empties it. A leaf also gets the stored messages of a new topic, and"
            + " keeps what it has received.")
final class NetworkRightsCommand extends AuthorityCommand {
  private static final String MEMBERS = "/api/v1/network/members";

  @Parameters(
      paramLabel = "LEAF",
      arity = "0..1",
      description = "Name or ID of the leaf to change, or a prefix such as 'shop-*'.")
  private String leaf = "";

  @Mixin private RightsEditOptions rights = new RightsEditOptions();
  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (leaf.isEmpty() == rights.isGiven()) {
      throw new UsageException(
          "a change needs LEAF and an option such as --add-receive; give neither for the list");
    }
    if (leaf.isEmpty()) {
      Document<NetworkJson.Members> list = client().get(MEMBERS, NetworkJson.Members.class);
      print(list, list.value().members());
    } else {
      Document<NetworkJson.ChangedRights> change =
          client()
              .post(
                  MEMBERS + "/" + NodeClient.encoded(leaf) + "/rights",
                  rights.request(operator()),
                  NetworkJson.ChangedRights.class);
      print(change, change.value().members());
      say(change.value().notices());
    }
    return ExitCode.OK;
  }

  private void print(Document<?> response, List<NetworkJson.Row> members) {
    switch (output.format()) {
      case TEXT -> print(members);
      case JSON -> console().print(response);
    }
  }

  private void print(List<NetworkJson.Row> members) {
    List<NetworkJson.Row> leaves =
        members.stream().filter(row -> row.rights() != null && row.removed() == null).toList();
    if (leaves.isEmpty()) {
      console().say("the network has no leaves");
    } else {
      Formats.table(List.of("NAME", "RECEIVE", "PUBLISH"), leaves, NetworkRightsCommand::cells)
          .forEach(console()::print);
    }
  }

  private static List<String> cells(NetworkJson.Row row) {
    NetworkJson.Rights granted = Objects.requireNonNull(row.rights());
    return List.of(Cells.text(row.name()), cell(granted.receive()), cell(granted.publish()));
  }

  private static String cell(List<String> patterns) {
    return patterns.isEmpty()
        ? "-"
        : patterns.stream().map(Cells::text).collect(Collectors.joining(","));
  }
}
