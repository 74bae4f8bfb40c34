package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ListFormat;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.Csv;
import java.time.Instant;
import java.util.List;

/** Fetches the signed member list of a private network, and prints it in the chosen format. */
final class CertificateList {

  private static final List<String> CSV_COLUMNS =
      List.of(
          "name", "role", "id", "joined", "until", "invitedBy", "removed", "reason", "lastSeen");

  private CertificateList() {}

  static void print(NodeClient client, Console console, ListFormat format, boolean wide)
      throws NodeUnreachable, ApiProblem {
    Document<NetworkJson.Members> response =
        client.get("/api/v1/network/members", NetworkJson.Members.class);
    switch (format) {
      case JSON -> console.print(response);
      case CSV ->
          Csv.lines(
                  NetworkJson.Row.class,
                  CSV_COLUMNS,
                  response.elements("members", NetworkJson.Row.class))
              .forEach(console::print);
      case TABLE -> printTable(console, response.value(), client.now(), wide);
    }
  }

  private static void printTable(
      Console console, NetworkJson.Members list, Instant now, boolean wide) {
    if (list.members().isEmpty()) {
      console.say(
          !Cells.text(list.authority()).isEmpty()
              ? "this node has not received the member list yet: ask the authority"
              : "this node belongs to no private network");
      return;
    }
    MemberTable table = new MemberTable(list, now);
    (wide ? table.wide() : table.narrow()).forEach(console::print);
  }
}
