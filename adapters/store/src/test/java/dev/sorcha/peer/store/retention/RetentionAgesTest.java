package dev.sorcha.peer.store.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Received transactions last for an hour of uptime, however often the node restarts. */
final class RetentionAgesTest {
  private static final Transaction SALE = Transaction.owning(new byte[] {1});

  @TempDir Path folder;
  private final AtomicLong nanos = new AtomicLong();

  /** Opens the store after a night, before the node has told it what readers need. */
  private OpenStore open() throws StoreException {
    nanos.addAndGet(Duration.ofHours(12).toNanos());
    return OpenStore.in(
        folder,
        StoreConfig.DEFAULT,
        OpenStore.database(folder.resolve(TransactionStore.QUEUE_FILE)),
        nanos::get);
  }

  private static void holdNothing(OpenStore open) {
    open.store.holdAfter(Long.MAX_VALUE);
    open.store.holdForTopics(Long.MAX_VALUE);
  }

  private boolean hasSaleAfter(OpenStore open, int minutes) throws Exception {
    open.settle();
    open.settle();
    nanos.addAndGet(Duration.ofMinutes(minutes).toNanos());
    open.settle();
    open.settle();
    return open.store.find(SALE.id()).isPresent();
  }

  private void storeAndHoldFor(int minutes) throws Exception {
    try (OpenStore open = open()) {
      open.store.holdAfter(0);
      open.keep(SALE, new PeerId("a".repeat(64)));
      assertThat(hasSaleAfter(open, minutes)).isTrue();
    }
  }

  @Test
  void ageIsNotRoundedUp() throws Exception {
    try (OpenStore open = open()) {
      holdNothing(open);
      nanos.addAndGet(900_000);
      open.keep(SALE, new PeerId("a".repeat(64)));
      assertThat(hasSaleAfter(open, 0)).isTrue();

      nanos.addAndGet(Duration.ofHours(1).toNanos() - 1);
      assertThat(hasSaleAfter(open, 0)).isTrue();
      nanos.addAndGet(1);
      assertThat(hasSaleAfter(open, 0)).isFalse();
    }
  }

  @Test
  void uptimeAddsUpAndTimeOffDoesNotCount() throws Exception {
    storeAndHoldFor(25);
    for (boolean isKept : List.of(true, false)) {
      try (OpenStore open = open()) {
        holdNothing(open);
        assertThat(hasSaleAfter(open, 25)).isEqualTo(isKept);
      }
    }
  }

  @Test
  void idleStoreSavesItsUptimeWithoutAStop() throws Exception {
    try (OpenStore open = open();
        Connection shell = OpenStore.shell(folder.resolve(TransactionStore.QUEUE_FILE))) {
      open.keep(SALE, new PeerId("a".repeat(64)));
      assertThat(hasSaleAfter(open, 40)).isTrue();
      assertThat(hasSaleAfter(open, 0)).isTrue();

      var afterPowerCut = new RetentionAges(() -> 0);
      afterPowerCut.load(RetentionAges.read(shell), 1);
      assertThat(afterPowerCut.advance(Duration.ofMinutes(40), Duration.ofMinutes(41), 1, true))
          .isEqualTo(new RetentionAges.Expired(1, 0));
    }
  }

  @Test
  void nothingExpiresAtAStartBeforeMembersAndTopicsHaveTheirHolds() throws Exception {
    storeAndHoldFor(90);
    try (OpenStore open = open()) {
      assertThat(hasSaleAfter(open, 1)).isTrue();
      open.store.holdAfter(Long.MAX_VALUE);
      assertThat(hasSaleAfter(open, 1)).isTrue();
      holdNothing(open);
      assertThat(hasSaleAfter(open, 1)).isFalse();
    }
  }

  @Test
  void longerAgeAlsoAppliesToWhatHadReachedTheShorterOne() throws Exception {
    storeAndHoldFor(90);
    try (OpenStore open = open()) {
      var twoHours = new RetentionLimits(Duration.ofHours(2), Long.MAX_VALUE, Long.MAX_VALUE);
      open.store.setRetention(twoHours, twoHours);
      assertThat(hasSaleAfter(open, 0)).isTrue();
      holdNothing(open);
      assertThat(hasSaleAfter(open, 29)).isTrue();
      assertThat(hasSaleAfter(open, 1)).isFalse();
    }
  }

  @Test
  void storedTransactionsCountAsNewIfTheHoldsAreLost() throws Exception {
    storeAndHoldFor(90);
    try (OpenStore open = open()) {
      open.store.restartAges();
      holdNothing(open);
      assertThat(hasSaleAfter(open, 59)).isTrue();
      assertThat(hasSaleAfter(open, 1)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"DELETE FROM retention_ages", "UPDATE retention_ages SET checksum = 1"})
  void storedTransactionsCountAsNewWithoutIntactAges(String change) throws Exception {
    storeAndHoldFor(90);
    try (Connection shell = OpenStore.shell(folder.resolve(TransactionStore.QUEUE_FILE))) {
      OpenStore.run(shell, change);
    }
    try (OpenStore open = open()) {
      holdNothing(open);
      assertThat(hasSaleAfter(open, 59)).isTrue();
      assertThat(hasSaleAfter(open, 1)).isFalse();
    }
  }
}
