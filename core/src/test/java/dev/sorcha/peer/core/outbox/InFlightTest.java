package dev.sorcha.peer.core.outbox;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.id;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class InFlightTest {

  private static final Duration SOON = Duration.ofMillis(500);

  private final InFlight window = new InFlight(1_000, 1 << 30);
  private Instant now = START;
  private int numbers;

  private Entry entry() {
    return new Entry(id(numbers++), 1_024, numbers, 0, START);
  }

  /** Fills the window, and returns the number of entries in flight. */
  private int filled() {
    for (Entry next = entry(); window.hasRoomFor(next, now); next = entry()) {
      window.add(next, now);
    }
    return window.size();
  }

  /** The oldest entries are acknowledged, this long after their announcement. */
  private void taken(int count, Duration after) {
    for (Entry entry : window.all().subList(0, count)) {
      window.onAcknowledged(after, now);
      window.remove(entry);
    }
  }

  @Test
  void timelyAcksKeepTheWindow() {
    assertThat(filled()).isEqualTo(1_000);
    taken(400, SOON);
    assertThat(filled()).isEqualTo(1_000);
  }

  @Test
  void eachLateAckShrinksWindowByHalf() {
    assertThat(filled()).isEqualTo(1_000);
    taken(1, SOON);
    for (int i = 0; i < 400; i++) {
      filled();
      taken(1, Duration.ofSeconds(10));
    }
    assertThat(filled()).isBetween(790, 810);
  }

  @Test
  void lateAcksDoNotGrowTheWindow() {
    filled();
    taken(1, SOON);
    taken(400, Duration.ofSeconds(10));
    assertThat(filled()).isBetween(595, 600);
  }

  @Test
  void windowStaysFullWithoutAcks() {
    for (int i = 0; i < 100; i++) {
      window.add(entry(), now);
    }
    now = now.plusSeconds(3);
    assertThat(filled()).isEqualTo(100);
  }

  @Test
  void fewStuckEntriesDoNotBlockOthers() {
    for (int i = 0; i < 10; i++) {
      window.add(entry(), now);
    }
    now = now.plusSeconds(30);
    assertThat(filled()).isEqualTo(1_000);
  }

  @Test
  void fewLateAcksDoNotShrinkTheWindow() {
    window.add(entry(), now);
    now = now.plusSeconds(30);
    taken(1, SOON);
    window.add(entry(), now);
    taken(1, Duration.ofSeconds(10));
    assertThat(filled()).isEqualTo(1_000);
  }

  /** Peers without a stream are notified in rounds, which takes longer. */
  @Test
  void uniformlySlowAcksAreNotLate() {
    Duration slow = Duration.ofSeconds(30);
    assertThat(filled()).isEqualTo(1_000);
    now = now.plus(slow);
    taken(1_000, slow);
    assertThat(filled()).isEqualTo(1_000);
  }

  @Test
  void adaptsToSlowerAcksWithinMinutes() {
    Duration slow = Duration.ofSeconds(30);
    filled();
    taken(1_000, SOON);
    for (int minute = 0; minute < 12; minute++) {
      filled();
      now = now.plusSeconds(60);
      taken(window.size(), slow);
    }
    assertThat(filled()).isGreaterThan(100);
  }

  @Test
  void oneEntryInEachQuarterIsUrgent() {
    long urgent = IntStream.range(0, 1_000).filter(i -> window.needsUrgentFlush(entry())).count();
    assertThat(urgent).isEqualTo(4);

    InFlight narrow = new InFlight(1_000, 10 * 1_024);
    assertThat(narrow.needsUrgentFlush(entry())).isFalse();
    assertThat(narrow.needsUrgentFlush(entry())).isFalse();
    assertThat(narrow.needsUrgentFlush(entry())).as("a quarter of the bytes").isTrue();
  }
}
