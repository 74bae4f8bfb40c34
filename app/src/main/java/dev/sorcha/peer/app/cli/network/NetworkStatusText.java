package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkStatusJson;
import dev.sorcha.peer.api.model.NetworkStatusJson.Member;
import dev.sorcha.peer.api.model.NetworkStatusJson.Summary;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import dev.sorcha.peer.base.facts.Contents;
import dev.sorcha.peer.core.model.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats the document {@code network-status/v1} in 80 columns. */
final class NetworkStatusText {

  private static final List<String> COLUMNS =
      List.of("NAME", "ID", "HEALTH", "OUTBOX", "BEHIND", "FREE DISK", "CERT", "AGE");

  private static final List<String> COLUMNS_WITHOUT_SUMMARIES =
      List.of("NAME", "ID", "STATE", "LAST SEEN");

  private static final int MAX_NAMED = 10;

  private static final DateTimeFormatter ISSUED =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** A self-signed certificate ends in the year 9999, which means that it does not expire. */
  private static final Duration NO_EXPIRY = Duration.ofDays(1_000 * 365);

  private final NetworkStatusJson.Overview overview;
  private final Instant now;

  /** The members that get a row each. */
  private final List<Member> listed;

  /** The leaves, if they are too many for that. */
  private final List<Member> summed;

  NetworkStatusText(NetworkStatusJson.Overview overview, Instant now, boolean listsLeaves) {
    this.overview = overview;
    this.now = now;
    List<Member> leaves = overview.members().stream().filter(NetworkStatusText::isLeaf).toList();
    boolean listsAll = listsLeaves || leaves.size() <= MAX_NAMED;
    this.summed = listsAll ? List.of() : leaves;
    this.listed =
        overview.members().stream()
            .filter(member -> listsAll || !isLeaf(member))
            .sorted(Comparator.comparing(NetworkStatusText::isLeaf))
            .toList();
  }

  private static boolean isLeaf(Member member) {
    return member.role().equals("leaf");
  }

  /** Returns the lines with every column, which is what scripts expect. */
  List<String> lines() {
    return lines(Layout.table(COLUMNS, listed, this::cells));
  }

  /** Returns the lines without the columns that only summaries can fill, if none are shared. */
  List<String> linesForPeople() {
    return overview.sharing()
        ? lines()
        : lines(Layout.table(COLUMNS_WITHOUT_SUMMARIES, listed, NetworkStatusText::presence));
  }

  private List<String> lines(List<String> table) {
    List<String> lines = new ArrayList<>(List.of(Cells.text(overview.headline())));
    addSection(lines, Layout.labelled(problems()));
    addSection(lines, table);
    addSection(lines, Layout.labelled(notes()));
    return lines.stream().map(Layout::cut).toList();
  }

  private static void addSection(List<String> lines, List<String> section) {
    if (!section.isEmpty()) {
      lines.add("");
      lines.addAll(section);
    }
  }

  private List<List<String>> problems() {
    List<List<String>> rows = new ArrayList<>();
    byValue(member -> member.group() == 0 ? "" : Integer.toString(member.group())).values().stream()
        .filter(group -> group.size() > 1)
        .forEach(
            group -> rows.add(List.of("partition?", "lost at the same time: " + names(group))));
    for (Member member : listed) {
      String who = Cells.peer(name(member), member.id());
      for (NetworkStatusJson.Problem problem : member.problems()) {
        if (!problem.severity().equals("info")) {
          rows.add(
              List.of(Cells.text(problem.severity()), who + ": " + Cells.text(problem.title())));
          rows.add(List.of("", "  " + Cells.text(problem.detail())));
        }
      }
    }
    rows.addAll(problemsOfLeaves());
    return rows;
  }

  /** Names each problem once, however many leaves have it. */
  private List<List<String>> problemsOfLeaves() {
    Map<List<String>, List<Member>> affected = new LinkedHashMap<>();
    for (Member leaf : summed) {
      for (NetworkStatusJson.Problem problem : leaf.problems()) {
        if (!problem.severity().equals("info")) {
          affected
              .computeIfAbsent(
                  List.of(Cells.text(problem.severity()), Cells.text(problem.title())),
                  _ -> new ArrayList<>())
              .add(leaf);
        }
      }
    }
    List<List<String>> rows = new ArrayList<>();
    affected.forEach((heading, leaves) -> {
      rows.add(heading);
      rows.add(List.of("", "  " + names(leaves)));
    });
    return rows;
  }

  private String lagOfLeaves() {
    LongSummaryStatistics lags =
        summed.stream()
            .map(Member::behind)
            .filter(Objects::nonNull)
            .mapToLong(Long::longValue)
            .filter(lag -> lag > 0)
            .summaryStatistics();
    long unknown = summed.stream().filter(leaf -> leaf.behind() == null).count();
    return lags.getCount()
        + " behind"
        + (lags.getCount() == 0 ? "" : " by up to " + Formats.count(lags.getMax(), "message"))
        + (unknown == 0 ? "" : ", " + unknown + " unknown")
        + "; --leaves lists all";
  }

  private List<String> cells(Member member, int nameWidth) {
    Summary summary = member.summary();
    return List.of(
        Cells.name(name(member), nameWidth),
        Formats.shortId(Cells.text(member.id())),
        Formats.sanitize(health(member), 10),
        summary == null ? "-" : Counts.cell(new Contents(0, summary.outbox())),
        behind(member),
        summary == null ? "-" : bytes(summary.diskFreeBytes()),
        Cells.time(member.certificateUntil()).map(this::timeLeft).orElse("-"),
        summary == null ? "-" : span(Duration.ofMillis(summary.ageMillis())));
  }

  private static List<String> presence(Member member, int nameWidth) {
    Long age = member.heardAgeMillis();
    String seen = age == null ? "never" : span(Duration.ofMillis(age)) + " ago";
    return List.of(
        Cells.name(name(member), nameWidth),
        Formats.shortId(Cells.text(member.id())),
        Formats.sanitize(member.state(), 10),
        member.self() ? "this node" : seen);
  }

  /** A member can have a problem before its own health check reports it. */
  private static String health(Member member) {
    Summary summary = member.summary();
    if (summary == null || !member.state().equals("online")) {
      return member.state();
    }
    boolean needsAttention = List.of("warning", "critical").contains(member.severity());
    return needsAttention && summary.health().equals("healthy") ? "warning" : summary.health();
  }

  static String behind(Member member) {
    Long behind = member.behind();
    if (behind == null) {
      return member.summary() == null ? "-" : "?";
    }
    return Counts.cell(
        isLeaf(member)
            ? new Contents(behind, 0)
            : Counts.orTransactions(member.behindContents(), behind));
  }

  private static boolean showsUnits(Member member) {
    Summary summary = member.summary();
    return Objects.requireNonNullElse(member.behind(), 0L) > 0
        || (summary != null && summary.outbox() > 0);
  }

  /** Lists what most members have in common once, instead of in every row. */
  private List<List<String>> notes() {
    List<List<String>> rows = new ArrayList<>();
    boolean isAtLeaf = listed.stream().anyMatch(member -> member.self() && isLeaf(member));
    if (listed.stream().anyMatch(NetworkStatusText::showsUnits)) {
      rows.add(List.of("units", Counts.LEGEND));
    }
    if (!summed.isEmpty()) {
      rows.add(List.of("leaves", lagOfLeaves()));
    }
    byValue(member -> fromSummary(member, Summary::version))
        .forEach(
            (version, members) -> rows.add(List.of("version", version + ": " + names(members))));
    byValue(Member::role)
        .forEach((role, members) -> rows.add(List.of("role", role + ": " + names(members))));
    List<Function<Member, String>> marks =
        List.of(
            member -> member.authority() ? "authority" : "",
            member -> fromSummary(member, summary -> summary.archive() ? "archive" : ""),
            member ->
                fromSummary(
                    member, summary -> summary.historyRemaining() > 0 ? "fetches history" : ""),
            member ->
                overview.sharing() && !isAtLeaf && member.summary() == null && !isRevoked(member)
                    ? "no summary"
                    : "");
    for (Function<Member, String> mark : marks) {
      byValue(mark).forEach((label, members) -> rows.add(List.of(label, names(members))));
    }
    NetworkStatusJson.Archives archives = overview.archives();
    if (archives != null) {
      rows.add(List.of("archives", agreement(archives)));
    }
    rows.addAll(revocationLists());
    overview.tables().forEach(table -> rows.addAll(versions(table)));
    if (isAtLeaf) {
      rows.add(List.of("note", "A leaf sees only its hubs. Ask a hub about the other members."));
    } else if (!overview.sharing()) {
      rows.add(
          List.of(
              "note",
              "Set ShareSummary to true on every node to see each one's health, outbox and disk."
                  + " 'sorcha-peer peers' shows the connections of this node."));
    }
    return rows;
  }

  /** Says which version of one of this node's tables each site last reported. */
  private List<List<String>> versions(NetworkStatusJson.OwnTable table) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("table", Cells.text(table.topic()) + ", version " + table.version()));
    for (NetworkStatusJson.Sites sites : table.sites()) {
      String state = Cells.text(sites.state());
      rows.add(
          List.of(
              "",
              "  "
                  + state
                  + (sites.version() == null || state.equals("same") ? "" : " " + sites.version())
                  + (sites.incomplete() ? ", incomplete" : "")
                  + ": "
                  + names(sites.members().stream().map(overview.members()::get).toList())));
    }
    return rows;
  }

  private static String agreement(NetworkStatusJson.Archives archives) {
    return switch (archives.state()) {
      case "same" -> String.format(Locale.ROOT, "same through %,d", archives.sameThrough());
      case "different" -> "differ";
      default -> "not compared yet";
    };
  }

  /** Names the members that have each list. It says nothing of those without a summary. */
  private List<List<String>> revocationLists() {
    Map<String, List<Member>> holders = new TreeMap<>();
    List<Member> reporting = listed.stream().filter(it -> it.summary() != null).toList();
    for (Member member : reporting) {
      Objects.requireNonNull(member.summary()).revocationLists().stream()
          .map(it ->
              Formats.sanitize(it.issuer(), 24)
                  + ", "
                  + ISSUED.format(Instant.ofEpochMilli(it.issuedAt())))
          .distinct()
          .forEach(list -> holders.computeIfAbsent(list, _ -> new ArrayList<>()).add(member));
    }
    List<Member> without =
        reporting.stream()
            .filter(it -> Objects.requireNonNull(it.summary()).revocationLists().isEmpty())
            .toList();
    if (!holders.isEmpty() && !without.isEmpty()) {
      holders.put("no list", without);
    }
    return holders.entrySet().stream()
        .map(it -> List.of("revocations", it.getKey() + ": " + names(it.getValue())))
        .toList();
  }

  private static boolean isRevoked(Member member) {
    return member.state().equals("revoked");
  }

  private static String fromSummary(Member member, Function<Summary, String> value) {
    Summary summary = member.summary();
    return summary == null ? "" : value.apply(summary);
  }

  /** Groups the members by a value, and leaves out those for which it is empty. */
  private Map<String, List<Member>> byValue(Function<Member, String> value) {
    Map<String, List<Member>> groups =
        listed.stream()
            .collect(
                Collectors.groupingBy(
                    member -> Cells.text(value.apply(member)), TreeMap::new, Collectors.toList()));
    groups.remove("");
    return groups;
  }

  private String names(List<Member> members) {
    if (members.size() > 1
        && members.size() == overview.members().stream().filter(it -> !isRevoked(it)).count()) {
      return "all members";
    }
    int more = members.size() - MAX_NAMED;
    return members.stream()
            .limit(MAX_NAMED)
            .map(member ->
                member.name().isEmpty()
                    ? Formats.shortId(Cells.text(member.id()))
                    : Cells.name(name(member), Layout.WIDTH / 2))
            .collect(Collectors.joining(", "))
        + (more > 0 ? " and " + more + " more" : "");
  }

  /** A node has no reason to doubt its own name. */
  static PeerName name(Member member) {
    return new PeerName(
        member.name(), member.nameCertified() || member.self(), member.displayName());
  }

  private String timeLeft(Instant until) {
    Duration left = Duration.between(now, until);
    if (left.compareTo(NO_EXPIRY) > 0) {
      return "never";
    }
    if (left.toDays() > 999) {
      return left.toDays() / 365 + " y";
    }
    return left.isNegative() ? "ended" : span(left);
  }

  static String span(Duration time) {
    return time.toSeconds() == 0 ? "0 s" : Formats.amount(time);
  }

  static String bytes(long bytes) {
    double amount = bytes / 1e6;
    for (String unit : List.of("MB", "GB", "TB")) {
      if (amount < 999.5) {
        return Math.round(amount) + " " + unit;
      }
      amount /= 1_000;
    }
    return Math.round(amount) + " PB";
  }
}
