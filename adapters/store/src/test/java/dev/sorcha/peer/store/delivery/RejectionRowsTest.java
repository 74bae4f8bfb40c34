package dev.sorcha.peer.store.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.Rejection.Cause;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RejectionRowsTest {

  @TempDir Path folder;

  private static Rejection rejection(String subscriber, long position, TxId id, int size) {
    var item = new Delivery(position, id, size, Instant.ofEpochMilli(5), Optional.empty());
    return new Rejection(subscriber, item, new byte[0], Optional.empty(), "no number", 7, false);
  }

  private static boolean add(OpenStore open, long position, int size, Cause cause) {
    Rejection rejection = rejection("shop", position, new TxId(position, 0, 0, 0), size);
    return open.store.rejections().add(rejection, List.of(), cause).join();
  }

  @Test
  void fullTableRefusesNewRejectionsUntilOneIsDiscarded() throws Exception {
    int count = 16;
    try (OpenStore open = OpenStore.in(folder)) {
      open.subscribe("shop", 0).join();
      for (int position = 1; position <= count; position++) {
        assertThat(add(open, position, RejectionRows.MAX_BYTES / count, Cause.SET_ASIDE)).isTrue();
      }

      assertThat(add(open, 99, 1, Cause.SET_ASIDE)).isFalse();
      assertThat(add(open, 3, 1, Cause.SET_ASIDE)).as("one that is kept already").isTrue();

      assertThat(open.store.rejections().discard("shop", List.of(1L, 50L)).join()).isEqualTo(1);
      assertThat(add(open, 99, 1, Cause.SET_ASIDE)).isTrue();
    }
  }

  private static PeerId origin(int number) {
    return new PeerId("%064x".formatted(number));
  }

  private static boolean addOrCount(OpenStore open, int origin, long position, int size) {
    Delivery item = rejection("shop", position, new TxId(position, 0, 0, 0), size).item();
    var rejection =
        new Rejection("shop", item, new byte[1], Optional.of(origin(origin)), "bad", 7, false);
    return open.store.rejections().add(rejection, List.of(), Cause.SET_ASIDE_OR_COUNTED).join();
  }

  @ParameterizedTest
  @CsvSource({"1000, 1", "2, 8388608"})
  @Tag("system")
  void rejectionsBeyondAnOriginsShareAreCountedUntilAllAreDiscarded(int share, int size)
      throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.subscribe("shop", 0).join();
      for (int position = 1; position <= share; position++) {
        assertThat(addOrCount(open, 1, position, size)).isTrue();
      }

      for (long position : List.of(2_002L, 2_002L, 2_001L)) {
        assertThat(addOrCount(open, 1, position, 1)).isFalse();
      }
      assertThat(addOrCount(open, 1, 1, size)).as("one that is kept already").isTrue();
      assertThat(addOrCount(open, 2, 3_000, 1)).as("of another origin").isTrue();
    }

    try (OpenStore open = OpenStore.in(folder)) {
      var rejections = open.store.rejections();
      rejections.discard("shop", List.of(1L)).join();
      assertThat(rejections.counted())
          .containsExactly(
              new CountedRejections("shop", Optional.of(origin(1)), 2, 2_001, 2_002, 7));

      rejections.discard("shop", List.of()).join();
      assertThat(rejections.counted()).isEmpty();
    }
  }

  @Test
  void fullRoomCountsALimitedNumberOfOriginsSeparatelyUntilTheSubscriberIsRemoved()
      throws Exception {
    int origins = CountedRejectionRows.MAX_ORIGINS + 3;
    try (OpenStore open = OpenStore.in(folder)) {
      open.subscribe("shop", 0).join();
      add(open, 9_999, RejectionRows.MAX_BYTES, Cause.SET_ASIDE);
      for (int origin = 1; origin <= origins; origin++) {
        assertThat(addOrCount(open, origin, origin, 1)).isFalse();
      }
      addOrCount(open, 1, 500, 1);

      assertThat(open.store.rejections().counted())
          .hasSize(CountedRejectionRows.MAX_ORIGINS + 1)
          .startsWith(
              new CountedRejections("shop", Optional.empty(), 3, origins - 2, origins, 7),
              new CountedRejections("shop", Optional.of(origin(1)), 2, 1, 500, 7));

      open.store.subscribers().remove("shop").join();
      open.subscribe("shop", 0).join();
      assertThat(open.store.rejections().counted()).isEmpty();
    }
  }

  @Test
  void repeatedRejectionIsKeptOnceAndItsRetrySurvivesARestart() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.subscribe("shop", 0).join();
      add(open, 5, 3, Cause.SET_ASIDE);
      add(open, 5, 3, Cause.SET_ASIDE);
      open.store.rejections().retry("shop", List.of()).join();
    }

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.rejections().counts(true)).isEqualTo(Map.of("shop", 1));
      assertThat(open.store.rejections().counts(false)).isEmpty();
    }
  }

  @Test
  void retryThatWasRejectedAgainIsNotResolvedByItsAcknowledgement() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      var rejections = open.store.rejections();
      open.subscribe("shop", 0).join();
      add(open, 5, 3, Cause.SET_ASIDE);
      rejections.retry("shop", List.of(5L)).join();
      Rejection first = rejections.nextRetry("shop", 0).orElseThrow();

      add(open, 5, 3, Cause.SET_ASIDE);
      rejections.retry("shop", List.of(5L)).join();

      assertThat(rejections.resolve(first).join()).isFalse();
      assertThat(rejections.resolve(rejections.nextRetry("shop", 0).orElseThrow()).join()).isTrue();
    }
  }

  @Test
  void copyStaysUntilItsLastRejectionIsGone() throws Exception {
    TxId id = new TxId(1, 2, 3, 4);
    try (OpenStore open = OpenStore.in(folder)) {
      var rejections = open.store.rejections();
      for (String name : List.of("shop", "billing")) {
        open.subscribe(name, 0).join();
        rejections.add(rejection(name, 5, id, 3), List.of(new byte[3]), Cause.SET_ASIDE).join();
      }

      rejections.discard("shop", List.of()).join();
      assertThat(rejections.copySize(id)).isEqualTo(3);

      open.store.subscribers().remove("billing").join();
      assertThat(rejections.chunk(id, 0)).isEmpty();
    }
  }

  @Test
  void skipsHaveALimitedReserveBeyondAllShares() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.subscribe("shop", 0).join();
      open.store.subscribers().open(new ShareOwner("erp", true), "billing", 0, 0, "").join();
      add(open, 1, 192 << 20, Cause.SET_ASIDE);
      Rejection other = rejection("billing", 1, new TxId(0, 1, 0, 0), 1);

      assertThat(open.store.rejections().add(other, List.of(), Cause.SET_ASIDE).join()).isFalse();
      assertThat(add(open, 2, 64 << 20, Cause.SKIPPED)).isTrue();
      assertThat(add(open, 3, 1, Cause.SKIPPED)).isFalse();
    }
  }

  @Test
  void upgradeTellsTheRejectionsOfVerdictsFromSkippedItems() throws Exception {
    TxId id = new TxId(1, 2, 3, 4);
    List<String> steps = Schema.QUEUE.steps().subList(0, 15 - Schema.QUEUE.before());
    try (Connection on = DriverManager.getConnection("jdbc:sqlite::memory:");
        var script = on.createStatement()) {
      script.executeUpdate(String.join("", steps.subList(0, steps.size() - 1)));
      for (String name : List.of("invalid", "skipped")) {
        Sql.update(
            on,
            "INSERT INTO rejections VALUES (?1, 1, ?2, 1, 0, NULL, x'', ?1, 0, 0)",
            name,
            id.toBytes());
        Sql.update(
            on,
            "INSERT INTO verdicts (hash, subscriber, sequence, accepted, reason, judged_at) VALUES"
                + " (?, ?, 1, 0, 'invalid', 0)",
            id.toBytes(),
            name);
      }

      script.executeUpdate(steps.getLast());
      RejectionRows.withdraw(on, "invalid", id);
      RejectionRows.withdraw(on, "skipped", id);

      assertThat(RejectionRows.counts(on, false)).containsOnlyKeys("skipped");
      assertThat(RejectionRows.verdicts(on, id))
          .containsExactly(new SubscriberVerdict("skipped", false, "skipped", 0));
    }
  }
}
