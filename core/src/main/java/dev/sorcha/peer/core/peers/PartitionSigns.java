package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Signs that the node is cut off from a part of the network. One sign alone has other causes; two
 * together are suspicious. A host that answers "nothing listens here" is no sign, because the
 * network path to it works.
 */
final class PartitionSigns {

  private static final Duration TOGETHER = Duration.ofSeconds(60);
  private static final double FAILING_SHARE = 0.3;
  private static final int MIN_FAILING = 3;
  private static final int MAX_OUTCOMES = 2_000;

  /** Length of the windows in which new transactions are counted. A guess. */
  private static final Duration NOVELTY_WINDOW = Duration.ofSeconds(10);

  private static final double NOVELTY_WEIGHT = 0.1;
  private static final double MIN_NOVELTY_PER_WINDOW = 5;
  private static final double NOVELTY_SHARE = 0.1;
  private static final int MAX_TOTALS = 9;
  private static final int MIN_LINKS = 4;

  /** After this time, a smaller network counts as the normal one. A guess. */
  private static final Duration SIZE_MEMORY = Duration.ofHours(1);

  private final ArrayDeque<Outcome> linksLost = new ArrayDeque<>();
  private final ArrayDeque<Outcome> outcomes = new ArrayDeque<>();
  private final ArrayDeque<Integer> totals = new ArrayDeque<>();
  private double usualNovelty;
  private int novel;
  private Instant windowEnds = Instant.MIN;
  private boolean quiet;
  private int largestNetwork;
  private Optional<Instant> shrunkSince = Optional.empty();

  private record Outcome(PeerId peer, Instant at, boolean silent) {}

  /** A link fell silent. */
  void onLinkSilent(PeerId peer, Instant now) {
    add(linksLost, new Outcome(peer, now, true));
  }

  /** A dial or a check ended. */
  void onOutcome(PeerId peer, boolean silent, Instant now) {
    add(outcomes, new Outcome(peer, now, silent));
  }

  private static void add(ArrayDeque<Outcome> to, Outcome outcome) {
    if (to.size() >= MAX_OUTCOMES) {
      to.removeFirst();
    }
    to.addLast(outcome);
  }

  /** A new transaction arrived. */
  void onNewTransaction() {
    novel++;
  }

  /** A peer announced how many peers it knows. */
  void onTotal(int total) {
    if (totals.size() >= MAX_TOTALS) {
      totals.removeFirst();
    }
    totals.addLast(total);
    if (totals.size() == MAX_TOTALS) {
      largestNetwork = Math.max(largestNetwork, median());
    }
  }

  private int median() {
    List<Integer> sorted = new ArrayList<>(totals);
    sorted.sort(null);
    return sorted.get(sorted.size() / 2);
  }

  /**
   * The current signs, as text for people.
   *
   * @param linked the reachable peers
   * @param linkGroups net groups of those links
   * @param knownGroups net groups in the table
   */
  List<String> signs(Collection<PeerId> linked, int linkGroups, int knownGroups, Instant now) {
    int links = linked.size();
    List<String> signs = new ArrayList<>();
    forget(linksLost, now);
    forget(outcomes, now);
    int lost = countSilent(linksLost);
    if (lost >= MIN_FAILING && lost >= FAILING_SHARE * (lost + links)) {
      signs.add(lost + " of " + (lost + links) + " links fell silent within 60 s");
    }
    int silent = countSilent(outcomes);
    // Linked peers count too: they are rarely checked, while peers that have left are retried.
    if (silent >= MIN_FAILING) {
      Set<PeerId> all = new LinkedHashSet<>(linked);
      outcomes.forEach(outcome -> all.add(outcome.peer()));
      if (silent >= FAILING_SHARE * all.size()) {
        signs.add(silent + " of " + all.size() + " peers did not answer within 60 s");
      }
    }
    countNovelty(links, now);
    if (quiet) {
      signs.add("almost no new transactions arrive, after many before");
    }
    if (links >= MIN_LINKS && linkGroups > 0 && linkGroups <= 2 && knownGroups > 2 * linkGroups) {
      signs.add("all " + links + " links lead into " + linkGroups + " net groups");
    }
    if (hasShrunk(now)) {
      signs.add("peers know " + median() + " peers, after " + largestNetwork + " before");
    }
    return signs;
  }

  /** Whether peers have begun, within the last hour, to know less than half as many peers. */
  private boolean hasShrunk(Instant now) {
    if (totals.size() < MAX_TOTALS) {
      return false;
    }
    if (2 * median() >= largestNetwork) {
      shrunkSince = Optional.empty();
      return false;
    }
    shrunkSince = shrunkSince.or(() -> Optional.of(now));
    if (now.isBefore(shrunkSince.get().plus(SIZE_MEMORY))) {
      return true;
    }
    largestNetwork = median();
    shrunkSince = Optional.empty();
    return false;
  }

  private void countNovelty(int links, Instant now) {
    if (now.isBefore(windowEnds)) {
      return;
    }
    if (!windowEnds.equals(Instant.MIN)) {
      quiet =
          links > 0
              && usualNovelty >= MIN_NOVELTY_PER_WINDOW
              && novel < NOVELTY_SHARE * usualNovelty;
      usualNovelty += NOVELTY_WEIGHT * (novel - usualNovelty);
    }
    novel = 0;
    windowEnds = now.plus(NOVELTY_WINDOW);
  }

  private static void forget(ArrayDeque<Outcome> outcomes, Instant now) {
    Instant since = now.minus(TOGETHER);
    while (!outcomes.isEmpty() && outcomes.getFirst().at().isBefore(since)) {
      outcomes.removeFirst();
    }
  }

  /** Number of peers whose last outcome is silence. */
  private static int countSilent(ArrayDeque<Outcome> outcomes) {
    Set<PeerId> seen = new LinkedHashSet<>();
    int count = 0;
    for (var each = outcomes.descendingIterator(); each.hasNext(); ) {
      Outcome outcome = each.next();
      if (seen.add(outcome.peer()) && outcome.silent()) {
        count++;
      }
    }
    return count;
  }
}
