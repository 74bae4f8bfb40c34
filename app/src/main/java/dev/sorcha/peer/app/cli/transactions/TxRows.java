package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.api.model.WhereJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats a transaction's status. */
final class TxRows {

  private TxRows() {}

  /** Returns the lines, without a heading. */
  static List<String> of(
      StatusJson status, List<List<String>> messages, PeerNames names, Instant now) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("hash", Cells.text(status.hash())));
    rows.addAll(messages);
    rows.add(List.of("stage", stage(status, now)));
    Cells.time(status.acceptedAt())
        .ifPresent(
            time -> rows.add(List.of("accepted", time + ", " + Formats.relative(time, now))));
    WhereJson where = status.where();
    String unasked = status.held() ? "on this node's disk" : "not held";
    rows.add(List.of("here", where == null ? unasked : WhereRows.here(where)));
    if (status.transfer() != null) {
      rows.add(List.of("fetching", transfer(status.transfer())));
    }
    holders(status).ifPresent(text -> rows.add(List.of("seen", text)));
    status.verdicts().forEach(verdict -> rows.add(List.of("verdict", verdict(verdict, now))));
    List<String> lines = new ArrayList<>(Formats.table(rows));
    if (where != null) {
      lines.addAll(WhereRows.peers(where, names));
    }
    if (!status.peers().isEmpty()) {
      lines.add("");
      lines.addAll(exchanges(status, names));
    }
    return lines;
  }

  /** Formats the progress of a large body and the number of its sources. */
  static String transfer(StatusJson.Transfer transfer) {
    long size = transfer.size();
    return percent(transfer.bytes(), size)
        + " of "
        + (size == 0 ? "an unknown size" : size + " bytes")
        + ", from "
        + transfer.sources()
        + " of "
        + Formats.count(transfer.announcers(), "peer")
        + " that have it";
  }

  private static String verdict(SubscriberVerdict verdict, Instant now) {
    String reason = Cells.text(verdict.reason());
    return (verdict.accepted() ? "accepted by " : "REJECTED by ")
        + Cells.text(verdict.subscriber())
        + Cells.time(verdict.at()).map(at -> ", " + Formats.relative(at, now)).orElse("")
        + (reason.isEmpty() ? "" : ": " + reason);
  }

  private static String percent(long part, long whole) {
    return (whole == 0 ? 0 : part * 100 / whole) + " %";
  }

  private static String stage(StatusJson status, Instant now) {
    String reason = Cells.text(status.reason());
    return Cells.text(status.stage())
        + switch (Cells.text(status.stage())) {
          case "discarded" -> " (peers can still fetch it until this node prunes it)";
          case "not-ours" -> " (not in this node's outbox)";
          default -> "";
        }
        + (reason.isEmpty()
            ? ""
            : " after " + Formats.count(status.attempts(), "attempt") + ": " + reason)
        + Cells.time(status.nextAttempt())
            .map(next -> "; next one " + Formats.relative(next, now))
            .orElse("");
  }

  /** Counts the holders by their answers if they were asked, and else by their acknowledgements. */
  private static Optional<String> holders(StatusJson status) {
    WhereJson where = status.where();
    boolean isOwn = status.acceptedAt() != null;
    if (where == null) {
      return isOwn ? Optional.of(seen(status)) : Optional.empty();
    }
    boolean wantsCustody = isOwn && status.reachable() > 0;
    return WhereRows.holders(where).map(text -> wantsCustody ? text + confirmed(status) : text);
  }

  /** Formats the number of peers that have shown a copy. */
  static String seen(StatusJson status) {
    return "held by "
        + status.reached()
        + " of "
        + Formats.count(status.reachable(), "connected peer")
        + confirmed(status);
  }

  private static String confirmed(StatusJson status) {
    return ", confirmed on disk by " + status.custody();
  }

  private static List<String> exchanges(StatusJson status, PeerNames names) {
    Optional<Instant> from = Cells.time(status.acceptedAt());
    return Formats.table(
        List.of("PEER", "CONNECTED", "ANNOUNCED", "SENT", "FETCHED", "ON DISK", "ECHOED"),
        status.peers(),
        peer ->
            List.of(
                Cells.peer(names, peer.id()),
                peer.reachable() ? "yes" : "no",
                after(peer.announced(), from),
                sent(peer),
                after(peer.fetched(), from),
                after(peer.custody(), from),
                after(peer.echoed(), from)));
  }

  /** Formats the bytes of a large body sent to a peer. */
  private static String sent(StatusJson.Trace peer) {
    long bytes = peer.sent();
    return bytes == 0 ? "-" : bytes / 1_024 + " KiB";
  }

  /** Formats a time relative to the acceptance. */
  private static String after(@Nullable Long millis, Optional<Instant> from) {
    Optional<Instant> time = Cells.time(millis);
    if (time.isEmpty() || from.isEmpty()) {
      return "-";
    }
    return Duration.between(from.get(), time.get()).toMillis() + " ms";
  }
}
