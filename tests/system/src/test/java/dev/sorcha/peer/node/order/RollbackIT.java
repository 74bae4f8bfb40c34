package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.store.disk.FolderId;
import dev.sorcha.peer.support.Folders;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An authority's folder is moved, or returns to an earlier state, and nobody tells the node. */
@Tag("system")
@SuppressWarnings("NullAway.Init")
final class RollbackIT {
  private static final String HOURS = "hours";
  private static final String RESTORED = "restored";

  @TempDir Path folder;
  @AutoClose private Chain chain;
  private Site office;

  @BeforeEach
  void start() throws Exception {
    chain = new Chain(folder);
    office = chain.addHub("office");
    publish("first");
  }

  @Test
  void readerOfTheOriginalIsToldOfAGapAndMissesNothingNew() throws Exception {
    Path snapshot = snapshot();
    publish("lost 1", "lost 2", "lost 3");
    long position = messagesAfter(0).getLast().required("position").asLong();
    long sequence = transactionsAfter(0).getLast().required("sequence").asLong();
    returnTo(snapshot);
    publish("new 1", "new 2");
    // The skipped numbers outlast a restart.
    restart();
    publish("new 3", "new 4");

    assertThat(texts(messagesAfter(position))).containsExactly("new 1", "new 2", "new 3", "new 4");
    assertThat(gaps(messagesAfter(position))).containsExactly(RESTORED, "", "", "");
    assertThat(transactionGapsAfter(sequence)).singleElement().asString().contains(RESTORED);
  }

  @Test
  void movedFolderDisturbsNeitherReadersNorPeersNorTablesNorInvitations() throws Exception {
    Site depot = chain.addHub("depot");
    Site shop = chain.addShop("shop", /* isMetered= */ false);
    ownTableAndInvite();
    publish("second");
    awaitText(shop, "second");
    awaitReadersOnDisk(depot);
    long position = messagesAfter(0).getLast().required("position").asLong();

    office.stop();
    returnTo(Folders.copy(office.dataDir(), folder.resolve("other-disk")));
    publish("third");
    awaitText(shop, "third");
    awaitReadersOnDisk(depot);

    assertThat(messagesAfter(position).getFirst().required("position").asLong())
        .isGreaterThan(1L << 40);
    assertNoSignOfARestore();
    assertThat(gaps(messagesAfter(position))).containsOnly("");
    assertThat(transactionGapsAfter(0)).isEmpty();
    assertThat(gaps(depot.storedMessages(Chain.PRICES))).containsOnly("");
    assertThat(gaps(shop.storedMessages(Chain.PRICES))).containsOnly("");
  }

  @Test
  void leafShowsASoleHubThatItsCopyIsOld() throws Exception {
    Site shop = chain.addShop("shop", /* isMetered= */ false);
    ownTableAndInvite();
    Path snapshot = snapshot();
    publish("lost 1", "lost 2");
    awaitText(shop, "lost 2");
    // Only a cursor shows the rollback, and it moves some time after the messages have arrived.
    awaitReadersOnDisk(shop);

    returnTo(snapshot);

    awaitSignsOfARestore();
  }

  @Test
  void memberShowsTheSnapshotOfABlockDeviceOnce() throws Exception {
    Site depot = chain.addHub("depot");
    Site branch = chain.addHub("branch");
    ownTableAndInvite();
    awaitReadersOnDisk(depot, branch);
    Path snapshot = snapshot();
    // Such a snapshot keeps the identity of every file.
    Files.delete(snapshot.resolve(FolderId.FILE));
    publish("lost 1", "lost 2", "lost 3");
    awaitReadersOnDisk(depot, branch);
    long position = messagesAfter(0).getLast().required("position").asLong();
    depot.stop();
    branch.stop();
    returnTo(snapshot);
    publish("unaware");

    depot.start();

    awaitSignsOfARestore();
    publish("new");
    assertThat(texts(messagesAfter(position))).contains("new");
    assertThat(gaps(messagesAfter(position))).contains(RESTORED);
    assertThat(transactionGapsAfter(0)).anyMatch(it -> it.contains(RESTORED));

    office.waitUntil("invites again", () -> invite("later") == 200);
    restart();
    branch.start();
    awaitReadersOnDisk(branch);
    assertThat(stateOf("later")).isEqualTo("open");
  }

  @Test
  void newMachineOfAMemberTakesTheCursorsOfTheFormerOneForNoRollback() throws Exception {
    Site depot = chain.addHub("depot");
    Site branch = chain.addHub("branch");
    publish("second");
    awaitReadersOnDisk(depot, branch);
    branch.stop();
    chain.destroy(depot);
    chain.replace(depot);
    awaitText(depot, "second");
    depot.stop();
    depot.start();

    branch.start();
    publish("third");
    awaitReadersOnDisk(depot, branch);

    assertThat(gaps(depot.storedMessages(Chain.PRICES))).doesNotContain(RESTORED);
    assertThat(depot.dataDir().resolve("network/restore.mark")).doesNotExist();
  }

  private void ownTableAndInvite() throws Exception {
    office.configure(it -> it.topics = it.topics.withValues(List.of(HOURS)));
    restart();
    var written = office.client().call("PUT", "/values/" + HOURS, "{\"values\":{\"mon\":\"8\"}}");
    assertThat(written.statusCode()).as(written.body()).isEqualTo(200);
    assertThat(invite("kiosk")).isEqualTo(200);
  }

  private int invite(String name) throws Exception {
    byte[] terms = ("{\"name\":\"" + name + "\"}").getBytes(UTF_8);
    return office.client().post("/network/invitations", terms).statusCode();
  }

  private void assertNoSignOfARestore() throws Exception {
    assertThat(stateOf("kiosk")).isEqualTo("open");
    assertThat(office.get("/values").at("/tables/0/role").asString()).isEqualTo("owner");
    assertThat(office.findings()).doesNotContainKey("delivery.uncertain");
  }

  private void awaitSignsOfARestore() {
    office.waitUntil("withdraws the invitation", () -> stateOf("kiosk").equals("withdrawn"));
    office.waitUntil("reports it", () -> office.findings().containsKey("delivery.uncertain"));
  }

  private String stateOf(String invitation) throws Exception {
    return office
        .get("/network/invitations")
        .required("invitations")
        .valueStream()
        .filter(it -> it.required("name").asString().equals(invitation))
        .map(it -> it.required("state").asString())
        .findFirst()
        .orElse("withdrawn");
  }

  /** A member reads the office's log when it links, and writes its cursor when it stops. */
  private void awaitReadersOnDisk(Site... members) throws Exception {
    long sequence = transactionsAfter(0).getLast().required("sequence").asLong();
    restartAndCheckCursors(sequence, members);
    await()
        .atMost(Site.TIMEOUT)
        .pollInterval(HistoryConfig.DEFAULT.saveInterval().plusMillis(500))
        .pollInSameThread()
        .until(() -> restartAndCheckCursors(sequence, members));
  }

  private boolean restartAndCheckCursors(long sequence, Site... members) throws Exception {
    boolean haveAll = true;
    for (Site member : members) {
      member.stop();
      JsonNode saved = JsonMapper.shared().readTree(member.dataDir().resolve("history.json"));
      haveAll &=
          saved.at("/catchUp/cursors/" + office.fact("id") + "/position").asLong(0) >= sequence;
      member.start();
    }
    return haveAll;
  }

  private static void awaitText(Site site, String text) {
    site.waitUntil("gets " + text, () -> texts(site.storedMessages(Chain.PRICES)).contains(text));
  }

  private Path snapshot() throws Exception {
    office.stop();
    Path copy = Folders.copy(office.dataDir(), folder.resolve("snapshot"));
    office.start();
    return copy;
  }

  private void returnTo(Path copy) throws Exception {
    chain.destroy(office);
    Files.move(copy, office.dataDir());
    office.start();
  }

  private void restart() throws Exception {
    office.stop();
    office.start();
  }

  private void publish(String... texts) throws Exception {
    for (String text : texts) {
      office.post("/topics/" + Chain.PRICES + "/messages", text.getBytes(UTF_8));
      awaitText(office, text);
    }
  }

  private List<JsonNode> messagesAfter(long position) throws Exception {
    return rows(office.get("/messages?topics=prices&after=" + position), "messages");
  }

  private List<JsonNode> transactionsAfter(long sequence) throws Exception {
    return rows(office.get("/transactions?after=" + sequence), "transactions");
  }

  /** Submits a plain transaction, and returns the gaps that a reader passes on its way there. */
  private List<String> transactionGapsAfter(long sequence) throws Exception {
    office.post("/transactions", "plain".getBytes(UTF_8));
    List<String> gaps = new ArrayList<>();
    for (long cursor = sequence; ; ) {
      var batch =
          office
              .client()
              .get(
                  "/transactions/batch?limit=1&wait=0&after=" + cursor, BodyHandlers.ofByteArray());
      assertThat(batch.statusCode()).isBetween(200, 299);
      if (batch.body().length == 0) {
        return gaps;
      }
      batch.headers().firstValue("Sorcha-Gap").ifPresent(gaps::add);
      cursor = ByteBuffer.wrap(batch.body()).getLong();
    }
  }

  private static List<JsonNode> rows(JsonNode page, String name) {
    assertThat(page.has(name)).as("%s", page).isTrue();
    return page.required(name).valueStream().toList();
  }

  private static List<String> texts(List<JsonNode> messages) {
    return messages.stream().map(it -> it.required("text").asString()).toList();
  }

  private static Stream<String> gaps(List<JsonNode> rows) {
    return rows.stream().map(it -> it.path("gap").path("cause").asString(""));
  }
}
