package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.AddressJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TableOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Makes a running node determine its public address and ask peers to dial it. */
@Command(
    name = "netcheck",
    description = "Check a node's public address, and whether peers can dial it.",
    footer = {
      "The running node asks its peers to dial its own port. Peers need not dial a branch, which is"
          + " a node that has a bootstrap node or has joined a private network, unless it is the"
          + " authority or has a NetworkAddress.ExternalAddress.",
      "",
      "Exit status 0: peers can dial the node, or it is a branch and has opened a stream to a peer;"
          + " 1: otherwise. The last line says what to do."
    })
public final class NetcheckCommand extends NodeCommand {

  private static final String PATH = "/api/v1/address";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /**
   * Dial-backs begin shortly after the look-ups, so the check is over only when several polls in a
   * row find no pending request.
   */
  private static final int IDLE_POLLS = 4;

  private record Verdict(boolean isGood, String advice, String fix) {}

  @Mixin private TableOutput output = new TableOutput();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Time limit for answers, 1..300 (default: 45).")
  private int timeout = 45;

  @Option(
      names = "--outbound",
      description =
          "Check a branch, which peers need not dial: exit with 0 if the node has opened a stream"
              + " to a peer.")
  private boolean outbound;

  @Option(
      names = "--inbound",
      description =
          "Check a hub: an outgoing stream is not enough, and peers must be able to dial it.")
  private boolean inbound;

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (timeout < 1 || timeout > 300) {
      throw new CommandFailed(
          ExitCode.USAGE, "--timeout: " + timeout + " (expected: 1..300 seconds)");
    }
    if (inbound && outbound) {
      throw new UsageException("give either --inbound or --outbound");
    }
    try {
      Document<AddressJson.Address> response =
          outbound ? awaitStream(client()) : awaitCheck(client());
      Verdict verdict = verdict(response.value());
      switch (output.format()) {
        case JSON -> console().print(response);
        case TABLE ->
            lines(response.value(), verdict, OptionalDetails.names(client(), console()))
                .forEach(console()::print);
      }
      return verdict.isGood() ? ExitCode.OK : ExitCode.FAILED;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return ExitCode.INTERRUPTED;
    }
  }

  private Document<AddressJson.Address> awaitCheck(NodeClient client)
      throws NodeUnreachable, ApiProblem, InterruptedException {
    client.post(PATH + "/check", AddressJson.Address.class);
    long deadline = System.nanoTime() + Duration.ofSeconds(timeout).toNanos();
    Document<AddressJson.Address> response = client.get(PATH, AddressJson.Address.class);
    for (int idle = 0; idle < IDLE_POLLS && System.nanoTime() < deadline; ) {
      Thread.sleep(POLL_INTERVAL);
      response = client.get(PATH, AddressJson.Address.class);
      idle = response.value().asking() ? 0 : idle + 1;
    }
    return response;
  }

  private Document<AddressJson.Address> awaitStream(NodeClient client)
      throws NodeUnreachable, ApiProblem, InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(timeout).toNanos();
    Document<AddressJson.Address> response = client.get(PATH, AddressJson.Address.class);
    while (!hasOpenedStream(response.value()) && System.nanoTime() < deadline) {
      Thread.sleep(POLL_INTERVAL);
      response = client.get(PATH, AddressJson.Address.class);
    }
    return response;
  }

  private static boolean hasOpenedStream(AddressJson.Address response) {
    return response.routes().stream()
        .anyMatch(route -> route.linked() && List.of("stream out", "rest").contains(route.path()));
  }

  private Verdict verdict(AddressJson.Address response) {
    boolean isStreamEnough = outbound || (!inbound && response.branch() && !response.good());
    return isStreamEnough
        ? outboundVerdict(response)
        : new Verdict(response.good(), response.advice(), response.fix());
  }

  private static Verdict outboundVerdict(AddressJson.Address response) {
    if (hasOpenedStream(response)) {
      return new Verdict(
          true, "This node has opened a stream, which is all that a branch needs.", "");
    }
    String fix =
        response.routes().stream()
            .filter(route -> !route.carrier().isEmpty())
            .map(AddressJson.PeerConnection::fix)
            .findFirst()
            .orElse(
                "check that it has a hub as a bootstrap node; 'sorcha-peer health' says why dials"
                    + " fail");
    return new Verdict(false, "This node has opened no stream to a peer.", fix);
  }

  private static List<String> lines(
      AddressJson.Address response, Verdict verdict, PeerNames names) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Listening", response.listening()));
    for (AddressJson.Findings source : response.sources()) {
      sources(source, rows);
    }
    String advertised = response.advertised();
    rows.add(
        List.of(
            "Advertised",
            advertised.isEmpty() ? response.source() : advertised + "  from " + response.source()));
    for (AddressJson.DialBack peer : response.dialBacks()) {
      String seenAt = peer.seenAt();
      rows.add(
          List.of(
              "Inbound",
              Cells.peer(names, peer.peer())
                  + "  "
                  + peer.words()
                  + (seenAt.isEmpty() ? "" : ", and sees this node at " + seenAt)));
    }
    for (AddressJson.PeerConnection route : response.routes()) {
      String fix = route.fix().isEmpty() ? "" : "; to improve it, " + route.fix();
      rows.add(List.of("Peer", Cells.peer(names, route.peer()) + "  by " + route.words() + fix));
    }
    if (!verdict.isGood() && hasOpenedStream(response)) {
      rows.add(List.of("Outbound", "works; if this node is a branch, check it with --outbound"));
    }
    if (verdict.isGood() && !response.good()) {
      rows.add(List.of("Inbound", "not required; if this node is a hub, check it with --inbound"));
    }
    rows.add(List.of("VERDICT", verdict.advice()));
    String fix = verdict.fix();
    if (!fix.isEmpty()) {
      rows.add(List.of("FIX", fix));
    }
    return Formats.table(rows);
  }

  private static void sources(AddressJson.Findings source, List<List<String>> rows) {
    String name =
        switch (source.source()) {
          case "interfaces" -> "Interface";
          case "mapping" -> "Router";
          case "stun" -> "STUN";
          default -> "HTTP";
        };
    for (AddressJson.Found found : source.found()) {
      rows.add(List.of(name, found.address() + "  by " + Formats.sanitize(found.by(), 80)));
    }
    for (String failure : source.failures()) {
      rows.add(List.of(name, Formats.sanitize(failure, 160)));
    }
    AddressJson.Nat nat = source.nat();
    if (nat != null) {
      rows.add(
          List.of(
              "NAT (UDP)",
              nat.classic()
                  + ": mapping "
                  + nat.mapping()
                  + ", filtering "
                  + nat.filtering()
                  + (Boolean.TRUE.equals(nat.hairpin()) ? ", hairpinning" : "")));
    }
  }
}
