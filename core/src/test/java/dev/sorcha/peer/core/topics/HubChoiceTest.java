package dev.sorcha.peer.core.topics;

import static dev.sorcha.peer.core.Samples.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The hubs that a leaf with one link probes and keeps. */
final class HubChoiceTest {
  private static final NodeCondition LOW = new NodeCondition(true, false, false, false);
  private static final NodeCondition BEHIND = new NodeCondition(false, false, true, false);
  private static final NodeCondition CUT_OFF = new NodeCondition(false, false, false, true);
  private static final PeerId FIRST = info(1).id();
  private static final PeerId SECOND = info(2).id();
  private static final PeerId THIRD = info(3).id();

  private final HubChoice choice = new HubChoice(1, new SplittableRandom(1));
  private final Map<PeerId, Optional<NodeCondition>> running = new LinkedHashMap<>();
  private final List<PeerId> linked = new ArrayList<>(List.of(FIRST));
  private final List<Long> probedAt = new ArrayList<>();
  private final List<PeerId> adopted = new ArrayList<>();
  private long second;

  private void pass(int seconds) {
    for (long end = second + seconds; second < end; second++) {
      Map<PeerId, Optional<NodeCondition>> reports = new LinkedHashMap<>(running);
      reports.keySet().retainAll(linked);
      List<PeerId> spare = new ArrayList<>(List.of(FIRST, SECOND, THIRD));
      spare.removeAll(linked);
      for (HubChoice.Step step : choice.onTick(reports, spare, Instant.ofEpochSecond(second))) {
        switch (step) {
          case HubChoice.Probe(var hub) -> {
            probedAt.add(second);
            linked.add(hub);
          }
          case HubChoice.Adopt(var hub) -> adopted.add(hub);
          case HubChoice.Leave(var hub) -> linked.remove(hub);
        }
      }
      linked.retainAll(running.keySet());
    }
  }

  @Test
  void briefFaultCausesNoProbe() {
    running.put(FIRST, Optional.of(LOW));
    pass(59);
    running.put(FIRST, Optional.of(NodeCondition.CURRENT));
    pass(7_200);

    assertThat(probedAt).isEmpty();
    assertThat(choice.staleHubs()).isEmpty();
  }

  @Test
  void departedHubsAreSoughtOnlyWhileTheLinkedOneLags() {
    running.put(FIRST, Optional.of(CUT_OFF));
    pass(1);
    assertThat(choice.searchInterval()).isEmpty();

    running.put(FIRST, Optional.of(LOW));
    pass(1);
    assertThat(choice.searchInterval()).contains(Duration.ofMinutes(1));
  }

  @Test
  void probesBackOffToAnHourWhileTheOtherHubsAreOff() {
    running.put(FIRST, Optional.of(CUT_OFF));
    pass(30_000);

    assertThat(probedAt.getFirst()).isBetween(60L, 90L);
    assertThat(probedAt.getLast() - probedAt.get(probedAt.size() - 2)).isBetween(2_400L, 3_600L);
    assertThat(choice.staleHubs()).isEmpty();
  }

  @Test
  void leafStaysAndWarnsIfTheOtherHubIsJustAsCutOff() {
    running.put(FIRST, Optional.of(CUT_OFF));
    running.put(SECOND, Optional.of(CUT_OFF));
    pass(600);

    assertThat(adopted).isEmpty();
    assertThat(choice.staleHubs()).containsOnlyKeys(FIRST);
  }

  @Test
  void leafPassesOverAWorseHubForABetterOne() {
    running.put(FIRST, Optional.of(BEHIND));
    running.put(SECOND, Optional.of(LOW));
    running.put(THIRD, Optional.of(NodeCondition.CURRENT));
    pass(600);

    assertThat(adopted).containsExactly(THIRD).isEqualTo(linked);
    assertThat(choice.staleHubs()).isEmpty();
  }

  @Test
  void hubThatReportsNothingIsBetterOnlyThanAHubThatHasStopped() {
    running.put(FIRST, Optional.of(CUT_OFF));
    running.put(SECOND, Optional.empty());
    pass(10_000);
    assertThat(adopted).isEmpty();

    running.put(FIRST, Optional.of(LOW));
    pass(310);
    assertThat(adopted).containsExactly(SECOND).isEqualTo(linked);
  }
}
