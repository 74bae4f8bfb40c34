package dev.sorcha.peer.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.health.Facts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SubscriberMonitorTest {

  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private long newest;
  private long unused;
  private List<Subscriber> subscribers = List.of();
  private List<Facts.Backlog> lags = List.of();
  private final SubscriberMonitor watch =
      new SubscriberMonitor(
          () -> subscribers,
          each ->
              SubscriberMonitor.Count.ofLog(each, newest - unused - each.acknowledged(), newest),
          Map::of,
          List::of,
          () -> now,
          found -> lags = found);

  private static Subscriber billing(long acknowledged, boolean suspended) {
    return billing(acknowledged, suspended, Subscriber.Handled.NONE);
  }

  private static Subscriber billing(
      long acknowledged, boolean suspended, Subscriber.Handled handled) {
    return new Subscriber(
        "billing",
        acknowledged,
        0,
        0,
        suspended,
        Optional.empty(),
        handled,
        0,
        "",
        Subscriber.Rewind.NONE);
  }

  private Facts.Backlog sample(int second, long last, Subscriber subscriber) {
    now = Instant.parse("2026-01-01T00:00:00Z").plusSeconds(second);
    newest = last;
    subscribers = List.of(subscriber);
    watch.check();
    assertThat(lags).isEqualTo(watch.backlogs());
    return watch.backlogs().getFirst();
  }

  @Test
  void backlogAgesUntilItIsAcknowledged() {
    assertThat(sample(0, 5, billing(5, false))).isEqualTo(Facts.Backlog.none("billing"));

    sample(60, 9, billing(5, false));
    Facts.Backlog aged = sample(660, 30, billing(8, false));
    assertThat(aged.transactions()).isEqualTo(22);
    assertThat(aged.since()).isEqualTo(Duration.ofMinutes(10));

    Facts.Backlog renewed = sample(720, 40, billing(9, false));
    assertThat(renewed.transactions()).isEqualTo(31);
    assertThat(renewed.since()).isZero();
  }

  @Test
  void subscriberIsStuckAfterSevenSecondsWithoutAnAcknowledgement() {
    sample(0, 5, billing(5, false));
    assertThat(sample(100, 6, billing(5, false)).isStuck()).isFalse();
    assertThat(sample(106, 9, billing(5, false)).isStuck()).isFalse();
    assertThat(sample(107, 9, billing(5, false)).isStuck()).isTrue();

    assertThat(sample(111, 9, billing(6, false)).isStuck()).isFalse();
  }

  @Test
  void workingSubscriberIsStuckOnceATransactionHasWaitedForFifteenMinutes() {
    sample(0, 1_000, billing(0, false));
    assertThat(sample(900, 1_000, billing(1, false)).isStuck()).isFalse();
    assertThat(sample(901, 1_000, billing(2, false)).isStuck()).isTrue();
  }

  @Test
  void rateCoversTheLastTenSeconds() {
    for (int second = 0; second <= 20; second++) {
      sample(second, 9_000, billing(100L * second, false));
    }
    assertThat(lags.getFirst().perSecond()).isEqualTo(100);

    assertThat(sample(25, 9_000, billing(2_000, false)).perSecond()).isEqualTo(50);
    assertThat(sample(35, 9_000, billing(2_000, false)).perSecond()).isZero();
  }

  @Test
  void workersMakeProgressBeyondAnOpenTransaction() {
    sample(0, 100, billing(0, false));
    Subscriber.Handled allButOne = new Subscriber.Handled(51, List.of(1L));
    Facts.Backlog backlog = sample(10, 100, billing(0, false, allButOne));

    assertThat(backlog.isStuck()).isFalse();
    assertThat(backlog.perSecond()).isEqualTo(5);
  }

  @Test
  void unusedSequencesAreNoBacklog() {
    unused = 1_000;
    assertThat(sample(0, 1_005, billing(5, false)).transactions()).isZero();

    Facts.Backlog backlog = sample(1_800, 1_006, billing(5, false));
    assertThat(backlog.transactions()).isEqualTo(1);
    assertThat(backlog.since()).isZero();
  }

  @Test
  void suspendedSubscriberLagsButIsNotStuck() {
    sample(0, 9, billing(5, true));
    Facts.Backlog backlog = sample(1_000, 9, billing(5, true));

    assertThat(backlog.transactions()).isEqualTo(4);
    assertThat(backlog.since()).isEqualTo(Duration.ofSeconds(1_000));
    assertThat(backlog.isStuck()).isFalse();
  }
}
