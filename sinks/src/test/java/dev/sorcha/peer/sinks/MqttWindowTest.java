package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a route's lingering against a model of a broker, in steps of a virtual millisecond. */
final class MqttWindowTest {

  private static final long MILLISECOND = 1_000_000;
  private static final int STORE_MILLIS = 5;
  private static final int UNLIMITED = 100_000;

  private record Run(List<Integer> batches, int longestQueue, OptionalInt reportedWindow) {

    int stored() {
      return batches.stream().mapToInt(it -> it).sum();
    }

    double meanOfLastHalf() {
      return batches.stream().skip(batches.size() / 2).mapToInt(it -> it).average().orElseThrow();
    }
  }

  /** Both functions take the millisecond, and return a number of messages. */
  private static Run run(
      int seconds,
      int lingerMillis,
      int roundTripMillis,
      IntUnaryOperator brokerWindow,
      IntUnaryOperator published) {
    MqttWindow window = new MqttWindow(0);
    List<Integer> batches = new ArrayList<>();
    int[] releasedAt = new int[seconds * 1_000 + roundTripMillis + 1];
    int queued = 0;
    int longestQueue = 0;
    int inFlight = 0;
    int waiting = 0;
    int firstArrival = 0;
    int storing = 0;
    int storedAt = -1;
    for (int millis = 0; millis < seconds * 1_000; millis++) {
      long now = millis * MILLISECOND;
      if (millis == storedAt) {
        batches.add(storing);
        releasedAt[millis + roundTripMillis] = storing;
        for (; storing > 0; storing--) {
          window.onAcknowledged(now);
        }
      }
      inFlight -= releasedAt[millis];
      queued += published.applyAsInt(millis);
      for (; queued > 0 && inFlight < brokerWindow.applyAsInt(millis); queued--, inFlight++) {
        firstArrival = waiting++ == 0 ? millis : firstArrival;
        window.onArrival(now);
      }
      longestQueue = Math.max(longestQueue, queued);
      if (storing == 0
          && waiting > 0
          && (millis - firstArrival >= lingerMillis || window.untilDue(now) <= 0)) {
        window.onDue(now, Duration.ofMillis(lingerMillis));
        storing = waiting;
        waiting = 0;
        storedAt = millis + STORE_MILLIS;
      }
    }
    return new Run(batches, longestQueue, window.size());
  }

  private static IntUnaryOperator every(int periodMillis, int messages) {
    return millis -> millis % periodMillis == periodMillis - 1 ? messages : 0;
  }

  @ParameterizedTest
  @CsvSource({"1, 1000, 1", "10, 1000, 1", "10, 50, 1", "32, 3600000, 1", "10, 1000, 300"})
  void backlogFlowsAlmostAsFastAsWithoutLingering(int size, int lingerMillis, int roundTrip) {
    IntUnaryOperator backlog = millis -> millis == 0 ? 10_000_000 : 0;

    Run direct = run(60, 0, roundTrip, _ -> size, backlog);
    Run lingering = run(60, lingerMillis, roundTrip, _ -> size, backlog);

    assertThat(lingering.stored()).isGreaterThan(direct.stored() * 9 / 10);
  }

  @Test
  void steadyReadingsDoNotPileUpAtTheBroker() {
    Run run = run(60, 1_000, 1, _ -> 32, every(10, 1));

    assertThat(run.longestQueue()).isLessThan(32);
    assertThat(run.reportedWindow()).hasValue(32);
  }

  @Test
  void floodAfterALongSilenceDoesNotWaitForTheLingerTime() {
    IntUnaryOperator published = millis -> millis == 0 ? 100 : millis > 600_000 ? 1 : 0;

    assertThat(run(660, 3_600_000, 1, _ -> 10, published).longestQueue()).isLessThan(300);
  }

  @Test
  void routeFollowsAWindowThatShrinks() {
    Run run = run(60, 1_000, 1, millis -> millis < 10_000 ? 100 : 10, every(2, 1));

    assertThat(run.stored()).isGreaterThan(29_000);
    assertThat(run.reportedWindow()).hasValue(10);
  }

  @ParameterizedTest
  @CsvSource({"10, 1, 1000", "150, 5, 3000", "1000, 1, 10000", "1000, 20, 10000", "1000, 5, 1000"})
  void messagesStillGatherAtABrokerWithALargeWindow(int period, int messages, int lingerMillis) {
    Run run = run(600, lingerMillis, 1, _ -> UNLIMITED, every(period, messages));

    assertThat(run.meanOfLastHalf()).isGreaterThan(0.9 * messages * lingerMillis / period);
    assertThat(run.reportedWindow()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"20, 1000", "200, 5000", "1000, 10000"})
  void irregularMessagesStillGather(int meanGapMillis, int lingerMillis) {
    SplittableRandom random = new SplittableRandom(1);

    Run run =
        run(600, lingerMillis, 1, _ -> UNLIMITED, _ -> random.nextInt(meanGapMillis) == 0 ? 1 : 0);

    assertThat(run.meanOfLastHalf()).isGreaterThan(0.8 * lingerMillis / meanGapMillis);
  }
}
