package dev.sorcha.peer.store.log;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log into which an operator has copied the files of another node. */
final class ForeignSegmentTest {

  private static final int BYTES = 903;

  /** Ten records per segment. */
  private static final StoreConfig CONFIG =
      StoreConfig.DEFAULT.withMaxSegmentBytes(10 * (LogRecord.HEAD + BYTES));

  @TempDir Path own;
  @TempDir Path other;

  private static Transaction body(int seed) {
    byte[] bytes = new byte[BYTES];
    new Random(seed).nextBytes(bytes);
    return Transaction.of(bytes);
  }

  private static Path database(Path folder) {
    return folder.resolve(TransactionStore.QUEUE_FILE);
  }

  private static Path segment(Path folder, long first) {
    return LogFiles.folderOf(database(folder)).resolve(LogFiles.segmentName(first));
  }

  private static Path table(Path folder, long first) {
    return SegmentToc.of(segment(folder, first)).file();
  }

  @BeforeEach
  void acceptFifteen() throws Exception {
    try (OpenStore open = OpenStore.in(own, CONFIG)) {
      for (int i = 1; i <= 15; i++) {
        open.accept(body(i));
      }
    }
  }

  /** The other node gets the same transactions from a peer, but the 2nd and 12th come too late. */
  private void copyFromOther(long first, int otherHas, boolean withTable) throws Exception {
    try (OpenStore open = OpenStore.in(other, CONFIG)) {
      for (int i = 1; i <= otherHas; i++) {
        open.keep(body(i % 10 == 2 ? i + 1 : i % 10 == 3 ? i - 1 : i), ALICE);
      }
    }
    Files.copy(segment(other, first), segment(own, first), REPLACE_EXISTING);
    if (withTable) {
      Files.copy(table(other, first), table(own, first), REPLACE_EXISTING);
    } else {
      Files.delete(table(own, first));
    }
  }

  private List<String> problems() throws StoreException {
    return FolderCheck.examine(own, database(own), _ -> Map.of(), (_, _) -> {}).problems().stream()
        .map(it -> it.file().getFileName() + " " + it.problem())
        .toList();
  }

  private void assertRefused(long first) {
    assertThatThrownBy(() -> OpenStore.in(own, CONFIG).close())
        .isInstanceOf(StoreException.class)
        .hasMessageContainingAll(
            segment(own, first) + " belongs to another node", table(own, first).toString());
  }

  private void assertOpensWhole() throws Exception {
    try (OpenStore open = OpenStore.in(own, CONFIG)) {
      assertThat(open.store.gaps().all()).isEmpty();
      assertThat(open.store.deliveriesAfter(0, 100))
          .map(Delivery::id)
          .hasSize(15)
          .startsWith(body(1).id(), body(2).id(), body(3).id());
    }
  }

  private void moveAway(long first) throws IOException {
    Files.delete(segment(own, first));
    Files.deleteIfExists(table(own, first));
  }

  @ParameterizedTest(name = "segment {0} of a node with {1} transactions, with its table: {2}")
  @CsvSource({
    "1, 15, false",
    "1, 15, true",
    "1, 5, false",
    "11, 15, true",
    "11, 13, true",
    "11, 20, false"
  })
  void foreignSegmentStopsEveryStartAndTheCheckNamesIt(long first, int otherHas, boolean withTable)
      throws Exception {
    copyFromOther(first, otherHas, withTable);

    assertThat(problems())
        .containsExactly(LogFiles.segmentName(first) + " belongs to another node");
    assertRefused(first);
    assertRefused(first);
  }

  @Test
  void nothingIsLostOnceTheOwnSegmentIsBack() throws Exception {
    byte[] saved = Files.readAllBytes(segment(own, 1));
    copyFromOther(1, 15, false);
    assertRefused(1);

    moveAway(1);
    Files.write(segment(own, 1), saved);

    assertOpensWhole();
  }

  @Test
  void foreignSegmentThatIsMovedAwayLeavesAGap() throws Exception {
    copyFromOther(1, 15, true);
    assertRefused(1);

    moveAway(1);

    try (OpenStore open = OpenStore.in(own, CONFIG)) {
      assertThat(open.store.gaps().all())
          .map(KnownGaps.Entry::gap)
          .containsExactly(new Gap(0, 10, Gap.Cause.LOST));
    }
  }

  @Test
  void foreignTableIsRefusedWithoutItsSegmentToo() throws Exception {
    copyFromOther(1, 15, true);
    Files.delete(segment(own, 1));

    assertRefused(1);
  }

  @Test
  void remedyForAForeignTableLeadsToTheOwnSegmentThatWasSetAside() throws Exception {
    byte[] saved = Files.readAllBytes(segment(own, 1));
    copyFromOther(1, 15, true);
    Files.write(segment(own, 1), saved);
    Path aside = Quarantine.folderOf(LogFiles.folderOf(database(own)));

    assertThatThrownBy(() -> OpenStore.in(own, CONFIG).close())
        .hasMessageContaining(aside.toString());
    moveAway(1);
    Files.move(aside.resolve(LogFiles.segmentName(1)), segment(own, 1));

    assertOpensWhole();
  }

  @Test
  void logOfAnEarlierVersionGetsItsStampsAtTheFirstStart() throws Exception {
    try (Connection shell = OpenStore.shell(database(own))) {
      OpenStore.run(shell, "UPDATE segments SET first_stamp = 0, last_stamp = 0");
    }
    assertOpensWhole();

    copyFromOther(1, 15, false);

    assertRefused(1);
  }

  @ParameterizedTest
  @CsvSource({
    "first_stamp = first_stamp + 1",
    "last_stamp = last_stamp + (1 << 40)",
    "last_delivery = last_delivery - 1"
  })
  void damagedRowAccusesNoSegment(String damage) throws Exception {
    try (Connection shell = OpenStore.shell(database(own))) {
      OpenStore.run(shell, "UPDATE segments SET " + damage);
    }

    assertOpensWhole();
  }

  @Test
  void ownRecordThatIsRepairedWithoutItsTimeAndSenderIsNotForeign() throws Exception {
    byte[] bytes = Files.readAllBytes(segment(own, 1));
    bytes[20] ^= 1;
    Files.write(segment(own, 1), bytes);
    Files.delete(table(own, 1));
    long stamp;
    try (Connection shell = OpenStore.shell(database(own))) {
      stamp = Long.parseLong(OpenStore.ask(shell, "SELECT first_stamp FROM segments LIMIT 1"));
    }
    try (OpenStore open = OpenStore.in(own, CONFIG)) {
      open.accept(body(1));
    }
    // As if a power cut had undone the start's commit.
    try (Connection shell = OpenStore.shell(database(own))) {
      OpenStore.run(shell, "UPDATE segments SET first_stamp = " + stamp + " WHERE first_place = 1");
    }

    assertOpensWhole();
  }
}
