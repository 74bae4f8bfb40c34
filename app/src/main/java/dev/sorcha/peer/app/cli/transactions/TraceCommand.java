package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.NodeOptions;
import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.TextOrJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TxId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the route of a transaction. */
@Command(
    name = "trace",
    description = "Show the route of a transaction, with times and failures.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer trace 4fc51a9e…                                 the route as this node saw it",
      "  sorcha-peer trace 4fc51a9e… --also ./second --also ./third  one tree over three nodes",
      "",
      "A node records which peer relayed the transaction, and which peers it announced it to."
          + " It remembers the newest 5,000 transactions since its start.",
      "The node asks its linked peers whether they have it. Those with ShareReceiveTimes also"
          + " report when and via whom they received it, converted to this node's clock.",
      "--also combines the records of several nodes on this machine; each uses its own clock. Exit"
          + " status 1: one of the nodes does not have the transaction."
    })
public final class TraceCommand extends NodeCommand {

  @Option(
      names = "--also",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "Folder of another node on this machine. Repeat the option for several.")
  private List<Path> also = new ArrayList<>();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "text|json",
      description =
          "Output format (default: text); json: one document, or a line for each node with"
              + " --also.")
  private TextOrJson output = TextOrJson.TEXT;

  @Parameters(
      paramLabel = "HASH",
      description =
          "ID of a message, or hash in hex, Base64 or Base64url. The first 6 hex digits are"
              + " enough.")
  private String hash = "";

  /** One node's part of the tree, and its trace if it knows the transaction. */
  private record NodeTrace(TraceTree.Part part, Optional<Document<TraceJson>> trace) {

    static NodeTrace lacking(String node, String name) {
      return new NodeTrace(TraceTree.Part.lacking(node, name), Optional.empty());
    }
  }

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    String digits = TransactionLookup.checked(hash);
    TxId id = TransactionLookup.find(client(), digits);
    List<NodeTrace> nodes = new ArrayList<>();
    nodes.add(trace(client(), id));
    for (Path folder : also) {
      nodes.add(trace(folder, id));
    }
    List<TraceTree.Part> parts = nodes.stream().map(NodeTrace::part).toList();
    List<Document<TraceJson>> traces =
        nodes.stream().flatMap(node -> node.trace().stream()).toList();
    if (traces.isEmpty()) {
      throw MissingTransaction.explain(client(), console(), id, output == TextOrJson.JSON);
    }
    if (also.isEmpty()) {
      printWithHops(id, traces.getFirst(), parts.getFirst());
    } else if (output == TextOrJson.JSON) {
      traces.forEach(console()::print);
    } else {
      TraceTree.lines(id, parts).forEach(console()::print);
    }
    return parts.stream().allMatch(TraceTree.Part::hasIt) ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Prints the node's own trace, and the hops of those linked peers that share their records. */
  private void printWithHops(TxId id, Document<TraceJson> trace, TraceTree.Part own)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    if (output == TextOrJson.JSON) {
      console().print(trace);
      return;
    }
    PeerNames names = OptionalDetails.names(client(), console());
    TraceRows.of(
            trace.value(),
            EnvelopeMessages.rows(client(), id.hex(), TransactionLookup.checked(hash)),
            names)
        .forEach(console()::print);
    TraceHops hops = new TraceHops(TraceRows.hops(trace.value()), names);
    List<TraceTree.Part> parts = new ArrayList<>(List.of(own));
    parts.addAll(hops.parts());
    if (parts.size() > 1) {
      console().print("");
      TraceTree.rows(parts).forEach(console()::print);
      hops.untimed().ifPresent(console()::print);
    }
  }

  /** Asks another node. If it is stopped, the other nodes are still shown. */
  private static NodeTrace trace(Path folder, TxId id) throws CommandFailed, ApiProblem {
    try (NodeClient client = NodeOptions.of(folder).connect()) {
      return trace(client, id);
    } catch (NodeUnreachable e) {
      return NodeTrace.lacking("", folder + " (no node answers there)");
    }
  }

  private static NodeTrace trace(NodeClient client, TxId id) throws NodeUnreachable, ApiProblem {
    NodeJson.Status status = client.status().value();
    String node = Cells.text(status.id());
    String name = Cells.text(status.name());
    try {
      Document<TraceJson> trace =
          client.get("/api/v1/transactions/" + id.hex() + "/trace", TraceJson.class);
      return new NodeTrace(TraceTree.Part.of(node, name, trace.value()), Optional.of(trace));
    } catch (ApiProblem problem) {
      if (problem.exitCode() == ExitCode.NOT_FOUND) {
        return NodeTrace.lacking(node, name);
      }
      throw problem;
    }
  }
}
