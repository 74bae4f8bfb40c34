package dev.sorcha.peer.values;

import static dev.sorcha.peer.values.Samples.entries;
import static dev.sorcha.peer.values.ValuesNode.OFFICE;
import static dev.sorcha.peer.values.ValuesNode.SELF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ValuesTest {

  private static final String TOPIC = "prices";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ValuesNode node;

  ValuesTest(@TempDir Path folder) throws StoreException {
    node = new ValuesNode(folder);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private Write.Result replace(String json) {
    return node.write(new Write(TOPIC, true, entries(json), 0, false, "till")).resultNow();
  }

  private CompletableFuture<Write.Result> change(String json) {
    return node.write(new Write(TOPIC, false, entries(json), 0, false, "till"));
  }

  @Test
  void onlyAnOwnerChangesATableAndOnlyWhatDiffersIsPublished() throws Exception {
    assertThat(change("{'a':'1'}")).isCompletedWithValue(new Write.NotOwner(false));
    replace("{'a':'1','b':'','c':'3'}");
    long version = node.wallMillis + 1;

    assertThat(change("{'a':'2','c':null,'d':'4'}"))
        .isCompletedWithValue(new Write.Done(version, new Write.Counts(1, 1, 1, 3), true));
    assertThat(change("{'a':'2','c':null}"))
        .isCompletedWithValue(new Write.Done(version, new Write.Counts(0, 0, 0, 3), false));
    assertThat(node.write(new Write(TOPIC, true, List.of(), 0, true, "")))
        .isCompletedWithValue(new Write.Done(version, new Write.Counts(0, 0, 3, 0), false));
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'2','b':'','d':'4'}");
    assertThat(node.published)
        .containsExactly(
            new MessageMarks(0, version - 1, 0), new MessageMarks(0, version, version - 1));
  }

  @Test
  void aWriteWithAnUnknownOutcomeIsPublishedOnceAndBeforeLaterOnes() throws Exception {
    replace("{}");
    node.refusal = Optional.of(Report.Refusal.STORAGE_ERROR);
    assertThat(change("{'a':'1'}").resultNow()).isInstanceOf(Write.Unpublished.class);
    CompletableFuture<Write.Result> behind = change("{'b':'lost'}");
    node.pass(SECOND);
    assertThat(behind.resultNow()).isInstanceOf(Write.Unpublished.class);
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{}");

    node.refusal = Optional.empty();
    CompletableFuture<Write.Result> later = change("{'c':'3'}");
    node.pass(SECOND);

    assertThat(later.resultNow()).isInstanceOf(Write.Done.class);
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'1','c':'3'}");
    assertThat(node.published).hasSize(3);
    assertThat(node.published.get(2).tableBase()).isEqualTo(node.published.get(1).tableVersion());
  }

  @Test
  void aWriteThatIsCertainlyRefusedIsNeverPublished() throws Exception {
    replace("{}");
    node.refusal = Optional.of(Report.Refusal.DISK_LOW);
    assertThat(change("{'a':'1'}").resultNow()).isInstanceOf(Write.Unpublished.class);

    node.refusal = Optional.empty();
    node.pass(SECOND);

    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{}");
    assertThat(node.published).hasSize(1);
  }

  @Test
  void aWriteAfterTheStopIsAnsweredAtOnce() {
    node.stop();

    assertThat(replace("{}")).isInstanceOf(Write.Unpublished.class);
  }

  @Test
  void aRepeatWaitsForALinkAndKeepsItsVersion() {
    replace("{'a':'1'}");
    node.isLinked = false;
    node.pass(ValuesNode.REPEAT);
    node.isLinked = true;
    node.refusal = Optional.of(Report.Refusal.QUEUE_FULL);
    assertThat(node.published).hasSize(1);
    node.pass(Duration.ofMinutes(1));
    assertThat(node.values.facts().unrepeated()).containsOnlyKeys(TOPIC);

    node.refusal = Optional.empty();
    node.pass(Duration.ofMinutes(1));
    node.pass(Duration.ofMinutes(1));

    assertThat(node.published).hasSize(2).containsOnly(node.published.getFirst());
    assertThat(node.values.facts()).isEqualTo(Values.Facts.NONE);
  }

  @Test
  void aTableAboveWhatOneMessageHoldsIsRefusedEvenIfTheChangeIsSmall() {
    String large = "x".repeat(60_000);
    replace("{'a':'" + large + "'}");

    assertThat(change("{'b':'" + large + "'}").resultNow()).isInstanceOf(Write.TooLarge.class);
    assertThat(node.published).hasSize(1);
  }

  @Test
  void aLeafsDryRunNeedsItsRightToPublish() {
    node.admitLeaf(SELF, "stock");

    assertThat(node.write(new Write("stock", true, List.of(), 0, true, "")).resultNow())
        .isInstanceOf(Write.Done.class);
    assertThat(node.write(new Write(TOPIC, true, List.of(), 0, true, "")).resultNow())
        .asString()
        .contains("READ_ONLY", "this leaf may not publish in 'prices'");
  }

  @Test
  void aTableAtTheHighestVersionThatACallerMayChooseAcceptsItsOwnListing() {
    long version = ValueRule.MAX_KNOWN_VERSION;
    for (int i = 0; i < 3; i++) {
      var write = new Write(TOPIC, true, List.of(), version, false, "");
      long next = ((Write.Done) node.write(write).resultNow()).version();
      assertThat(next).isGreaterThan(version);
      version = next;
    }
    var beyond = new Write(TOPIC, true, List.of(), MessageMarks.MAX - 1, false, "");
    assertThat(node.write(beyond).resultNow()).isInstanceOf(Write.WrongVersion.class);
  }

  @Test
  void aTableIsUnknownUntilItsFirstSnapshotAndThenStaysReadable() throws Exception {
    node.receive(OFFICE, TOPIC, 2, 1, "{'tea':'270'}");
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("unknown");

    node.receive(OFFICE, TOPIC, 2, 0, "{'milk':'120','tea':'270'}");
    node.receive(OFFICE, TOPIC, 4, 3, "{'tea':'280'}");
    node.stop();
    node.restart("*");

    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'milk':'120','tea':'280'} incomplete");
  }

  @Test
  void aChangeUnderANewKeyMakesATableUnknownUntilASnapshotOfThatKey() throws Exception {
    EnvelopeSigner newer = ValuesNode.signer("newer");
    node.admit(newer, OFFICE, 1);
    node.receive(OFFICE, TOPIC, 1, 0, "{'milk':'120','tea':'250'}");

    node.receive(newer, TOPIC, 3, 2, "{'tea':'270'}");
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("unknown");

    node.receive(newer, TOPIC, 3, 0, "{'milk':'120','tea':'270'}");
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'milk':'120','tea':'270'}");
  }

  @Test
  void aMalformedMessageLeavesNoTrace() throws Exception {
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");
    node.receive(OFFICE, TOPIC, 3, 0, "{'a':'2','b':'2','c':2}");
    node.receive(OFFICE, TOPIC, 2, 1, "{'b':'1'}");

    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'1','b':'1'}");
  }

  @Test
  void aWriteSucceedsAfterAnotherKeyOfTheSameRankAndIsRefusedAfterANewerOne() throws Exception {
    EnvelopeSigner other = ValuesNode.signer("other");
    node.admit(other, SELF, 0);
    node.receive(other, TOPIC, 2 * node.wallMillis, 0, "{'a':'other'}");
    assertThat(node.values.facts().paused()).containsExactly(TOPIC);

    replace("{'a':'own'}");
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'own'}");
    assertThat(node.values.facts().paused()).isEmpty();

    EnvelopeSigner newer = ValuesNode.signer("newer");
    node.admit(newer, SELF, 1);
    node.receive(newer, TOPIC, 1, 0, "{'a':'newer'}");
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'newer'}");
    assertThat(replace("{}")).isInstanceOf(Write.Unpublished.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE entries SET value = x'32'",
        "DELETE FROM entries",
        "UPDATE tables SET version = version + (1 << 50)",
        "UPDATE tables SET repeat_millis = 1",
        "UPDATE progress SET history = 1 << 60",
        "ALTER TABLE tables RENAME COLUMN topic TO topiq"
      })
  void aDamagedFileIsRebuiltAndEndsTheOwnership(String damage) throws Exception {
    replace("{'a':'1'}");
    node.stop();
    try (Connection on = Database.small(node.file, ValueRows.SCHEMA).openWriter()) {
      Sql.execute(on, damage);
    }
    node.restart("*");

    // A repeat reads every row.
    node.pass(ValuesNode.REPEAT);
    node.pass(SECOND);

    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'1'}");
    assertThat(node.published).hasSize(1);
    assertThat(change("{'a':'2'}")).isCompletedWithValue(new Write.NotOwner(true));
    assertThat(node.values.facts().problem()).isEmpty();
  }

  @Test
  void theEndOfAllClaimsLeavesTheFileIntact() throws Exception {
    replace("{'a':'1'}");

    restore();

    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'1'}");
    assertThat(node.values.facts().paused()).containsExactly(TOPIC);
  }

  private void restore() throws Exception {
    node.stop();
    try (Connection on = Database.small(node.file, ValueRows.SCHEMA).openWriter()) {
      new ValueRows(on).dropClaims();
    }
    node.restart("*");
  }

  @Test
  void aTableStaysPausedWhileAMemberHasAMessageThatCannotBeFetchedUntilItIsReplaced()
      throws Exception {
    replace("{'a':'1'}");
    List<PeerId> office = List.of(OFFICE.id());
    node.receivers = Optional.of(office);
    var lost = new Comparison.End(TOPIC, 7, 1, 0, node.wallMillis + 1);
    node.witnesses.add(new Witness(OFFICE.id(), List.of(lost)));

    restore();
    node.pass(Duration.ofMinutes(1));

    assertThat(node.values.facts().awaited()).containsValue(new Values.Awaited(office, office));
    assertThat(change("{'a':'2'}")).isCompletedWithValue(new Write.NotOwner(true));
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'1'}");

    replace("{'a':'3'}");
    assertThat(node.values.facts()).isEqualTo(Values.Facts.NONE);
  }

  @Test
  void aComparisonDoesNotOutlastTheNextRestore() throws Exception {
    PeerId other = ValuesNode.signer("other").id();
    replace("{'a':'1'}");
    node.receivers = Optional.of(List.of(OFFICE.id(), other));
    node.witnesses.add(new Witness(OFFICE.id(), List.of()));
    restore();
    node.witnesses.set(0, new Witness(other, List.of()));

    restore();

    assertThat(node.values.facts().awaited())
        .containsValue(new Values.Awaited(List.of(OFFICE.id()), List.of()));
  }

  @Test
  void aFileOfVersion1KeepsItsTablesAndTheirOwner() throws Exception {
    node.stop();
    Database.delete(node.file);
    Schema now = ValueRows.SCHEMA;
    var first = new Schema(now.content(), now.applicationId(), 0, now.steps().subList(0, 1));
    long checksum = Samples.entry("a", "1").checksum();
    String id = SELF.id().hex();
    List<Object> row =
        new ArrayList<>(
            List.of(TOPIC, id, id, 0, 7, 1, node.wallMillis, node.wallMillis, 1, 1, 8, checksum));
    CRC32C crc = new CRC32C();
    row.forEach(column -> crc.update((column + "\n").getBytes(UTF_8)));
    row.add(crc.getValue());
    try (Connection on = Database.small(node.file, first).openWriter()) {
      Sql.update(on, "INSERT INTO tables VALUES (1" + ", ?".repeat(13) + ")", row.toArray());
      Sql.update(on, "INSERT INTO entries VALUES (1, x'61', x'31', ?)", checksum);
    }
    node.restart("*");

    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'1'}");
    assertThat(change("{'b':'2'}").resultNow()).isInstanceOf(Write.Done.class);
    assertThat(replace("{'c':'3'}")).isInstanceOf(Write.Done.class);
    assertThat(node.published).map(MessageMarks::tableBase).containsExactly(7L, 0L);
  }

  @Test
  void readersWaitForARebuildSoThatNoTableGoesBackInTime() throws Exception {
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");
    node.receive(OFFICE, TOPIC, 2, 1, "{'a':'2'}");
    node.stop();
    Files.writeString(node.file, "x".repeat(8_192));
    node.restart("*");
    List<Boolean> mayRead = new ArrayList<>();
    node.beforeRead = () -> mayRead.add(node.values.started().isDone());

    node.pass(SECOND);

    assertThat(mayRead).containsExactly(false, false);
    assertThat(node.values.started()).isDone();
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'2'}");
  }

  @Test
  void aFileThatIsNoDatabaseIsRebuilt() throws Exception {
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");
    node.stop();
    Files.writeString(node.file, "x".repeat(8_192));
    node.restart("*");
    assertThatThrownBy(() -> node.shown(OFFICE, TOPIC)).hasMessageContaining("being rebuilt");

    node.pass(SECOND);

    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'1'}");
  }

  @Test
  void aFailedReadSkipsNoMessageAndWritesAreAnsweredMeanwhile() throws Exception {
    node.failsReads = true;
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");
    assertThat(node.values.facts().problem()).contains("the disk fails");
    assertThat(replace("{}")).isInstanceOf(Write.Unpublished.class);

    node.failsReads = false;
    node.pass(SECOND);

    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'1'}");
    assertThat(node.values.facts().problem()).isEmpty();
  }

  @Test
  void newPatternsReadStoredMessagesAndNeverDestroyAnOwnTable() throws Exception {
    replace("{'a':'own'}");
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");
    node.restart("stock");
    node.receive(OFFICE, "rates", 1, 0, "{'b':'2'}");
    assertThat(node.values.tables("", "", _ -> true, 10)).isEmpty();
    assertThatThrownBy(() -> replace("{}")).isInstanceOf(IllegalArgumentException.class);

    node.restart("prices,rates");

    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'1'}");
    assertThat(node.shown(OFFICE, "rates")).isEqualTo("{'b':'2'}");
    assertThat(change("{'a':null}").resultNow()).isInstanceOf(Write.Done.class);
  }

  @Test
  void aStartDoesNotOpenPlainMessagesAgain() {
    node.receive(OFFICE, TOPIC, 0, 0, "plain");

    node.restart("*");

    assertThat(node.openedEnvelopes).isEqualTo(1);
  }
}
