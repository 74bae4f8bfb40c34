package dev.sorcha.peer.net.peerport.link;

import static dev.sorcha.peer.net.peerport.fragments.Lane.BULK;
import static dev.sorcha.peer.net.peerport.fragments.Lane.ORDINARY;
import static dev.sorcha.peer.net.peerport.fragments.Lane.PRIORITY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.net.peerport.fragments.Lane;
import dev.sorcha.peer.net.peerport.link.PacedLine.Arrival;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the lanes of a link share its line. */
final class PacingTest {

  private static final int THIN = 8_000;

  private final PacedLine line = new PacedLine(THIN, 0.6, true);

  /** Sends an alarm every three seconds, and returns the longest time until one has arrived. */
  private static double slowestAlarm(PacedLine line) {
    for (int i = 0; i < 30; i++) {
      line.at(3 * i, () -> line.near.send(PRIORITY, 1, 300));
    }
    line.runUntil(1_000);
    assertThat(line.near.delivered(PRIORITY)).hasSize(30);
    return line.near.delivered(PRIORITY).stream().mapToDouble(Arrival::delay).max().orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({"ORDINARY, 300", "ORDINARY, 3000", "ORDINARY, 60000", "BULK, 65000", "BULK, 1000000"})
  void alarmOvertakesABacklogThatFillsTheLine(Lane lane, int bytes) {
    line.near.send(lane, 1_000_000 / bytes, bytes);

    double slowest = slowestAlarm(line);
    assertThat(slowest).isLessThan(3);
    assertThat(usedShare(line.near)).isGreaterThan(0.95);
  }

  private static double usedShare(PacedLine.End end) {
    return end.lineBytes / end.delivered.getLast().at() / end.bytesPerSecond;
  }

  @Test
  void alarmOvertakesInATunnelWithLongTlsRecords() {
    line.near.recordBytes = 12 << 10;
    line.near.canLimitRecords = false;
    line.near.send(BULK, 15, 65_000);

    assertThat(slowestAlarm(line)).isLessThan(4);
  }

  @Test
  void withoutPacingAnAlarmWaitsForTheWholeBacklog() {
    PacedLine unpaced = new PacedLine(THIN, 0.6, false);
    unpaced.near.send(ORDINARY, 3_000, 300);

    assertThat(slowestAlarm(unpaced)).isGreaterThan(100);
  }

  @ParameterizedTest
  @CsvSource({"ORDINARY, 300, 0", "BULK, 65000, 0", "BULK, 65000, 5"})
  void backlogsInBothDirectionsKeepTheLineBusyAndItsQueueShort(Lane lane, int bytes, int start) {
    line.far.send(lane, 1_000_000 / bytes, bytes);
    line.at(start, () -> line.near.send(ORDINARY, 3_000, 300));

    double slowest = slowestAlarm(line);
    assertThat(slowest).isLessThan(3.5);
    assertThat(usedShare(line.near)).isGreaterThan(0.8);
    assertThat(usedShare(line.far)).isGreaterThan(0.8);
  }

  @ParameterizedTest
  @CsvSource({"4000, 4000, 2", "8000, 8000, 0.02", "8000, 48000, 0.6"})
  void uploadAndDownloadEachKeepFourFifthsOfTheirRate(int up, int down, double roundTrip) {
    PacedLine other = new PacedLine(up, roundTrip, true);
    other.far.bytesPerSecond = down;
    other.far.send(BULK, 15, 10 * down);
    other.at(3, () -> other.near.send(ORDINARY, 1_500, up / 10));

    other.runUntil(1_000);

    assertThat(usedShare(other.near)).isGreaterThan(0.8);
    assertThat(usedShare(other.far)).isGreaterThan(0.8);
  }

  @Tag("system")
  @ParameterizedTest
  @CsvSource({"0.9999", "1.0001"})
  void bothDirectionsStayBusyForHoursWhileTheClocksDrift(double clockRate) {
    line.far.clockRate = clockRate;
    for (int second = 0; second < 10_000; second += 20) {
      line.near.send(PRIORITY, 1, 300);
      for (PacedLine.End end : List.of(line.near, line.far)) {
        end.send(ORDINARY, 30 - end.undelivered(), THIN);
      }
      line.runUntil(second + 20);
    }

    assertThat(usedShare(line.near)).isGreaterThan(0.8);
    assertThat(usedShare(line.far)).isGreaterThan(0.8);
    assertThat(
            line.near.delivered(PRIORITY).stream().mapToDouble(Arrival::delay).max().orElseThrow())
        .isLessThan(3.5);
  }

  @ParameterizedTest
  @CsvSource({"8000, 2", "64000, 0.6"})
  void lineIsFullAgainAfterItHasBecomeLongerOrFaster(int rate, double roundTrip) {
    line.near.send(ORDINARY, 100, rate);
    line.runUntil(20);
    line.near.bytesPerSecond = rate;
    line.roundTrip = roundTrip;
    line.runUntil(40);
    long before = line.near.lineBytes;

    line.runUntil(80);

    assertThat((line.near.lineBytes - before) / 40.0).isGreaterThan(0.8 * rate);
  }

  @Test
  void queueIsShortAgainAfterTheLineHasSlowedDown() {
    line.near.bytesPerSecond = 8 * THIN;
    line.near.send(BULK, 30, 65_000);
    line.at(10, () -> line.near.bytesPerSecond = THIN);
    line.at(55, () -> line.near.send(PRIORITY, 1, 300));

    line.runUntil(58);

    assertThat(line.near.delivered(PRIORITY)).hasSize(1);
  }

  @Test
  void trafficBelowTheRateOfTheLineDoesNotInflateTheWindow() {
    for (int i = 0; i < 1_000; i++) {
      line.at(i * 0.05, () -> line.near.send(ORDINARY, 1, 300));
    }
    line.at(50, () -> line.near.send(ORDINARY, 1_000, 300));

    assertThat(slowestAlarm(line)).isLessThan(3);
  }

  @ParameterizedTest
  @CsvSource({"300, ORDINARY, 300", "16000, ORDINARY, 3000", "3000, BULK, 20000"})
  void floodOfAlarmsLeavesAQuarterOfTheLine(int alarmBytes, Lane lane, int bytes) {
    line.near.send(PRIORITY, 2_000_000 / alarmBytes, alarmBytes);
    line.near.send(lane, 1_000_000 / bytes, bytes);

    line.runUntil(250);

    double others = line.near.deliveredBytes(lane);
    assertThat(others / (others + line.near.deliveredBytes(PRIORITY))).isBetween(0.23, 0.27);
  }

  @Test
  void laterOrdinaryFramesDoNotStarveAChunk() {
    line.near.send(BULK, 1, 65_000);
    line.near.send(ORDINARY, 3_000, 300);

    line.runUntil(35);

    assertThat(line.near.delivered(BULK)).hasSize(1);
  }

  @Test
  void lanesKeepTheirOrderAndBulkOvertakesNoOrdinaryFrame() {
    Random random = new Random(1);
    for (int i = 0; i < 600; i++) {
      Lane lane = List.of(Lane.values()).get(random.nextInt(3));
      int bytes = 10 + random.nextInt(1 << random.nextInt(16));
      line.at(random.nextInt(150), () -> line.near.send(lane, 1, bytes));
    }

    line.runUntil(1_000);

    assertThat(line.near.delivered).hasSize(600);
    for (Lane lane : Lane.values()) {
      assertThat(numbers(line.near.delivered(lane))).isSorted();
    }
    int lastBulk = -1;
    for (Arrival arrival : line.near.delivered) {
      if (arrival.frame().lane() == BULK) {
        lastBulk = arrival.frame().number();
      } else if (arrival.frame().lane() == ORDINARY) {
        assertThat(arrival.frame().number()).isGreaterThan(lastBulk);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"ORDINARY", "PRIORITY"})
  void barrierKeepsItsPlaceAmongPriorityFrames(Lane backlog) {
    line.near.send(backlog, 200, 300);
    line.near.sendBarrier();
    line.near.send(PRIORITY, 1, 300);

    line.runUntil(100);

    assertThat(numbers(line.near.delivered)).hasSize(202).isSorted();
  }

  private static List<Integer> numbers(List<Arrival> arrivals) {
    return arrivals.stream().map(it -> it.frame().number()).toList();
  }

  @Test
  void quietLinkPaysNoByteForPacing() {
    PacedLine unpaced = new PacedLine(THIN, 0.6, false);
    for (PacedLine each : List.of(line, unpaced)) {
      for (int second = 0; second < 600; second++) {
        each.at(second, () -> each.near.send(ORDINARY, 3, 500));
      }
      each.runUntil(1_000);
    }

    assertThat(line.near.lineBytes).isEqualTo(unpaced.near.lineBytes);
    assertThat(line.far.lineBytes).isZero();
  }

  @ParameterizedTest
  @CsvSource({"100000000, 0.001, 1000", "12500000, 0.1, 60000", "1250000, 0.6, 1000"})
  void fastLineIsFullNoLaterThanAfterTheSlowStartOfTcp(int rate, double roundTrip, int bytes) {
    PacedLine fast = new PacedLine(rate, roundTrip, true);
    fast.near.send(ORDINARY, 6_000_000 / bytes, bytes);

    fast.runUntil(100);

    double doublings = Math.log(rate * roundTrip / 14_600) / Math.log(2);
    double idle =
        fast.near.delivered.getLast().at() - roundTrip / 2 - (double) fast.near.lineBytes / rate;
    assertThat(fast.near.delivered).hasSize(6_000_000 / bytes);
    assertThat(idle).isLessThan(doublings * roundTrip);
    assertThat(fast.far.lineBytes).isLessThan(fast.near.lineBytes / 1_000);
  }
}
