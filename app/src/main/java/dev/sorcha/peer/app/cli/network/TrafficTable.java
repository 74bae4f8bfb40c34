package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkStatusJson.Member;
import dev.sorcha.peer.api.model.NetworkStatusJson.Summary;
import dev.sorcha.peer.api.model.NetworkStatusJson.Traffic;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import dev.sorcha.peer.base.facts.Contents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Formats what waits in each direction for each member, and its bytes, in 80 columns. */
final class TrafficTable {

  private static final String UNKNOWN = "?";

  private static final List<String> COLUMNS =
      List.of("NAME", "BEHIND", "OLDEST", "OUTBOX", "OLDEST", "OUT", "IN", "UPTIME", "AGE");

  private static final List<List<String>> LEGEND =
      List.of(
          List.of("BEHIND", "what waits for the member, at most"),
          List.of(
              "OUTBOX", "what waits at the member; '>' marks a wait that began before its start"),
          List.of("OUT, IN", "what it has sent and received during its UPTIME"),
          List.of("AGE", "the time since it reported the values from OUTBOX on; '?' is unknown"),
          List.of("units", Counts.LEGEND));

  private TrafficTable() {}

  static List<String> lines(List<Member> members) {
    List<String> lines = new ArrayList<>(Layout.table(COLUMNS, members, TrafficTable::cells));
    lines.add("");
    lines.addAll(Layout.labelled(LEGEND));
    return lines;
  }

  private static List<String> cells(Member member, int nameWidth) {
    Summary summary = member.summary();
    Traffic traffic = summary == null ? null : summary.traffic();
    return List.of(
        member.name().isEmpty()
            ? Formats.shortId(Cells.text(member.id()))
            : Cells.name(NetworkStatusText.name(member), nameWidth),
        member.behind() == null ? UNKNOWN : NetworkStatusText.behind(member),
        Objects.equals(member.behind(), 0L) ? "-" : span(member.behindAgeMillis()),
        summary == null ? UNKNOWN : Counts.cell(new Contents(0, summary.outbox())),
        summary != null && summary.outbox() == 0 ? "-" : outboxAge(traffic),
        traffic == null ? UNKNOWN : bytes(traffic.sentBytes()),
        traffic == null ? UNKNOWN : bytes(traffic.receivedBytes()),
        traffic == null ? UNKNOWN : span(traffic.uptimeMillis()),
        summary == null ? UNKNOWN : span(summary.ageMillis()));
  }

  private static String outboxAge(@Nullable Traffic traffic) {
    if (traffic == null) {
      return UNKNOWN;
    }
    Long age = traffic.outboxAgeMillis();
    return (Objects.equals(age, traffic.uptimeMillis()) ? ">" : "") + span(age);
  }

  private static String span(@Nullable Long millis) {
    return millis == null ? UNKNOWN : NetworkStatusText.span(Duration.ofMillis(millis));
  }

  /** Drops the decimal from 10 GB on, so that the column stays narrow. */
  private static String bytes(long bytes) {
    return bytes < 10_000_000_000L ? Formats.size(bytes) : NetworkStatusText.bytes(bytes);
  }
}
