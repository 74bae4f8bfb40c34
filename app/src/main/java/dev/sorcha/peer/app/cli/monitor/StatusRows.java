package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.AddressJson;
import dev.sorcha.peer.api.model.FindingJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.boundary.NodeEvent;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats the status of a node as a table with a label and a sentence in each row. */
final class StatusRows {

  /** A reason is about a line long. Longer text is cut. */
  private static final int MAX_TEXT = 300;

  private static final List<String> WILDCARDS = List.of("0.0.0.0:", "[::]:", "[0:0:0:0:0:0:0:0]:");

  private final NodeJson.Status status;
  private final Instant now;
  private final List<List<String>> rows = new ArrayList<>();

  private StatusRows(NodeJson.Status status, Instant now) {
    this.status = status;
    this.now = now;
  }

  /**
   * @param storage the rows about subscribers and storage
   */
  static List<List<String>> of(
      Document<NodeJson.Status> status,
      List<List<String>> storage,
      Optional<AddressJson.Address> external,
      Instant now) {
    StatusRows all = new StatusRows(status.value(), now);
    all.node();
    all.discovery();
    all.transactions();
    all.rows.addAll(storage);
    all.history();
    all.addresses(external);
    all.process();
    return all.rows;
  }

  private void row(String name, String text) {
    rows.add(List.of(name, text));
  }

  private void node() {
    row("node", text(status.name()) + " " + Formats.shortId(text(status.id())));
    row("id", text(status.id()));
    row("member", membership());
    row("submitted", SubmissionSummary.sentence(status, now));
    health();
    String reason = text(status.stateReason());
    NodeJson.Network network = Document.orEmpty(status.network(), NodeJson.Network.class);
    // Peers that were lost more than three days ago count only as departed.
    long gone = Math.max(network.gone(), network.departed() - network.left());
    int reachable = status.peersReachable();
    int answering = status.answering();
    row(
        "network",
        text(status.state())
            + (reason.isEmpty() ? "" : ", " + reason)
            + (answering < reachable ? "; only " + answering + " answer" : "")
            + (gone == 0 || reason.contains(" " + gone + " gone") ? "" : "; " + gone + " gone")
            + (network.left() == 0 ? "" : "; " + network.left() + " left")
            + (gone + network.left() == 0 ? "" : ", see 'sorcha-peer peers'"));
    if (status.leavesLinked() > 0) {
      row("leaves", status.leavesLinked() + " linked, see 'sorcha-peer members'");
    }
    partition();
    List<String> roles = new ArrayList<>();
    status.roles().forEach(role -> roles.add(Formats.sanitize(role, MAX_TEXT)));
    row("roles", String.join(", ", roles));
  }

  private String membership() {
    String network =
        status.networkName().isEmpty()
            ? "the unnamed network"
            : "the network " + text(status.networkName());

    return status.memberName().isEmpty()
        ? "of " + network
        : text(status.memberName()) + ", in " + network + " (private)";
  }

  /** Adds the findings, shorter than 'health' prints them. */
  private void health() {
    List<FindingJson> findings = status.findings();
    if (text(status.verdict()).isEmpty()) {
      return;
    }
    boolean isPending =
        status.verdict().equals("healthy")
            && List.of("degraded", "offline").contains(status.state());
    row(
        "health",
        isPending
            ? "healthy, but a finding follows if the network stays " + status.state()
            : text(status.verdict()) + ", " + FindingRows.summary(status));
    for (FindingJson finding : findings) {
      if (!FindingRows.text(finding.under()).isEmpty()) {
        // Another finding explains it.
        continue;
      }
      row(
          "",
          FindingRows.text(finding.severity())
              + " "
              + FindingRows.text(finding.code())
              + ": "
              + FindingRows.text(finding.cause()));
      row("", "  fix: " + FindingRows.text(finding.remedy()));
    }
  }

  private void partition() {
    NodeJson.Network network = Document.orEmpty(status.network(), NodeJson.Network.class);
    List<String> signs = network.partitionSigns();
    if (!signs.isEmpty()) {
      row("partition", "suspected" + relative(network.partitionSince(), ", began ", ""));
      signs.forEach(sign -> row("", Formats.sanitize(sign, MAX_TEXT)));
    }
  }

  private void discovery() {
    NodeJson.Discovery discovery = Document.orEmpty(status.discovery(), NodeJson.Discovery.class);
    String phase = text(discovery.phase());
    row(
        "discovery",
        describe(phase)
            + relative(discovery.lastSuccess(), "; a peer answered ", "; no peer has answered")
            + relative(discovery.nextRound(), "; next search ", ""));
    NodeEvent.RoundEnded last = discovery.lastRound();
    if (last != null && (last.answered() < last.asked() || last.refused() > 0)) {
      row("round", round(last));
    }
  }

  private static String describe(String phase) {
    return switch (phase) {
      case "initial" -> "initial, not started";
      case "bootstrap" -> "bootstrap, dialling the bootstrap nodes";
      case "discovery" -> "running, finding new peers";
      case "retry" -> "retry, no bootstrap node answered; dialling again after a pause";
      default -> phase;
    };
  }

  private static String round(NodeEvent.RoundEnded round) {
    int refused = round.refused();
    return round.number()
        + ": "
        + round.answered()
        + " of "
        + Formats.count(round.asked(), "peer")
        + " answered, "
        + round.added()
        + " new of "
        + round.heard()
        + " named"
        + (refused == 0 ? "" : ", " + refused + " refused");
  }

  private String deadLetters() {
    int dead = status.deadLetters();
    return dead == 0 ? "" : "; " + Formats.count(dead, "dead letter") + ", see 'sorcha-peer dead'";
  }

  private void transactions() {
    row(
        "outbox",
        Formats.outbox(status.outbox(), status.outboxCopied(), status.outboxCapacity())
            + deadLetters()
            + (status.draining()
                ? "; draining: the node refuses submissions and stops when the outbox is empty"
                : ""));
    int suspended = status.suspendedSubscribers();
    if (suspended > 0) {
      row(
          "suspended",
          Formats.count(suspended, "subscriber")
              + " missed pruned transactions, see 'sorcha-peer subscribers'");
    }
    int pulling = status.pulling();
    row(
        "delivered",
        (status.lastSequence() == 0 ? "nothing yet" : "up to sequence " + status.lastSequence())
            + (pulling == 0
                ? ""
                : "; " + Formats.count(pulling, "transaction") + " announced but not received"));
  }

  /** Adds a row if the node takes part in transfers of old transactions. */
  private void history() {
    NodeJson.Backfill history = Document.orEmpty(status.history(), NodeJson.Backfill.class);
    String phase = text(history.phase());
    boolean archive = history.archive();
    if (phase.isEmpty() || (phase.equals("off") && !archive)) {
      return;
    }
    int readers = history.readers();
    String progress =
        switch (phase) {
          case "waiting" ->
              archive
                  ? "has not compared its history with another archive node"
                  : "waiting for an archive node";
          case "fetching" ->
              "fetching, "
                  + done(history)
                  + " % done, "
                  + Formats.count(history.end() - history.reached(), "transaction")
                  + " to go";
          case "partial" -> "incomplete";
          default -> phase;
        };
    long fetched = history.transactions();
    row(
        "history",
        (archive ? "archive node; " : "")
            + progress
            + (fetched == 0
                ? ""
                : "; fetched "
                    + Formats.count(fetched, "transaction")
                    + ", "
                    + history.bytes() / 1_000_000
                    + " MB")
            + (readers == 0 ? "" : "; " + Formats.count(readers, "peer") + " reading from it"));
  }

  private static long done(NodeJson.Backfill history) {
    long end = Math.max(1, history.end());
    return Math.min(100, history.reached() * 100 / end);
  }

  private void addresses(Optional<AddressJson.Address> external) {
    external
        .filter(it -> !it.advertised().isEmpty())
        .ifPresent(it -> row("external", text(it.advertised()) + ", source: " + text(it.source())));
    String listening = text(status.peerAddress());
    boolean isWildcard = WILDCARDS.stream().anyMatch(listening::startsWith);
    row("address", listening + (isWildcard ? " (listening on every interface)" : ""));
  }

  private void process() {
    row("metrics", text(status.telemetry()) + "/metrics");
    row("version", text(status.version()));
    row("started", started(text(status.startedAt())));
  }

  private String started(String time) {
    try {
      return Formats.relative(Instant.parse(time), now);
    } catch (DateTimeParseException otherForm) {
      return time;
    }
  }

  private String relative(@Nullable Long millis, String prefix, String fallback) {
    return Cells.time(millis).map(time -> prefix + Formats.relative(time, now)).orElse(fallback);
  }

  private static String text(String value) {
    return Formats.sanitize(value, MAX_TEXT);
  }
}
