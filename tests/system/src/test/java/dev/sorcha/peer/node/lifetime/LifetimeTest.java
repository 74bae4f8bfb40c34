package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.seeds.ExcusedShares;
import dev.sorcha.peer.seeds.SeedSearch;
import dev.sorcha.peer.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs whole lives of small networks in virtual time. These properties change a run:
 *
 * <ul>
 *   <li>{@code -Dseed=N} sets the first seed, and {@code -Dseeds=N} the number of seeds.
 *   <li>{@code -Dfaults=KILL,RESTORE} replaces the kinds of {@link Fault} that the seed draws.
 *   <li>{@code -Dlog=INFO} prints the log of the nodes.
 *   <li>{@code -Dtrace=REGEX} adds the cores' matching inputs and effects to a failure's history.
 * </ul>
 */
@ExtendWith(QuietNodes.class)
final class LifetimeTest {
  /**
   * Together, these lives reach every {@link Situation}. If a change ends that, take further seeds
   * from the report of {@code ./verify --lives}.
   */
  private static final int[] FIXED_SEEDS = {
    7_200_511, 7_200_019, 7_200_528, 7_200_018, 7_200_010, 7_200_534, 7_200_520, 7_200_516
  };

  /** Only mild lives find needless warnings and delays, so the planted bugs meet these first. */
  private static final int[] MILD_SEEDS = {7_200_003, 7_200_001, 7_200_005, 7_200_009};

  @Test
  @Tag("random")
  @Tag(SeedSearch.MAIN_TAG)
  void aFewLivesKeepEveryPromise(TestReporter reporter) {
    List<Transcript> lives = requireEveryPromiseKept(Seeds.of(6));
    sharesOf(lives).toEntries().forEach(reporter::publishEntry);
    for (Situation situation : Situation.values()) {
      long count = lives.stream().filter(it -> it.hasReached(situation)).count();
      reporter.publishEntry(SeedSearch.REACHED + situation, Long.toString(count));
    }
  }

  @Test
  @Tag("system")
  void fixedLivesKeepEveryPromiseAndReachEverySituation() {
    List<Transcript> lives = requireEveryPromiseKept(FIXED_SEEDS);

    assertThat(Situation.values())
        .filteredOn(situation -> lives.stream().noneMatch(it -> it.hasReached(situation)))
        .as("the situations that no fixed life reaches")
        .isEmpty();
  }

  @Test
  @Tag("long")
  void aSeedRepeatsItsRun() {
    Optional<Set<Fault>> faults = Optional.of(EnumSet.allOf(Fault.class));
    assertThat(run(9, faults).toString())
        .contains(Mode.MEMBERSHIP_CHANGES.name())
        .isEqualTo(run(9, faults).toString());
  }

  @ParameterizedTest
  @EnumSource(CatchUpRule.class)
  @Tag("system")
  void ruleOfCatchingUpHoldsAndItsPlantedBugIsFound(CatchUpRule rule) {
    Transcript sound = rule.run(PlantedBug.NONE);
    assertThat(sound.broken()).as(sound::toString).isEmpty();

    Transcript buggy = rule.run(rule.bug);
    assertThat(buggy.broken()).as(buggy::toString).containsKey(rule.broken);
  }

  @ParameterizedTest
  @CsvSource({
    "STORED_IS_LISTED_AS_PRUNED, GAPS_HAVE_A_CAUSE",
    "BODIES_ARE_CALLED_GONE, GAPS_HAVE_A_CAUSE",
    "READS_ONLY_THE_LAST_SECONDS, HOLES_HAVE_A_CAUSE",
    "PAGES_INVENT_OMISSIONS, GAPS_HAVE_A_CAUSE",
    "PRUNES_TOO_EARLY, PRUNING_HAS_A_CAUSE",
    "IGNORES_THE_VALIDATOR, ONLY_FORGERIES_STAY_OUT"
  })
  @Tag("long")
  void fixedLivesFindABugInCatchingUp(PlantedBug bug, Promise broken) {
    boolean isFound =
        IntStream.concat(Arrays.stream(MILD_SEEDS), Arrays.stream(FIXED_SEEDS))
            .mapToObj(seed -> Folders.inTemporary(root -> Lifetime.run(seed, root, bug)))
            .anyMatch(life -> life.broken().containsKey(broken));

    assertThat(isFound).as("whether some life breaks %s", broken).isTrue();
  }

  @Test
  @Tag("long")
  void reportedLossDoesNotExcuseWhatANeighbourHas() {
    Transcript life = CatchUpRule.READER_GOES_OLDEST_FIRST.run(PlantedBug.BODIES_ARE_CALLED_GONE);

    assertThat(life.hasReached(Situation.LOSS_REPORTED)).isTrue();
    assertThat(life.broken()).containsKeys(Promise.AVAILABLE_IS_FETCHED, Promise.CURSOR_IS_TRUE);
  }

  @Test
  @Tag("long")
  void nodeThatLooksHealthyDespiteALossIsFound() {
    Transcript life =
        CatchUpRule.PRUNED_TRANSACTION_IS_A_GAP.run(PlantedBug.PRUNED_IDS_ARE_LEFT_OUT);

    assertThat(life.broken()).containsKey(Promise.STATUS_IS_TRUE);
  }

  @ParameterizedTest
  @EnumSource(TopicRule.class)
  @Tag("system")
  void guaranteeOfTopicsHoldsAndItsPlantedBugIsFound(TopicRule rule) {
    Transcript sound = rule.run(Messaging.Bug.NONE);
    assertThat(sound.broken()).as(sound::toString).isEmpty();

    Transcript buggy = rule.run(rule.bug);
    assertThat(buggy.broken()).as(buggy::toString).containsKey(rule.broken);
  }

  @ParameterizedTest
  @CsvSource({
    "DISCARDS_AS_PRUNED, GAPS_HAVE_A_CAUSE",
    "INVENTS_GAPS, GAPS_HAVE_A_CAUSE",
    "REBUILDS_AT_EVERY_START, OLD_IS_NEVER_NEW",
    "DROPS_THE_END_OF_AN_ENVELOPE, PUBLISHED_IS_DELIVERED",
    "FILTER_IGNORES_THE_ORIGIN, READERS_GET_ONLY_THEIR_SELECTION",
    "PATTERN_MATCHES_NOTHING, PUBLISHED_IS_DELIVERED",
    "HUB_LEAVES_ENVELOPES_OUT, CURSOR_IS_TRUE",
    "HUB_WAKES_NO_LEAF, SPREADS_AT_ONCE",
    "HUB_IGNORES_THE_RIGHTS, LEAVES_GET_ONLY_THEIR_TOPICS",
    "HUB_TAKES_LEAVES_FOR_UP_TO_DATE, BACKLOG_OF_A_LEAF_IS_TRUE"
  })
  @Tag("long")
  void fixedLivesFindABugInTopicsOrLeaves(Messaging.Bug bug, Promise broken) {
    boolean isFound =
        IntStream.concat(Arrays.stream(MILD_SEEDS), Arrays.stream(FIXED_SEEDS))
            .mapToObj(seed ->
                Folders.inTemporary(root -> Lifetime.run(seed, root, Optional.empty(), bug)))
            .anyMatch(life -> life.broken().containsKey(broken));

    assertThat(isFound).as("whether some life breaks %s", broken).isTrue();
  }

  @Test
  @Tag("system")
  void branchThatWasAwayForAWeekEndsWithEverythingInOrder() {
    requireWeekAwayLosesNothing(Script::skip);
  }

  @Test
  @Tag("long")
  void weekAwayLosesNothingWhenTheNodesRunThroughEverySecond() {
    requireWeekAwayLosesNothing(Script::pass);
  }

  private static void requireWeekAwayLosesNothing(BiConsumer<Script, Duration> wait) {
    Transcript transcript =
        Script.run(
            Scenario.withDefaultSettings(), PlantedBug.NONE, script -> weekAway(script, wait));

    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  /** Each branch submits more than an outbox keeps in memory, and every node restarts once. */
  private static void weekAway(Script script, BiConsumer<Script, Duration> wait) {
    Node hub = script.start();
    Node online = script.start();
    Node away = script.start();
    List<Node> all = List.of(hub, online, away);
    script.cutOff(away);
    List<Tracked> ofOnline = new ArrayList<>();
    List<Tracked> ofAway = new ArrayList<>();
    for (int day = 0; day < 7; day++) {
      ofOnline.addAll(script.submit(online, 1_600, Duration.ofMillis(1)));
      ofAway.addAll(script.submit(away, 1_600, Duration.ofMillis(1)));
      wait.accept(script, Duration.ofDays(1));
      if (day < all.size()) {
        script.restart(all.get(day));
        script.pass(Duration.ofMinutes(1));
      }
    }
    script.reconnect(away);
    for (Node node : all) {
      script.expectInOrder(node, ofOnline);
      script.expectInOrder(node, ofAway);
    }
  }

  private static List<Transcript> requireEveryPromiseKept(int... seeds) {
    List<Transcript> lives = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (int seed : seeds) {
      Transcript transcript = run(seed, chosenFaults());
      lives.add(transcript);
      if (seed % 25 == 0) {
        System.out.println("The lifetime test has run seed " + seed + ".");
      }
      if (!transcript.broken().isEmpty()) {
        failures.add("seed " + seed + " breaks " + transcript.broken().keySet());
        for (var broken : transcript.broken().entrySet()) {
          System.out.println(
              "Seed " + seed + " breaks " + broken.getKey() + " at " + broken.getValue());
        }
        System.out.println(transcript);
        System.out.println("Repeat it with: " + command(seed));
      }
    }
    sharesOf(lives).lines().forEach(System.out::println);
    assertThat(failures)
        .as("failures among %d seeds; the output has their histories", seeds.length)
        .isEmpty();
    return lives;
  }

  private static ExcusedShares sharesOf(List<Transcript> lives) {
    ExcusedShares shares = new ExcusedShares();
    lives.forEach(it -> it.excuses.addTo(shares));
    return shares;
  }

  private static String command(long seed) {
    String faults = System.getProperty("faults");
    return "mvn -pl tests/system -am test -Dtest='LifetimeTest#aFew*' -Dseed="
        + seed
        + (faults == null ? "" : " -Dfaults=" + faults);
  }

  private static Transcript run(long seed, Optional<Set<Fault>> faults) {
    return Folders.inTemporary(root -> Lifetime.run(seed, root, faults));
  }

  private static Optional<Set<Fault>> chosenFaults() {
    return Optional.ofNullable(System.getProperty("faults"))
        .map(names ->
            Arrays.stream(names.split(","))
                .filter(name -> !name.isEmpty())
                .map(Fault::valueOf)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Fault.class))));
  }
}
