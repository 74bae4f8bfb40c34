package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkStatusJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ListFormat;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.command.WatchableCommand;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the health of every member of the network, as this node has heard of it. */
@Command(
    name = "members",
    description = "List the members, with their problems and what each lacks.",
    footer = {
      "BEHIND is the most that a member can still lack, also while it is away; it is"
          + " '?' if no online member knows. CERT is the time until its certificate expires, and"
          + " AGE the age of the values in its row. Counts are in messages (msg) or transactions"
          + " (tx). For a leaf, BEHIND counts only its topics.",
      "",
      "'sorcha-peer network' invites and removes members. 'sorcha-peer peers' shows this node's"
          + " links and the addresses that it dials."
    })
public final class NetworkStatusCommand extends WatchableCommand {

  @Option(
      names = "--leaves",
      description = "List every leaf. Otherwise, more than ten leaves are summed up.")
  private boolean listsLeaves;

  @Option(
      names = "--traffic",
      description =
          "Show what waits for and at each member, how old it is, and the member's bytes.")
  private boolean showsTraffic;

  @Option(
      names = "--certificates",
      description = "Show the signed member list instead: roles, expiry and removed members.")
  private boolean listsCertificates;

  @Option(
      names = "--wide",
      description =
          "With --certificates, show full names and IDs, who invited each member, and replaced"
              + " keys.")
  private boolean wide;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "text|json|csv",
      description = "Output format (default: text). CSV needs --certificates.")
  private Format format = Format.TEXT;

  /** The formats of a list, under the names that the manual shows for this command. */
  private enum Format {
    TEXT(ListFormat.TABLE),
    JSON(ListFormat.JSON),
    CSV(ListFormat.CSV);

    private final ListFormat listFormat;

    Format(ListFormat listFormat) {
      this.listFormat = listFormat;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (listsCertificates && showsTraffic) {
      throw new UsageException("give either --certificates or --traffic");
    }
    if (listsCertificates) {
      CertificateList.print(client(), console(), format.listFormat, wide);
      return ExitCode.OK;
    }
    if (wide || format == Format.CSV) {
      throw new UsageException((wide ? "--wide" : "--output csv") + " needs --certificates");
    }
    Document<NetworkStatusJson.Overview> response =
        client().get("/api/v1/network/status", NetworkStatusJson.Overview.class);
    if (format == Format.JSON) {
      console().print(response);
    } else if (showsTraffic) {
      TrafficTable.lines(response.value().members()).forEach(console()::print);
    } else {
      var text = new NetworkStatusText(response.value(), client().now(), listsLeaves);
      (StandardStreams.hasViewer(console()) ? text.linesForPeople() : text.lines())
          .forEach(console()::print);
    }
    return ExitCode.OK;
  }
}
