package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.SubmissionsJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.facts.Contents;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Summarises in one sentence whether a node's own transactions reach its peers, by the answer
 * {@code status/v1}.
 */
public final class SubmissionSummary {

  /** Age from which a waiting transaction is reported; an ordinary hand-over takes milliseconds. */
  private static final Duration MIN_REPORTED_AGE = Duration.ofSeconds(5);

  private SubmissionSummary() {}

  static String sentence(NodeJson.Status status, Instant now) {
    SubmissionsJson own = Document.orEmpty(status.submissions(), SubmissionsJson.class);
    int waiting = own.waiting();
    int refused = own.refused();
    List<String> parts = new ArrayList<>();
    if (waiting > 0) {
      Contents contents = Counts.orTransactions(own.waitingContents(), waiting);
      parts.add(
          Counts.words(contents)
              + (isOne(contents) ? " on its way" : " on their way")
              + why(status, now));
    }
    if (refused > 0) {
      parts.add(
          Formats.count(refused, "transaction")
              + (refused == 1 ? " was" : " were")
              + " taken by no peer, see 'sorcha-peer dead'");
    }
    if (!parts.isEmpty()) {
      return String.join("; ", parts);
    }

    if (own.discarded() > 0) {
      return Formats.count(own.safe(), "transaction")
          + " confirmed, "
          + own.discarded()
          + " discarded";
    }
    Contents accepted = Counts.orTransactions(own.acceptedContents(), own.accepted());
    return own.accepted() == 0
        ? "none since the start"
        : (isOne(accepted) ? "" : "all ")
            + Counts.words(accepted)
            + " confirmed"
            + absent(status)
            + speed(own, now);
  }

  private static boolean isOne(Contents contents) {
    return contents.messages() + contents.transactions() == 1;
  }

  private static String absent(NodeJson.Status status) {
    NodeJson.Network network = Document.orEmpty(status.network(), NodeJson.Network.class);
    return network.gone() + network.left() + network.departed() == 0
        ? ""
        : "; peers that are away may lack some";
  }

  /** {@code , the oldest 2 min: no peer is connected}. */
  private static String why(NodeJson.Status status, Instant now) {
    SubmissionsJson own = Document.orEmpty(status.submissions(), SubmissionsJson.class);
    Optional<Duration> age = Cells.time(own.oldest()).map(time -> Duration.between(time, now));
    if (age.isPresent() && age.get().compareTo(MIN_REPORTED_AGE) < 0) {
      return "";
    }
    String reason = reason(status);
    return age.map(time -> ", the oldest " + Formats.amount(time)).orElse("")
        + (reason.isEmpty() ? "" : ": " + reason);
  }

  /** Returns the reason why own transactions wait; empty if the node names none. */
  public static String reason(NodeJson.Status status) {
    SubmissionsJson own = Document.orEmpty(status.submissions(), SubmissionsJson.class);
    String reason = Cells.text(own.reason());
    return reason.isEmpty() && status.peersReachable() == 0 ? "no peer is connected" : reason;
  }

  private static String speed(SubmissionsJson own, Instant now) {
    String last =
        Cells.time(own.lastArrived())
            .map(time -> ", the last one " + Formats.relative(time, now))
            .orElse("");
    return own.p95Ms() != null
        ? String.format(Locale.ROOT, "; 95 %% within %.0f ms%s", own.p95Ms(), last)
        : last;
  }
}
