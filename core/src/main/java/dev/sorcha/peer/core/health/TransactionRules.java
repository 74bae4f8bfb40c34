package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Findings about spreading, the outbox, dead letters and subscribers. */
public final class TransactionRules {

  /** The threshold of the alert for a stuck outbox. */
  private static final Duration STUCK = Duration.ofMinutes(15);

  /** The threshold of the alert for a full outbox. */
  private static final double NEARLY_FULL = 0.8;

  /**
   * Least share of the network that announcements should reach. A guess, above the target SC-003.
   */
  private static final double WANTED_REACH = 0.99;

  /** More than ten times the rate for which the filter of a segment is sized. */
  private static final double FILTER_SATURATED = 0.01;

  /** Time for which a transaction that was missed for its size is reported. */
  private static final Duration OVERSIZED_REPORTED = Duration.ofDays(1);

  /** Ten a second. */
  private static final int FLOOD_PER_MINUTE = 600;

  private TransactionRules() {}

  static List<Finding> of(Facts facts) {
    List<Finding> found = new ArrayList<>();
    fanout(facts).ifPresent(found::add);
    double rate = facts.storage().filterRate();
    if (isSaturated(rate)) {
      found.add(
          new Finding(
              FindingCode.DEDUP_SATURATED,
              String.format(
                  Locale.ROOT,
                  "the Bloom filter of a segment sends %.1f %% of new IDs to the disk needlessly",
                  100 * rate)));
    }
    NodeStatus.Queue queue = facts.status().queue();
    stuck(facts, queue).ifPresent(found::add);
    if (queue.full()
        || queue.counted() > NEARLY_FULL * queue.capacity()
        || queue.waitingBytes() > NEARLY_FULL * queue.capacityBytes()) {
      Finding filling = filling(queue);
      found.add(
          remedyForLoneHub(facts)
              .map(remedy -> new Finding(filling.code(), filling.cause(), remedy))
              .orElse(filling));
    }
    facts
        .sightings()
        .oversized()
        .filter(last -> last.at().plus(OVERSIZED_REPORTED).isAfter(facts.now()))
        .ifPresent(last -> found.add(tooLarge(last.event())));
    if (queue.dead() > 0) {
      found.add(
          new Finding(
              FindingCode.DEAD_LETTERS,
              Text.count(queue.dead(), "transaction") + " did not reach enough peers"));
    }
    int suspended = facts.storage().suspended();
    if (suspended > 0) {
      found.add(
          new Finding(
              FindingCode.SUBSCRIBER_SUSPENDED,
              Text.count(suspended, "subscriber") + " missed transactions"));
    }
    lagging(facts.storage().backlogs()).ifPresent(found::add);
    rejected(facts.messages()).ifPresent(found::add);
    rejectedWithoutCopy(facts).ifPresent(found::add);

    gaps(FindingCode.DELIVERY_GAP, facts.gaps().certain()).ifPresent(found::add);
    gaps(FindingCode.DELIVERY_UNCERTAIN, facts.gaps().possible())
        .map(it -> CatchUpRules.withOutcome(it, facts))
        .ifPresent(found::add);
    if (!facts.gaps().cursorProblem().isEmpty()) {
      found.add(new Finding(FindingCode.CURSORS_RECOVERED, facts.gaps().cursorProblem()));
    }
    int passedOver = facts.sightings().passedOver();
    if (passedOver > FLOOD_PER_MINUTE) {
      found.add(
          new Finding(
              FindingCode.LIMITS_FLOOD,
              passedOver + " ignored announcements and protocol violations in the last minute"));
    }
    return found;
  }

  private static Optional<Finding> rejected(Facts.Messages messages) {
    Map<String, Integer> counts = messages.rejected();
    List<String> causes = new ArrayList<>();
    counts.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(most -> most.getKey() + " has rejected " + Text.count(most.getValue(), "item"))
        .ifPresent(causes::add);
    if (counts.size() > 1) {
      causes.add(counts.size() + " subscribers have rejections");
    }
    return causes.isEmpty()
        ? Optional.empty()
        : Optional.of(new Finding(FindingCode.SUBSCRIBER_REJECTIONS, String.join("; ", causes)));
  }

  private static Optional<Finding> rejectedWithoutCopy(Facts facts) {
    List<Facts.Counted> counted = facts.messages().counted();
    if (counted.isEmpty()) {
      return Optional.empty();
    }
    Facts.Counted most = counted.getFirst();
    long others = counted.stream().skip(1).mapToLong(Facts.Counted::count).sum();
    return Optional.of(
        new Finding(
            FindingCode.REJECTED_WITHOUT_COPY,
            most.subscriber()
                + " has rejected "
                + Text.count(most.count(), "item")
                + most.origin().map(id -> " of " + facts.names().label(id)).orElse("")
                + " without a copy"
                + (others == 0 ? "" : "; " + others + " more of other origins or subscribers")));
  }

  /** Names the last gap, and counts the others. */
  private static Optional<Finding> gaps(FindingCode code, List<String> gaps) {
    if (gaps.isEmpty()) {
      return Optional.empty();
    }
    String others = gaps.size() == 1 ? "" : "; " + Text.count(gaps.size() - 1, "earlier gap");
    return Optional.of(new Finding(code, gaps.getLast() + others));
  }

  /** The finding for an outbox that refuses submissions; for probes. */
  public static Optional<Finding> refusing(NodeStatus.Queue queue) {
    return queue.full() ? Optional.of(filling(queue)) : Optional.empty();
  }

  private static Finding filling(NodeStatus.Queue queue) {
    boolean byBytes =
        queue.full()
            ? queue.counted() < queue.capacity()
            : queue.counted() <= NEARLY_FULL * queue.capacity();
    return new Finding(
        FindingCode.QUEUE_NEARLY_FULL,
        byBytes
            ? "the outbox and the dead letters take "
                + queue.waitingBytes()
                + " of "
                + queue.capacityBytes()
                + " bytes"
            : queue.counted() + " of " + queue.capacity() + " transactions wait in the outbox");
  }

  /** A hub's outbox waits for as long as the member list has anybody who could hold a copy. */
  private static Optional<String> remedyForLoneHub(Facts facts) {
    if (facts.leaves().isEmpty() || facts.isLeaf() || facts.status().reachable() > 0) {
      return Optional.empty();
    }
    MembershipFacts membership = facts.membership().orElseThrow();
    List<PeerId> absent = new ArrayList<>(membership.names().keySet());
    absent.remove(facts.status().self());
    absent.removeAll(new LinkedHashSet<>(facts.leaves()));
    return absent.stream()
        .findFirst()
        .flatMap(membership::argument)
        .map(name ->
            "connect %s, because leaves do not count as copies; if it is lost for good, run 'sorcha-peer network remove %s' on the authority"
                .formatted(name, name));
  }

  private static Finding tooLarge(NodeEvent.TransactionTooLarge event) {
    return new Finding(
        FindingCode.TRANSACTION_TOO_LARGE,
        "this node lacks "
            + event.id().shortHex()
            + ": it has "
            + event.sizeBytes()
            + " bytes, and MaxTransactionSize is "
            + event.limitBytes());
  }

  /** Whether a Bloom filter with this false-positive rate is a finding. */
  public static boolean isSaturated(double rate) {
    return rate > FILTER_SATURATED;
  }

  private static Optional<Finding> stuck(Facts facts, NodeStatus.Queue queue) {
    return queue
        .oldest()
        .map(facts::ageOf)
        .filter(age -> age.compareTo(STUCK) > 0)
        .map(age ->
            new Finding(
                FindingCode.QUEUE_STUCK,
                (queue.waiting() == 1 ? "" : "the oldest of ")
                    + Text.count(queue.waiting(), "transaction")
                    + " has waited for "
                    + Text.span(age)));
  }

  private static Optional<Finding> lagging(List<Facts.Backlog> backlogs) {
    List<Facts.Backlog> late = backlogs.stream().filter(Facts.Backlog::isStuck).toList();
    return late.stream()
        .max(Comparator.comparing(Facts.Backlog::since))
        .map(slowest ->
            new Finding(
                FindingCode.SUBSCRIBER_LAGGING,
                slowest.subscriber()
                    + " has not acknowledged "
                    + Text.count(
                        slowest.transactions(), slowest.readsTopics() ? "message" : "transaction")
                    + (slowest.transactions() == 1 ? " for " : ", some for ")
                    + Text.span(slowest.since())
                    + (late.size() == 1
                        ? ""
                        : "; "
                            + Text.count(late.size() - 1, "other subscriber")
                            + (late.size() == 2 ? " is" : " are")
                            + " stuck, too")));
  }

  private static Optional<Finding> fanout(Facts facts) {
    int fanout = facts.settings().fanout();
    int linked = facts.status().reachable();
    double reach = reach(fanout);
    if (fanout >= linked || isEnough(fanout)) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            FindingCode.FANOUT_TOO_SMALL,
            String.format(
                Locale.ROOT,
                "with FanoutFactor %d announcements reach about %.0f %% of a large network; %d"
                    + " peers are linked",
                fanout,
                100 * reach,
                linked)));
  }

  /** Whether this fan-out reaches nearly all of a large network; 0 adapts to the network. */
  public static boolean isEnough(int fanout) {
    return fanout == 0 || reach(fanout) >= WANTED_REACH;
  }

  /**
   * The share of a large network that learns of a transaction, if each node tells {@code fanout}
   * peers once. It solves r = 1 - e^(-fanout * r) by iteration (Kermack and McKendrick, 1927).
   */
  public static double reach(int fanout) {
    double reach = 1;
    for (int i = 0; i < 200; i++) {
      reach = 1 - Math.exp(-fanout * reach);
    }
    return reach;
  }
}
