package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.RepeatInterval;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.node.ThrottledProxy;
import dev.sorcha.peer.node.order.TableLedger.Reading;
import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.support.Folders;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Takes tables of values and deadlines through each failure that they are meant to survive. Two
 * hubs stand between the origins and their readers. The tests share those hubs, and each has its
 * own members and topics. {@link TableLedger} judges every table that is read.
 */
@Tag("system")
@Tag("random")
@SuppressWarnings("NullAway.Init")
final class ValueFailuresIT {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final RepeatInterval OFTEN = RepeatInterval.of(INTERVAL);
  private static final RepeatInterval NEVER = RepeatInterval.NEVER;
  private static final Duration LIFETIME = Duration.ofMinutes(10);
  private static final String PAUSED = "values.paused";

  /** What a line of 32 kbit/s carries in 21 minutes. */
  private static final long SNAPSHOT_BYTES = 21 * 60 * 32_000 / 8;

  private static final int PAGE_BYTES = 4_096;

  @TempDir static Path folder;
  @AutoClose private static LaunchedHubs hubs;
  private static int testsBegun;

  private final Random random = new Random(Seeds.next(108));
  private final String suffix = "-" + ++testsBegun;
  private final String prices = "prices" + suffix;
  private final String commands = "commands" + suffix;
  private final Map<Site, Uplink> lines = new LinkedHashMap<>();

  @BeforeAll
  static void startHubs() throws Exception {
    hubs = new LaunchedHubs(folder);
    hubs.start();
  }

  @AfterEach
  void removeSites() throws Exception {
    lines.keySet().forEach(Site::stop);
    for (Site site : lines.keySet()) {
      hubs.remove(site);
    }
  }

  @Test
  void siteThatIsNewOrGainsTheRightGetsAStoredSnapshotOrElseTheNextRepeat() throws Exception {
    TableLedger table = addOrigin("office", NEVER);
    Site kiosk = addReader("kiosk", commands);
    Site stall = addReader("stall", commands);
    table.replace();
    table.change();
    table.awaitAt(addReader("shop", prices));
    assertThat(table.readAt(kiosk)).isEmpty();
    hubs.letReceive(kiosk, prices);
    table.awaitAt(kiosk);

    hubs.endRetentionOf(prices);
    Site late = addReader("late", prices);
    hubs.letReceive(stall, prices);
    table.change();
    for (Site site : List.of(late, stall)) {
      awaitMessages(site, 1);
      assertThat(table.readAt(site)).isEmpty();
    }
    restart(table.origin, OFTEN);

    table.awaitAt(late, stall, kiosk);
  }

  @Test
  void siteThatHasMissedADeletionLosesTheKeyWithASnapshotAndDownloadsEveryRepeat()
      throws Exception {
    TableLedger table = addOrigin("office", NEVER);
    Site ship = addReader("ship", prices);
    table.replace();
    table.awaitAt(ship);
    Map<String, String> before = table.values();
    line(ship).cut();
    table.change();
    awaitMessages(hubs.ofReaders, 2);
    hubs.endRetentionOf(prices);

    restart(table.origin, OFTEN);
    awaitMessages(hubs.ofReaders, 3);
    restart(table.origin, NEVER);
    List<String> repeats = awaitAllAtHub(table.origin);
    assertThat(table.readAt(ship).orElseThrow().values()).isEqualTo(before);
    connect(ship, hubs.ofReaders);

    table.awaitAt(ship);
    assertThat(before.keySet()).anyMatch(key -> !table.values().containsKey(key));
    ship.waitUntil("has every repeat", () -> envelopesAt(ship).containsAll(repeats));
  }

  @Test
  void originResumesByItselfAfterARestoreOrANewKeyButNotOnANewMachine() throws Exception {
    TableLedger table = addOrigin("office", OFTEN);
    Site office = table.origin;
    Site shop = addReader("shop", prices);
    table.replace();
    String backup = folder.resolve(office.name + ".tar").toString();
    office.command("backup", backup);
    table.change();
    table.awaitAt(shop);

    shop.stop();
    office.destroy();
    office.command("restore", backup);
    assertPauses(table);
    office.waitUntil(
        "names the shop",
        () -> office.get("/health").toString().contains("compared with " + shop.name));
    shop.start();
    assertResumes(table, shop);

    office.post("/network/key", "{}".getBytes(UTF_8));
    office.stop();
    office.start();
    office.waitUntil("signs its table again", () -> versionAt(office) > table.version());
    table.record(versionAt(office), table.values());
    assertResumes(table, shop);

    office.destroy();
    hubs.admit(office, hubs.ofOrigins.address, ",\"replace\":true");
    assertPauses(table);
    table.awaitAt(shop);
    String listed =
        CommandRun.in(
                shop.dataDir(),
                "values",
                "list",
                prices,
                "--origin",
                office.name,
                "--output",
                "json")
            .succeeded()
            .out();
    CommandRun.withInput(
            listed, "values", "replace", prices, "-", "--data-dir", office.dataDir().toString())
        .succeeded();
    table.record(versionAt(office), table.values());
    assertResumes(table, shop);
  }

  private long versionAt(Site origin) throws Exception {
    return origin.get("/values/" + prices).required("version").asLong();
  }

  /** Starts the origin. */
  private void assertPauses(TableLedger table) throws Exception {
    Site office = table.origin;
    long startedAt = System.currentTimeMillis();
    office.start();
    office.waitUntil("pauses", () -> office.findings().containsKey(PAUSED));
    awaitLink(office);
    HttpResponse<String> refusal = table.attempt("PATCH", Map.of("tea", "1"));
    assertThat(refusal.statusCode()).isEqualTo(409);
    assertThat(refusal.body()).contains("NOT_OWNER");
    await("no repeat")
        .during(INTERVAL.multipliedBy(2))
        .atMost(Site.TIMEOUT)
        .until(() ->
            office.storedMessages(prices).stream()
                .allMatch(it -> it.required("publishedAt").asLong() < startedAt));
  }

  private static void assertResumes(TableLedger table, Site shop) throws Exception {
    Site office = table.origin;
    office.waitUntil("resumes", () -> !office.findings().containsKey(PAUSED));
    table.awaitAt(office, shop);
    table.change();
    table.awaitAt(office, shop);
    awaitRepeatAt(shop, table);
  }

  @Test
  void originThatIsRolledBackUnnoticedHarmsNoReaderUntilItWrites() throws Exception {
    // It does not receive its own topic, so it never catches up.
    Site office = addSite("office", hubs.ofOrigins, leafTerms(commands), NEVER);
    TableLedger table = new TableLedger(office, prices, random);
    Site shop = addReader("shop", prices);
    table.replace();
    table.awaitAt(shop);
    long copied = table.version();
    office.stop();
    Path image = Folders.copy(office.dataDir(), folder.resolve(office.name + "-image"));
    office.start();
    table.change();
    table.change();
    table.awaitAt(shop);
    Reading newest = table.readAt(shop).orElseThrow();

    office.destroy();
    Files.move(image, office.dataDir());
    table.rollBackTo(copied);
    restart(office, OFTEN);
    awaitMessages(shop, 3 + 3);
    assertThat(table.readAt(office).orElseThrow().version()).isEqualTo(copied);
    assertThat(table.readAt(shop)).contains(newest);

    restart(office, NEVER);
    table.change(Map.of("after the rollback", "1"));
    Reading mixed = table.awaitVersionAt(shop);
    assertThat(mixed.isComplete()).isFalse();
    assertThat(mixed.values()).containsAllEntriesOf(newest.values());
    restart(office, OFTEN);

    table.awaitAt(shop);
    assertThat(newest.values().keySet()).anyMatch(key -> !table.values().containsKey(key));
  }

  @Test
  void readersKeepAnAgeingTableWhenTheOriginDiesOrARightEndsAndLaterSitesGetNothing()
      throws Exception {
    TableLedger table = addOrigin("office", OFTEN);
    Site shop = addReader("shop", prices);
    Site kiosk = addReader("kiosk", prices);
    table.replace();
    table.awaitAt(shop, kiosk);
    hubs.letReceive(kiosk, commands);
    awaitCaughtUp(kiosk);
    Reading ofKiosk = table.readAt(kiosk).orElseThrow();
    table.change();
    table.awaitAt(shop);
    awaitRepeatAt(shop, table);

    table.origin.destroy();
    long diedAt = System.currentTimeMillis();
    hubs.endRetentionOf(prices);
    Site late = addReader("late", prices);
    restart(shop, NEVER);
    restart(kiosk, NEVER);
    awaitCaughtUp(late);

    table.awaitAt(shop);
    assertThat(table.readAt(shop).orElseThrow().confirmedAt()).isLessThanOrEqualTo(diedAt);
    assertThat(table.readAt(kiosk)).contains(ofKiosk);
    assertThat(table.readAt(late)).isEmpty();
  }

  @Test
  void twoMembersThatWriteMakeTwoTablesAndAReaderNamesOne() throws Exception {
    TableLedger ofOffice = addOrigin("office", NEVER);
    TableLedger ofDepot = addOrigin("depot", NEVER);
    Site shop = addReader("shop", prices);
    ofOffice.replace();
    ofDepot.replace();
    for (int i = 0; i < 6; i++) {
      (random.nextBoolean() ? ofOffice : ofDepot).change();
    }
    ofOffice.change(Map.of("tea", "250"));
    ofDepot.change(Map.of("tea", "270"));

    ofOffice.awaitAt(shop, ofOffice.origin, ofDepot.origin);
    ofDepot.awaitAt(shop, ofOffice.origin, ofDepot.origin);
    JsonNode unnamed = shop.get("/values/" + prices);
    assertThat(unnamed.required("code").asString()).isEqualTo("TABLE_UNKNOWN");
    assertThat(unnamed.required("detail").asString())
        .contains(ofOffice.origin.name, ofDepot.origin.name);
  }

  @Test
  void wrongClockLetsVersionsRiseAndMovesDeadlines() throws Exception {
    TableLedger table = addOrigin("office", NEVER);
    Site office = table.origin;
    Site ship = addReader("ship", prices);
    table.replace();
    Map<String, Duration> clocks = new LinkedHashMap<>();
    clocks.put("far ahead", Duration.ofDays(1));
    clocks.put("ahead", LIFETIME.dividedBy(2));
    clocks.put("behind", LIFETIME.plusMinutes(1).negated());
    clocks.put("right", Duration.ZERO);
    for (Map.Entry<String, Duration> clock : clocks.entrySet()) {
      office.stop();
      office.startWithClockAhead(clock.getValue());
      table.change();
      command(office, clock.getKey(), Instant.now().plus(clock.getValue()).plus(LIFETIME));
      table.awaitAt(ship);
    }

    // No real lifetime has ended, so both expire early.
    assertThat(expiredAt(ship)).containsExactly("far ahead", "behind");
    // To this reader, every real lifetime has ended, so "ahead" is late.
    ship.stop();
    ship.startWithClockAhead(LIFETIME.plusMinutes(1));
    assertThat(expiredAt(ship)).containsExactly("far ahead", "behind", "right");

    // The command "behind" is just like one that was published eleven minutes ago.
    ship.stop();
    line(ship).cut();
    ship.startWithClockAhead(LIFETIME.dividedBy(2).negated());
    assertThat(expiredAt(ship)).doesNotContain("behind");
  }

  private List<String> expiredAt(Site reader) throws Exception {
    reader.waitUntil("has four commands", () -> reader.storedMessages(commands).size() == 4);
    return reader.storedMessages(commands).stream()
        .filter(message -> message.path("expired").asBoolean(false))
        .map(message -> message.required("text").asString())
        .toList();
  }

  /** The line is not slow, because its bytes show how long a slow one would take. */
  @Test
  void largeTableThatIsNeverRepeatedCrossesAThinLineOnceForEachReplace() throws Exception {
    // The table is too large for a leaf to publish.
    Site office = addSite("office", hubs.ofOrigins, "", NEVER);
    TableLedger table = new TableLedger(office, prices, random);
    Site ship = addReader("ship", prices);
    try (var thinLine = new ThrottledProxy(hubs.ofReaders.address, Integer.MAX_VALUE)) {
      ship.stop();
      line(ship).connect(hubs.ofReaders.address, thinLine.address());
      ship.start();
      table.replace(table.drawPrices(100_000));
      assertThat(JsonMapper.shared().writeValueAsBytes(table.values()).length)
          .isBetween(4_900_000, 5_100_000);
      table.awaitAt(ship);
      long snapshot = thinLine.carriedBytes();
      assertThat(snapshot).isBetween(100_000L, SNAPSHOT_BYTES);

      office.stop();
      office.startWithClockAhead(Duration.ofDays(2));
      awaitLink(office);
      table.change();
      table.awaitAt(ship);
      assertThat(thinLine.carriedBytes() - snapshot).isLessThan(snapshot / 10);

      hubs.endRetentionOf(prices);
      Site late = addReader("late", prices);
      awaitCaughtUp(late);
      assertThat(table.readAt(late)).isEmpty();
      long before = thinLine.carriedBytes();
      table.replace(table.values());
      table.awaitAt(late, ship);
      assertThat(thinLine.carriedBytes() - before).isBetween(snapshot * 9 / 10, SNAPSHOT_BYTES);
      assertThat(envelopesAt(ship)).as("two snapshots and a change").hasSize(3);
    }
  }

  @Test
  void killedNodeOrRebuiltIndexReplaysWithoutHarm() throws Exception {
    TableLedger ofOffice = addOrigin("office", NEVER);
    Site shop = addReader("shop", prices);
    TableLedger ofShop = new TableLedger(shop, prices, random);
    List<TableLedger> tables = List.of(ofOffice, ofShop);
    shop.stop();
    try (Program program = Program.shortLived(folder)) {
      program.startNodeWith("topics: {values: [" + prices + "]}\n", shop.name, 0, "").awaitReady(1);
      for (TableLedger table : tables) {
        table.replace();
        table.change();
        table.replace();
        table.change();
      }
      ofOffice.awaitAt(shop);
      ofShop.change();
    }
    assertOfflineStartHasNewest(shop, tables);

    shop.stop();
    Files.delete(shop.dataDir().resolve("topics.db"));
    assertOfflineStartHasNewest(shop, tables);
  }

  /** The very first reading counts, and the node must still own its table. */
  private void assertOfflineStartHasNewest(Site site, List<TableLedger> tables) throws Exception {
    line(site).cut();
    site.start();
    for (TableLedger table : tables) {
      Reading first = table.readAt(site).orElseThrow();
      assertThat(first.version()).isEqualTo(table.version());
      assertThat(first.isComplete()).isTrue();
    }
    connect(site, hubs.ofReaders);
    for (TableLedger table : tables) {
      table.change();
      table.awaitAt(lines.keySet().toArray(Site[]::new));
    }
  }

  @Test
  void hubsWithoutTablesCarryTablesAndDeadlines() throws Exception {
    TableLedger table = addOrigin("office", NEVER);
    Site ship = addReader("ship", prices);
    Instant past = Instant.now().minusSeconds(random.nextInt(1, 1_000_000));
    Instant future = Instant.now().plus(Duration.ofDays(random.nextInt(1, 1_000)));
    table.replace();
    table.change();
    command(table.origin, "close", past);
    command(table.origin, "open", future);
    table.origin.post("/topics/" + commands + "/messages", "report".getBytes(UTF_8));

    table.awaitAt(ship);
    ship.waitUntil("has the commands", () -> ship.storedMessages(commands).size() == 3);
    assertThat(ship.storedMessages(commands))
        .map(ValueFailuresIT::withDeadline)
        .containsExactly(
            "close " + past.toEpochMilli() + " true", "open " + future.toEpochMilli(), "report");
  }

  private static String withDeadline(JsonNode message) {
    return String.join(
            " ",
            message.required("text").asString(),
            message.path("expiresAt").asString(""),
            message.path("expired").asString(""))
        .strip();
  }

  @Test
  void unchangedTableCostsAReaderOneMessageAnIntervalAndAFewPagesOfItsFile() throws Exception {
    TableLedger table = addOrigin("office", NEVER);
    Site shop = addReader("shop", prices);
    long began = System.nanoTime();
    table.replace(table.drawPrices(2_000));
    table.awaitAt(shop);
    shop.stop();
    byte[] before = Files.readAllBytes(shop.dataDir().resolve("values.db"));
    shop.start();

    restart(table.origin, OFTEN);
    awaitRepeatAt(shop, table);
    awaitRepeatAt(shop, table);
    int repeats = envelopesAt(shop).size() - 1;
    long intervals = Duration.ofNanos(System.nanoTime() - began).dividedBy(INTERVAL);
    shop.stop();

    assertThat(repeats).isBetween(2, (int) intervals);
    byte[] after = Files.readAllBytes(shop.dataDir().resolve("values.db"));
    assertThat(after.length).isEqualTo(before.length).isGreaterThan(20 * PAGE_BYTES);
    assertThat(
            IntStream.iterate(0, at -> at < after.length, at -> at + PAGE_BYTES)
                .filter(
                    at -> !Arrays.equals(before, at, at + PAGE_BYTES, after, at, at + PAGE_BYTES)))
        .as("the offsets of the changed pages")
        .hasSizeBetween(1, 4);
  }

  private TableLedger addOrigin(String name, RepeatInterval repeat) throws Exception {
    return new TableLedger(
        addSite(name, hubs.ofOrigins, leafTerms(prices), repeat), prices, random);
  }

  private Site addReader(String name, String topic) throws Exception {
    return addSite(name, hubs.ofReaders, leafTerms(topic), NEVER);
  }

  /** Every leaf receives the commands. */
  private String leafTerms(String received) {
    return ",\"role\":\"leaf\",\"receive\":[%s\"%s\"],\"publish\":[\"*\"]"
        .formatted(received.equals(commands) ? "" : "\"" + received + "\",", commands);
  }

  private Site addSite(String name, Site hub, String terms, RepeatInterval repeat)
      throws Exception {
    Uplink line = new Uplink();
    Site site = new Site(folder, name + suffix, line);
    hubs.admit(site, hub.address, terms);
    lines.put(site, line);
    connect(site, hub);
    restart(site, repeat);
    return site;
  }

  private void restart(Site site, RepeatInterval repeat) throws Exception {
    site.stop();
    site.configure(it ->
        it.topics =
            new TopicSettings(
                it.topics.maxWait(), it.topics.retryWindow(), List.of(), List.of(prices), repeat));
    site.start();
  }

  private Uplink line(Site site) {
    return Objects.requireNonNull(lines.get(site));
  }

  private void connect(Site site, Site hub) {
    line(site).connect(List.of(hub.address));
  }

  private static void awaitLink(Site site) {
    site.waitUntil("has a link", () -> site.status("peersReachable") > 0);
  }

  /** A leaf reads all its topics in one sequence, so it has what came before a new command. */
  private void awaitCaughtUp(Site leaf) throws Exception {
    String hash =
        hubs.ofReaders
            .post("/topics/" + commands + "/messages", new byte[1])
            .required("envelope")
            .asString();
    leaf.waitUntil(
        "catches up",
        () -> leaf.storedMessages(commands).stream().anyMatch(it -> it.toString().contains(hash)));
  }

  private void command(Site origin, String text, Instant deadline) throws Exception {
    String path = "/topics/%s/expiring?expiresAt=%d".formatted(commands, deadline.toEpochMilli());
    origin.post(path, text.getBytes(UTF_8));
  }

  /** Waits for a message that confirms the newest table and changes nothing else. */
  private static void awaitRepeatAt(Site reader, TableLedger table) throws Exception {
    table.awaitAt(reader);
    long confirmedAt = table.readAt(reader).orElseThrow().confirmedAt();
    reader.waitUntil(
        "gets a repeat", () -> table.readAt(reader).orElseThrow().confirmedAt() > confirmedAt);
    table.awaitAt(reader);
  }

  /** Returns the stored envelopes of the readers' hub, once it has the origin's last one. */
  private List<String> awaitAllAtHub(Site origin) throws Exception {
    String last = envelopesAt(origin).getLast();
    hubs.ofReaders.waitUntil("has the last one", () -> envelopesAt(hubs.ofReaders).contains(last));
    return envelopesAt(hubs.ofReaders);
  }

  private void awaitMessages(Site site, int count) {
    site.waitUntil("has " + count + " messages", () -> envelopesAt(site).size() >= count);
  }

  private List<String> envelopesAt(Site site) throws Exception {
    return site.storedMessages(prices).stream()
        .map(it -> it.required("envelope").asString())
        .toList();
  }
}
