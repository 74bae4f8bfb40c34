package dev.sorcha.peer.node.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.released.Driver.Outgoing;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * What every {@link Library} must do, against two launched nodes. A scenario that starts a node
 * runs for all libraries at once, because a start is expensive.
 */
@Tag("system")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LibraryScenariosIT {

  private static final int TOPICS = 3;
  private static final int KILLS = 3;
  private static final int FOLLOWERS = 100;
  private static final String SETTINGS =
      """
      transaction-distribution: {max-transaction-size: 1MiB}
      topics: {values: ['tables.*']}
      """;

  /** There is no third node, so every batch stays open for the whole wait. */
  private static final Map<String, ?> LONG_WAIT = Map.of("wait", Map.of("copies", 3, "seconds", 2));

  private static final Map<Library, Driver> drivers = new EnumMap<>(Library.class);
  private static final NodeApi api = new NodeApi();

  @TempDir static Path folder;
  private static Program program;
  private static int hubPort;
  private static Program.Node hub;
  private static Program.Node shop;

  /** How many numbered messages each library has published in this scenario. */
  private int published;

  @BeforeAll
  static void start() throws Exception {
    program = Program.cached(folder);
    program.output("network create acme --data-dir hub");
    hubPort = Ports.unused();
    hub = startHub();
    String invitation =
        api.post(hub, "/network/invitations", "{\"name\":\"shop\"}")
            .required("invitation")
            .asString();
    shop = program.startNodeWith(SETTINGS, "shop", 0, "--join " + invitation);
    for (Library library : Library.values()) {
      drivers.put(library, new Driver(library, folder));
    }
    shop.awaitReady(1);
  }

  @AfterAll
  static void stop() {
    drivers.values().forEach(Driver::close);
    program.close();
  }

  @BeforeEach
  void connectToTheHub() throws Exception {
    forAll(driver -> driver.connect(hub));
  }

  @Test
  void killsWithSeveralBatchesInFlightNeitherLoseNorDoubleNorReorder() throws Exception {
    forAll(driver -> driver.subscribe(driver.own("numbers.*"), "numbers", Map.of()));
    for (int kills = 0; kills < KILLS; kills++) {
      await("overlapping batches").atMost(Program.TIMEOUT).until(this::openTwoBatches);
      publishNumbers(1_500, 8, LONG_WAIT);
      killHub();
      hub = startHub();
    }

    assertEachNumberArrivesOnceInOrder();
    forAll(driver ->
        assertThat(driver.events("receipt").stream().map(it -> it.required("envelope")).distinct())
            .as("the envelopes of %s", driver)
            .hasSizeLessThan(published / 10));
  }

  @Test
  void namedSubscriberContinuesAfterAKillAndThenAtItsCursor() throws Exception {
    List<String> levels = IntStream.range(0, 1_000).mapToObj(String::valueOf).toList();
    forAll(driver -> driver.subscribe("levels", "levels", Map.of()));
    publish(shop, "levels", levels.subList(0, 500));
    forAll(driver -> driver.awaitMessages(1));
    killHub();
    publish(shop, "levels", levels.subList(500, 1_000));
    hub = startHub();
    forAll(driver -> assertThat(awaitTexts(driver, 1_000)).as("%s", driver).isEqualTo(levels));

    connectToTheHub();
    publish(shop, "levels", List.of("later"));
    forAll(driver -> driver.subscribe("levels", "levels", Map.of()));

    forAll(driver -> assertThat(awaitTexts(driver, 1)).as("%s", driver).containsExactly("later"));
  }

  @ParameterizedTest
  @CsvSource({"JAVA,false", "TYPESCRIPT,false", "PYTHON,false", "PYTHON,true"})
  void skipRejectsTheMessageOnWhichTheHandlerHangs(Library library, boolean isAsync)
      throws Exception {
    Driver driver = driverOf(library);
    String name = "hanging-" + isAsync;
    String topic = driver.own(name);
    publish(hub, topic, List.of("one", "two", "hang", "four"));
    driver.subscribe(topic, name, Map.of("patient", true, "async", isAsync));
    try {
      driver.awaitMessages(2);
      JsonNode hanging = api.get(hub, "/messages?after=0&topics=" + topic).at("/messages/2/id");

      driver.awaitThat("the third", () -> subscriber(topic).at("/next/id").equals(hanging));
      assertThat(api.post(hub, "/subscribers/" + topic + "/skip", "{}").path("hash"))
          .isEqualTo(hanging);
    } finally {
      driver.fix();
    }
  }

  @ParameterizedTest
  @CsvSource({"JAVA,false", "TYPESCRIPT,false", "PYTHON,false", "PYTHON,true"})
  void discardedRetryIsNotHandled(Library library, boolean isAsync) throws Exception {
    Driver driver = driverOf(library);
    String name = "discarding-" + isAsync;
    String topic = driver.own(name);
    String path = "/subscribers/" + topic;
    publish(hub, topic, List.of("bad", "good"));
    driver.subscribe(topic, name, Map.of("patient", true, "async", isAsync));
    driver.awaitThat("a failure", () -> subscriber(topic).hasNonNull("failure"));
    api.post(hub, path + "/skip", "{}");
    driver.awaitThat("the end", () -> subscriber(topic).path("behind").asInt() == 0);
    api.post(hub, path + "/rejections/retry", "{\"all\":true}");
    driver.awaitThat("a failed retry", () -> subscriber(topic).hasNonNull("failure"));

    api.post(hub, path + "/rejections/discard", "{\"all\":true}");
    driver.awaitThat("a stream", () -> subscriber(topic).path("streaming").asBoolean());
    driver.fix();
    publish(hub, topic, List.of("later"));

    assertThat(awaitTexts(driver, 2)).containsExactly("good", "later");
  }

  /** Each library has a node of its own, because any validator's verdict counts. */
  @ParameterizedTest
  @EnumSource
  void validatorDecidesWhatIsStoredAndOutlastsAKill(Library library) throws Exception {
    Driver driver = driverOf(library);
    String settings = "transaction-distribution: {validate: true}\n";
    Program.Node node =
        program.startNodeWith(settings, driver.own("validating"), 0, "").awaitReady(1);
    driver.connect(node);
    driver.validate();
    String large = "large " + "x".repeat(3 << 19);
    List<String> texts = new ArrayList<>(List.of("forged 1", "garbage 1", "early 1", large));
    // These outnumber the connections of a client, and wait behind the postponed one.
    IntStream.range(0, 100).forEach(number -> texts.add("valid " + number));

    driver.submit(texts.stream().map(text -> text.getBytes(UTF_8)).toList());

    Map<Integer, JsonNode> outcomes = driver.awaitOutcomes(texts.size());
    assertThat(driver.events("failure")).hasSize(2);
    assertThat(Objects.requireNonNull(outcomes.get(0)).path("reason").asString())
        .isEqualTo("bad \"signature\" é");
    assertThat(Objects.requireNonNull(outcomes.get(1)).path("reason").asString())
        .startsWith("the validator failed: ")
        .endsWith("unusable");
    assertThat(checks(driver, "forged")).hasSize(1);
    assertThat(checks(driver, "garbage")).hasSize(3);
    assertThat(checks(driver, "early")).hasSize(5);
    assertThat(checks(driver, "large")).containsExactly("submitted " + large.length());
    assertThat(api.lastSequence(node)).isEqualTo(texts.size() - 2);

    node.run().process().destroyForcibly().onExit().join();
    node = program.startNodeWith(settings, driver.own("validating"), 0, "").awaitReady(1);
    api.submit(node, List.of("later".getBytes(UTF_8)));
    driver.awaitThat("a verdict after the kill", () -> !checks(driver, "later").isEmpty());

    driver.connect(hub);
    node.run().process().destroyForcibly().onExit().join();
  }

  private static List<String> checks(Driver driver, String word) {
    return driver.events("checked").stream()
        .filter(it -> it.required("word").asString().equals(word))
        .map(it -> it.required("source").asString() + " " + it.required("size").asInt())
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void messagesBehindAnOversizedOneAreNotSent(Library library) throws Exception {
    Driver driver = driverOf(library);

    assertFollowersAreNotSent(
        driver, new Outgoing(0, driver.own("large"), new byte[3 << 19], null, null), "TOO_LARGE");
  }

  @ParameterizedTest
  @EnumSource
  void messagesBehindAReusedKeyAreNotSent(Library library) throws Exception {
    Driver driver = driverOf(library);
    String topic = driver.own("reused");
    driver.publish(List.of(new Outgoing(0, topic, new byte[1], "row", null)), Map.of());
    driver.awaitOutcomes(1);
    driver.connect(hub);

    assertFollowersAreNotSent(
        driver, new Outgoing(0, topic, new byte[2], "row", null), "KEY_REUSED");
  }

  private static void assertFollowersAreNotSent(Driver driver, Outgoing refused, String code)
      throws Exception {
    List<Outgoing> messages = new ArrayList<>(List.of(refused));
    for (int id = 1; id <= FOLLOWERS; id++) {
      messages.add(
          new Outgoing(id, refused.topic(), new byte[1], id % 20 < 10 ? "row-" + id : null, null));
    }
    messages.add(new Outgoing(FOLLOWERS + 1, driver.own("other"), new byte[1], null, null));
    publishWhileTheHubIsFrozen(driver, messages);

    driver.awaitOutcomes(messages.size());
    assertThat(driver.events("failure"))
        .hasSize(1 + FOLLOWERS)
        .allSatisfy(failure -> {
          assertThat(failure.required("code").asString()).isEqualTo(code);
          assertThat(failure.required("notSent").asBoolean())
              .isEqualTo(failure.required("id").asInt() != refused.id());
        });

    driver.connect(hub);
    driver.publish(messages.subList(1, 1 + FOLLOWERS), Map.of());
    driver.awaitOutcomes(FOLLOWERS);
    int earlier = code.equals("KEY_REUSED") ? 1 : 0;
    assertThat(driver.events("receipt"))
        .as("the second attempt, before which the node had none of them")
        .hasSize(FOLLOWERS)
        .allMatch(it -> it.required("number").asInt() == earlier + it.required("id").asInt());
  }

  @ParameterizedTest
  @EnumSource
  void callbackMayWaitForALaterReceipt(Library library) throws Exception {
    Driver driver = driverOf(library);
    String topic = driver.own("orders");

    // The first message needs a request of its own, so the other two gather in one batch.
    publishWhileTheHubIsFrozen(
        driver,
        List.of(
            new Outgoing(0, topic, new byte[600 << 10], null, null),
            new Outgoing(1, topic, new byte[1], null, 2),
            new Outgoing(2, topic, new byte[1], null, null)));

    driver.awaitOutcomes(3);
    assertThat(driver.events("receipt")).hasSize(3);
  }

  @ParameterizedTest
  @EnumSource
  void originFilterLeavesOutOtherMembers(Library library) throws Exception {
    Driver driver = driverOf(library);
    String topic = driver.own("prices");
    publish(hub, topic, List.of("from the hub"));
    publish(shop, topic, List.of("from the shop"));

    driver.subscribe(topic, "filtered", Map.of("origins", List.of("shop")));
    assertThat(awaitTexts(driver, 1)).containsExactly("from the shop");
    assertThat(driver.events("message"))
        .allMatch(it -> it.required("origin").asString().equals("shop"));

    driver.connect(hub);
    driver.subscribe(topic, "unfiltered", Map.of());
    assertThat(awaitTexts(driver, 2)).containsExactly("from the hub", "from the shop");
  }

  @Test
  void rejectedMessagesAreKeptOrCountedBeyondTheShareOfTheirOrigin() throws Exception {
    // The seventeenth of these crosses the share of 16 MiB.
    for (int i = 0; i < 18; i++) {
      api.post(hub, "/topics/scans/messages", "bad" + " ".repeat(1_000_000));
    }
    publish(hub, "scans", List.of("good"));

    for (boolean countsExcess : List.of(false, true)) {
      String name = "scans-" + countsExcess;
      connectToTheHub();
      forAll(driver -> driver.subscribe("scans", name, Map.of("countExcess", countsExcess)));
      forAll(driver -> {
        assertThat(awaitTexts(driver, 1)).as("%s", driver).containsExactly("good");
        JsonNode page = api.get(hub, "/subscribers/" + driver.own(name) + "/rejections");
        assertThat(page.at("/rejections/0/reason").asString())
            .as("%s", driver)
            .isEqualTo("unusable");
        assertThat(page.at("/withoutCopy/0/count").asInt(0))
            .as("%s", driver)
            .isEqualTo(countsExcess ? 1 : 0);
      });
    }
  }

  @Test
  void expiredMessagesOfAnyLibraryAreCountedAndReachNoHandler() throws Exception {
    long now = System.currentTimeMillis();
    forAll(driver -> {
      driver.connect(shop);
      driver.publish(
          List.of(
              new Outgoing(0, "commands", "old".getBytes(UTF_8), null, null, now - 1),
              new Outgoing(1, "commands", "new".getBytes(UTF_8), null, null, now + 86_400_000)),
          Map.of());
      driver.awaitOutcomes(2);
    });
    connectToTheHub();

    forAll(driver -> driver.subscribe("commands", "commands", Map.of()));

    forAll(driver -> {
      assertThat(awaitTexts(driver, drivers.size())).as("%s", driver).containsOnly("new");
      String name = driver.own("commands");
      await("the count of " + name)
          .atMost(Program.TIMEOUT)
          .until(() -> expiredOf(name) == drivers.size());
      assertThat(api.get(hub, "/subscribers/" + name + "/rejections").required("rejections"))
          .isEmpty();
    });
  }

  @Test
  void watchesWaitForTheTablesOfAllLibrariesAndContinueAfterAKill() throws Exception {
    byte[] text = "2,50 \u20ac".getBytes(UTF_8);
    byte[] binary = {(byte) 0xff, 0};
    Map<String, byte[]> first = Map.of("__proto__", binary, "tea", text, "milk", text);
    Map<String, byte @Nullable []> changes = new HashMap<>(Map.of("tea", new byte[0]));
    changes.put("milk", null);
    forAll(reader -> forAll(writer -> reader.watch("tables." + writer, "first")));

    forAll(writer -> writer.replace("tables." + writer, first));
    forAll(reader -> forAll(writer -> reader.awaitTable("tables." + writer, first)));
    killHub();
    hub = startHub();
    forAll(writer -> writer.update("tables." + writer, changes));

    Map<String, byte[]> second = Map.of("__proto__", binary, "tea", new byte[0]);
    forAll(reader -> forAll(writer -> reader.awaitTable("tables." + writer, second)));
  }

  /** It comes last, because every later reader of the shop would get the gap. */
  @Test
  @Order(Integer.MAX_VALUE)
  void listenerGetsAGapOnceAndWithoutALaterMessage() throws Exception {
    forAll(driver -> driver.connect(shop));
    forAll(driver -> driver.subscribe("returns", "returns", Map.of()));
    publish(shop, "news", List.of("before the loss"));
    shop.stop();
    // The node concludes that it has lost the end of its log.
    Files.writeString(
        shop.dataDir().resolve("sequence.mark"), String.format(Locale.ROOT, "%019d\n", 50_000));
    shop = program.startNodeWith(SETTINGS, "shop", 0, "").awaitReady(1);
    publish(shop, "news", List.of("after the loss"));

    forAll(driver -> driver.awaitThat("a gap", () -> !driver.events("gap").isEmpty()));
    publish(shop, "returns", List.of("later"));

    forAll(driver -> {
      assertThat(awaitTexts(driver, 1)).as("%s", driver).containsExactly("later");
      assertThat(driver.events("gap"))
          .as("%s", driver)
          .map(it -> it.required("cause").asString())
          .containsExactly("lost");
    });
  }

  private static int expiredOf(String name) throws Exception {
    return subscriber(name).path("expired").asInt(0);
  }

  /** Returns the hub's row of a subscriber, which may be missing. */
  private static JsonNode subscriber(String name) throws Exception {
    return api.get(hub, "/subscribers")
        .required("subscribers")
        .valueStream()
        .filter(it -> it.required("name").asString().equals(name))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private interface Step {
    void run(Driver driver) throws Exception;
  }

  private static void forAll(Step step) throws Exception {
    for (Driver driver : drivers.values()) {
      step.run(driver);
    }
  }

  private static Driver driverOf(Library library) {
    return Objects.requireNonNull(drivers.get(library));
  }

  private static Program.Node startHub() throws IOException {
    return program.startNodeWith(SETTINGS, "hub", hubPort, "").awaitReady(1);
  }

  private static void killHub() {
    hub.run().process().destroyForcibly().onExit().join();
  }

  /** No message can have its outcome before the library has taken all of them. */
  private static void publishWhileTheHubIsFrozen(Driver driver, List<Outgoing> messages)
      throws Exception {
    signalHub("STOP");
    try {
      driver.publish(messages, Map.of());
    } finally {
      signalHub("CONT");
    }
  }

  private static void signalHub(String signal) {
    Command.signal(signal, hub.run().process().pid());
  }

  private static void publish(RunningNode node, String topic, List<String> texts) throws Exception {
    var batch = Map.of("messages", texts.stream().map(text -> Map.of("text", text)).toList());
    api.post(node, "/topics/" + topic + "/batch", JsonMapper.shared().writeValueAsString(batch));
  }

  private static List<String> awaitTexts(Driver driver, int count) throws IOException {
    return driver.awaitMessages(count).stream()
        .map(it -> new String(it.required("data").binaryValue(), UTF_8))
        .toList();
  }

  /** Returns a payload that is not UTF-8. */
  private static byte[] payloadOf(int id, int size) {
    byte[] payload = new byte[size];
    Arrays.fill(payload, (byte) 0xff);
    return ByteBuffer.wrap(payload).putInt(id).array();
  }

  /** Lets each library publish in three topics, with and without own keys. */
  private void publishNumbers(int count, int size, Map<String, ?> options) throws Exception {
    forAll(driver -> {
      Stream<Outgoing> messages =
          IntStream.range(published, published + count)
              .mapToObj(id ->
                  new Outgoing(
                      id,
                      driver.own("numbers." + id % TOPICS),
                      payloadOf(id, size),
                      id % 20 < 10 ? "row-" + id : null,
                      null));
      driver.publish(messages.toList(), options);
    });
    published += count;
  }

  /** Returns whether each topic has at least two stored batches that still wait for copies. */
  private boolean openTwoBatches() throws Exception {
    int before = published;
    forAll(driver -> driver.awaitOutcomes(before));
    for (int batch = 0; batch < 2; batch++) {
      publishNumbers(20 * TOPICS, 8, LONG_WAIT);
      forAll(driver -> driver.awaitMessages(published));
    }
    return drivers.values().stream().allMatch(driver -> driver.outcomes().size() == before);
  }

  private void assertEachNumberArrivesOnceInOrder() throws Exception {
    forAll(driver -> driver.awaitOutcomes(published));
    // Any duplicate comes before these.
    publishNumbers(TOPICS, 8, Map.of());
    forAll(driver -> {
      Map<Integer, JsonNode> receipts = driver.awaitOutcomes(published);
      assertThat(driver.events("failure")).as("%s", driver).isEmpty();
      int[] expected = IntStream.range(0, TOPICS).toArray();
      for (JsonNode message : driver.awaitMessages(published)) {
        int topic =
            Integer.parseInt(
                message.required("topic").asString().replace(driver.own("numbers."), ""));
        int id = expected[topic];
        expected[topic] += TOPICS;
        byte[] payload = message.required("data").binaryValue();
        assertThat(payload)
            .as("message %d of %s", id, driver)
            .isEqualTo(payloadOf(id, payload.length));
        for (String member : List.of("envelope", "number")) {
          assertThat(message.required(member))
              .as("%s of message %d of %s", member, id, driver)
              .isEqualTo(Objects.requireNonNull(receipts.get(id)).required(member));
        }
      }
    });
  }
}
