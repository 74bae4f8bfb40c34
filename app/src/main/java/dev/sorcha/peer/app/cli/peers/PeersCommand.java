package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ListFormat;
import dev.sorcha.peer.app.cli.command.ListOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.command.WatchableCommand;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Csv;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the peers of a node; its subcommands check, remove and ban them. */
@Command(
    name = "peers",
    description = "Show a node's links and peer addresses; check, forget or ban one.",
    subcommands = {
      PeersRemoveCommand.class,
      PeersBanCommand.class,
      PeersUnbanCommand.class,
      PeersRefreshCommand.class
    },
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer peers --wide --sort latency    all columns, nearest peers first",
      "  sorcha-peer peers --state failing          only the peers that do not answer",
      "  sorcha-peer peers rm 4fc51a                forget the peer whose ID begins with 4fc51a",
      "  sorcha-peer peers ban lab-2 --for 7d --reason floods",
      "  sorcha-peer peers rm $(sorcha-peer peers --quiet --state failing)",
      "",
      "online      connected, or answered its last check",
      "slow        online, but its round trip is long",
      "silent      connected, but its last ping is overdue",
      "failing     did not answer: 2/3 are consecutive failures and their limit",
      "gone        lost, and not known to have stopped; retried for 30 days",
      "left        said goodbye when it was stopped",
      "revoked     its authority has revoked its certificate",
      "refused     runs a version that is too old for a link",
      "unverified  reported by other peers, but not reached since this node started",
      "",
      "A name such as \"lab\"? was chosen by the peer, and no authority certified it.",
      "",
      "Use this list to diagnose connections. 'sorcha-peer members' shows who belongs to the"
          + " network, and 'sorcha-peer network remove NAME' removes a member."
    })
public final class PeersCommand extends WatchableCommand {

  private static final List<String> CSV_COLUMNS =
      List.of(
          "id",
          "address",
          "state",
          "path",
          "bootstrap",
          "verified",
          "distributes",
          "source",
          "firstSeen",
          "lastSeen",
          "reachedAt",
          "latencyMs",
          "failures",
          "lastFailure",
          "nextCheck",
          "score",
          "name",
          "nameCertified",
          "status");

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description = "Show only peers in this state: ${COMPLETION-CANDIDATES}.")
  private @Nullable State state;

  @Option(
      names = "--sort",
      paramLabel = "state|id|address|seen|latency",
      description = "Order of the list (default: state).")
  private PeerRow.Sort sort = PeerRow.Sort.STATE;

  @Option(
      names = "--wide",
      description = "Shorten nothing, and add the transport, role, next check and last failure.")
  private boolean wide;

  @Option(names = "--quiet", description = "Print only the IDs, one per line.")
  private boolean quiet;

  @Mixin private ListOutput output = new ListOutput();

  /** States by which a list can be filtered. */
  private enum State {
    ONLINE,
    SLOW,
    SILENT,
    FAILING,
    GONE,
    LEFT,
    REVOKED,
    REFUSED,
    UNVERIFIED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (quiet && (wide || output.format() != ListFormat.TABLE)) {
      throw new UsageException("--quiet: prints only IDs (expected: without --wide and --output)");
    }
    NodeClient client = client();
    PeerList known = new PeersClient(client).peers().sorted(sort);
    PeerList peers = state == null ? known : known.in(state.toString());
    List<BanRow> bans =
        quiet || output.format() == ListFormat.CSV ? List.of() : new PeersClient(client).bans();
    if (quiet) {
      peers.rows().forEach(row -> console().print(row.id()));
    } else {
      switch (output.format()) {
        case JSON -> console().print(json(peers, bans));
        case TABLE -> {
          print(peers, client);
          print(bans, client.now());
        }
        case CSV ->
            Csv.lines(
                    PeerJson.Peer.class,
                    CSV_COLUMNS,
                    peers.rows().stream().map(PeerRow::document).toList())
                .forEach(console()::print);
      }
    }
    return ExitCode.OK;
  }

  private static String json(PeerList peers, List<BanRow> bans) {
    return CliJson.line(
        Map.of(
            "schema", "peers/v1",
            "failureThreshold", peers.failureThreshold(),
            "peers", peers.rows().stream().map(row -> row.document().json()).toList(),
            "absent", peers.absent().stream().map(row -> row.document().json()).toList(),
            "total", peers.rows().size(),
            "bans", bans.stream().map(row -> row.document().json()).toList()));
  }

  private void print(PeerList peers, NodeClient client) throws NodeUnreachable, ApiProblem {
    List<PeerRow> all = peers.all();
    if (all.isEmpty()) {
      console().say(state == null ? hints().in(noPeers(client)) : "no peer is " + state);
      return;
    }
    Instant now = client.now();
    int threshold = peers.failureThreshold();
    List<String> lines =
        wide
            ? Formats.table(
                PeerRow.WIDE_COLUMNS,
                all,
                peer -> peer.wideCells(threshold, now, ZoneId.systemDefault()))
            : Layout.table(
                PeerRow.COLUMNS, all, (peer, width) -> peer.cells(threshold, now, width));
    lines.forEach(console()::print);
  }

  private static String noPeers(NodeClient client) throws NodeUnreachable, ApiProblem {
    var status = client.status().value();
    if (!status.memberName().isEmpty()) {
      return "the node knows no peers: 'sorcha-peer members' lists the members of its network";
    }
    return status.state().equals("standalone")
        ? "the node knows no peers: name a first one with 'sorcha-peer run --bootstrap HOST:PORT'"
        : "the node knows no peers: 'sorcha-peer health' says why it reaches none";
  }

  private void print(List<BanRow> bans, Instant now) {
    if (bans.isEmpty()) {
      return;
    }
    console().print("");
    List<String> lines =
        wide
            ? Formats.table(BanRow.COLUMNS, bans, ban -> ban.cells(now, Integer.MAX_VALUE))
            : Layout.table(BanRow.COLUMNS, bans, (ban, width) -> ban.cells(now, width));
    lines.forEach(console()::print);
  }
}
