package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Findings about what this node lacks, and about what members have yet to read from it. */
final class CatchUpRules {

  /** At this share of the retention, a member can stay away for about as long again. */
  private static final double WARNING_SHARE = 0.5;

  /** A shorter read has no rate yet, and ends before anybody looks. */
  private static final Duration MIN_READ_TIME = Duration.ofSeconds(2);

  /** Sizes are shown in tenths of a megabyte. */
  private static final long MIN_SHOWN_BYTES = 100_000;

  private CatchUpRules() {}

  static List<Finding> of(Facts facts) {
    return Stream.of(
            progress(facts),
            unserved(facts),
            stale(facts),
            nearLimit(facts),
            lost(facts),
            incomplete(facts))
        .flatMap(Optional::stream)
        .toList();
  }

  static Optional<Finding> progress(Facts facts) {
    return facts
        .status()
        .catchingUp()
        .backlog()
        .filter(read -> read.elapsed().compareTo(MIN_READ_TIME) >= 0)
        .map(read ->
            new Finding(
                FindingCode.CATCHING_UP,
                "read %d of %d transactions from %s%s"
                    .formatted(
                        read.done(),
                        read.done() + read.remaining(),
                        facts.names().label(read.from()),
                        rest(read))));
  }

  private static String rest(NodeStatus.Backlog read) {
    List<String> amounts = new ArrayList<>();
    if (read.remainingBytes() >= MIN_SHOWN_BYTES) {
      amounts.add(String.format(Locale.ROOT, "%.1f MB", read.remainingBytes() / 1e6));
    }
    if (read.hasUnknownSizes()) {
      return "; the size of the rest is not known yet"
          + (amounts.isEmpty() ? "" : ", but it is at least " + amounts.getFirst());
    }
    read.timeLeft().map(Text::span).ifPresent(amounts::add);
    return amounts.isEmpty() ? "" : "; about " + String.join(" and ", amounts) + " left";
  }

  private static Optional<Finding> unserved(Facts facts) {
    NodeStatus.CatchingUp status = facts.status().catchingUp();
    int others = status.unserved().size() - 1;
    return status.unserved().entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(worst ->
            new Finding(
                FindingCode.HISTORY_UNSERVED,
                "this node lacks %s that %s%s listed but could not send"
                    .formatted(
                        Text.count(status.unservedTotal(), "transaction"),
                        facts.names().label(worst.getKey()),
                        others == 0 ? "" : " and " + Text.count(others, "other peer"))));
  }

  private static Optional<Finding> incomplete(Facts facts) {
    NodeStatus status = facts.status();
    if (facts.gaps().acceptsIncompleteHistory() || status.catchingUp().backlog().isPresent()) {
      return Optional.empty();
    }
    Optional<String> cause =
        switch (status.history().phase()) {
          case OFF, FETCHING, COMPLETE -> Optional.empty();
          // A node without peers has other findings, unless it is the whole network.
          case WAITING ->
              Optional.of("no archive node has supplied the history")
                  .filter(_ -> status.peers().stream().anyMatch(NodeStatus.PeerView::reachable));
          case PARTIAL -> Optional.of("no peer has supplied all older transactions");
        };
    return cause.map(it -> new Finding(FindingCode.HISTORY_INCOMPLETE, it));
  }

  private static Optional<Finding> stale(Facts facts) {
    return facts.status().catchingUp().staleHubs().entrySet().stream()
        .map(hub -> "the hub " + facts.names().label(hub.getKey()) + " " + describe(hub.getValue()))
        .reduce((first, second) -> first + "; " + second)
        .map(cause -> new Finding(FindingCode.HUBS_STALE, cause));
  }

  private static String describe(NodeCondition condition) {
    if (condition.cannotStore()) {
      return "cannot store messages";
    }
    if (condition.cannotIndex()) {
      return "has no working topic index";
    }
    return condition.isCutOff() ? "is cut off from the other hubs" : "is catching up";
  }

  static boolean isAtRisk(Facts.Unread unread) {
    return unread.retentionShare() >= WARNING_SHARE;
  }

  private static Optional<Finding> nearLimit(Facts facts) {
    List<Facts.Unread> endangered = facts.unread().stream().filter(CatchUpRules::isAtRisk).toList();
    return endangered.stream()
        .max(Comparator.comparingDouble(Facts.Unread::retentionShare))
        .map(worst ->
            new Finding(
                FindingCode.RETENTION_FILLING,
                "%s lacks %s%s%s"
                    .formatted(
                        facts.names().label(worst.member()),
                        lack(worst),
                        endangered.size() == 1
                            ? ""
                            : "; " + endangered.size() + " members are at risk",
                        TopicRules.dominantOrigin(facts.messages().topics())
                            .map("; "::concat)
                            .orElse("")),
                FindingCode.RETENTION_FILLING
                    .remedy()
                    .replace(
                        "NAME",
                        facts
                            .membership()
                            .flatMap(known -> known.argument(worst.member()))
                            .orElse("NAME"))));
  }

  private static String lack(Facts.Unread unread) {
    boolean isPruned = unread.retentionShare() >= 1;
    String share =
        isPruned
            ? "more than this node can keep"
            : Math.round(100 * unread.retentionShare()) + " % of what this node can keep";
    if (!unread.isLeaf()) {
      return "up to " + Text.count(unread.transactions(), "transaction") + ", " + share;
    }
    return isPruned
        ? "messages that this node can no longer keep"
        : Text.count(unread.transactions(), "message")
            + ", and the log since the first takes "
            + share;
  }

  /** Adds to the note of a possible gap what the logs of the peers have shown since. */
  static Finding withOutcome(Finding note, Facts facts) {
    NodeStatus.CatchingUp status = facts.status().catchingUp();
    long missing = OpenLosses.of(facts).transactions();
    if (missing > 0) {
      return new Finding(
          note.code(),
          note.cause() + "; this node lacks at least " + Text.count(missing, "transaction"));
    }
    if (OpenLosses.recent(facts).findAny().isPresent() || status.unservedTotal() > 0) {
      return note;
    }
    if (!status.areLogsRead()) {
      return new Finding(
          note.code(),
          note.cause() + "; this node has not finished comparing its log with those of its peers");
    }
    return new Finding(
        note.code(),
        note.cause() + "; the logs of its linked peers show nothing that this node still lacks",
        "submit or import whatever is in none of those logs, such as submissions that had not left"
            + " this node before a restore. Then run 'sorcha-peer dismiss delivery.uncertain'");
  }

  private static Optional<Finding> lost(Facts facts) {
    OpenLosses losses = OpenLosses.of(facts);
    if (losses.all().isEmpty()) {
      return Optional.empty();
    }
    long certain = losses.transactions();
    String source = facts.names().label(losses.all().getLast().source());
    return Optional.of(
        new Finding(
            FindingCode.HISTORY_LOST,
            certain > 0
                ? "this node has missed at least %s, which no linked peer had"
                    .formatted(Text.count(certain, "transaction"))
                : "the log of "
                    + source
                    + " no longer shows everything that this node may have missed, as after"
                    + " pruning or a restore"));
  }
}
