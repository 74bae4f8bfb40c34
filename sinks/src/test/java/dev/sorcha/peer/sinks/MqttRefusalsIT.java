package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.sinks.StrictBroker.Publication;
import dev.sorcha.peer.test.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The way to a broker that refuses messages. */
@Timeout(300)
@Tag("system")
final class MqttRefusalsIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String REJECTED = "rejected message";
  private static final String STOPPED = "the destination may be broken";

  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private final BrokerLimits limits = new BrokerLimits();
  private final List<Program> started = new ArrayList<>();
  private StrictBroker broker;

  @BeforeEach
  void startBroker() throws IOException {
    broker = new StrictBroker(limits);
  }

  @AfterEach
  void close() throws IOException {
    started.forEach(Program::close);
    broker.close();
  }

  private Program start(String lines) throws IOException {
    String settings =
        """
        data-dir: %s
        subscriber: mqtt
        topics: orders
        after: 0
        mqtt: {url: '%s', to-broker: 'out/{name}'}
        %s
        """
            .formatted(network.node(0).dataFolder(), broker.url(), lines);
    Path file = Files.writeString(root.resolve("bridge.yaml"), settings);
    started.add(Program.java(root.resolve("bridge.log"), Main.class.getName(), file.toString()));
    return started.getLast();
  }

  private void publish(String name, String text) {
    network.node(0).publish("orders", OutgoingMessage.of(text).withHeader("mqtt-topic", name));
  }

  /** Returns the texts in the order of their first arrival. */
  private List<String> received() {
    return broker.received().stream().map(Publication::text).distinct().toList();
  }

  /** Waits until the bridge has dealt with all messages so far. */
  private void awaitEnd(Program bridge, int rejections) throws IOException {
    await().atMost(TIMEOUT).until(() -> bridge.count(REJECTED) >= rejections);
    publish("end", "end");
    await().atMost(TIMEOUT).until(() -> received().contains("end"));
    assertThat(bridge.count(REJECTED)).isEqualTo(rejections);
  }

  @Test
  void messagesAboveThePacketSizeAreRejectedAtOnceHoweverManyTheyAre() throws Exception {
    IntStream.range(0, 5).forEach(_ -> publish("a", "x".repeat(5_000)));
    publish("a", "small");
    limits.packetBytes(4_000, true);
    Program bridge = start("max-attempts: 1000");

    awaitEnd(bridge, 5);

    assertThat(received()).containsExactly("small", "end");
  }

  @Test
  void disconnectRefusesOnlyTheMessageThatCausedIt() throws Exception {
    publish("a", "1");
    publish("a/b/c/d/e/f/g/h", "deep");
    publish("a", "2");
    publish("secret", "denied");
    publish("a", "3");
    publish("a", "x".repeat(5_000));
    publish("a", "4");
    limits.topicLevels(8).denying("out/secret"::equals).packetBytes(4_000, false);
    Program bridge = start("max-attempts: 1");

    awaitEnd(bridge, 3);

    assertThat(received()).containsExactly("1", "2", "3", "4", "end");
    assertThat(bridge.output().lines().filter(line -> line.contains(REJECTED)))
        .satisfiesExactly(
            line -> assertThat(line).contains("TOPIC_NAME_INVALID"),
            line -> assertThat(line).contains("NOT_AUTHORIZED"),
            line -> assertThat(line).contains("PACKET_TOO_LARGE"));
  }

  @Test
  void onlyTheMessagesAboveTheQuotaAreRepeatedOnTheSameConnection() throws Exception {
    List<String> texts = BridgeRig.numbers(0, 30);
    texts.forEach(text -> publish("a", text));
    AtomicInteger count = new AtomicInteger();
    limits.answering(_ -> count.incrementAndGet() % 10 == 0 ? 0x97 : 0);
    Program bridge = start("max-attempts: 1");

    await().atMost(TIMEOUT).until(() -> received().size() == texts.size());

    assertThat(broker.received()).map(Publication::text).containsExactlyInAnyOrderElementsOf(texts);
    assertThat(broker.connects()).isOne();
    assertThat(bridge.count(REJECTED)).isZero();
  }

  @Test
  void batchIsNotRepeatedForMessagesThatAPubackRefuses() throws Exception {
    List.of("1", "secret", "2", "broken", "3").forEach(name -> publish(name, name));
    limits.answering(
        topic -> Map.of("out/secret", 0x87, "out/broken", 0x80).getOrDefault(topic, 0));
    Program bridge = start("max-attempts: 2");

    awaitEnd(bridge, 2);

    // The second 3 is the proof that the broker works, which an unspecific refusal needs.
    assertThat(broker.received()).map(Publication::text).containsExactly("1", "2", "3", "3", "end");
  }

  @Test
  void messagesWaitAtTheNodeWhileTheBrokerAcknowledgesNone() throws Exception {
    publish("a", "1");
    limits.onlyQos0();
    Program bridge = start("max-attempts: 1");
    await().atMost(TIMEOUT).until(() -> bridge.count("takes only QoS 0") >= 2);
    assertThat(received()).isEmpty();

    limits.maximumQos = 1;
    awaitEnd(bridge, 0);

    assertThat(received()).containsExactly("1", "end");
  }

  @Test
  void loginThatExpiresDuringAWriteRejectsNothing() throws Exception {
    AtomicBoolean hasExpired = new AtomicBoolean();
    limits.denying(_ -> hasExpired.getAndSet(false));
    Program bridge = start("max-attempts: 1");
    publish("a", "1");
    await().atMost(TIMEOUT).until(() -> received().contains("1"));

    hasExpired.set(true);
    publish("a", "2");
    awaitEnd(bridge, 0);

    assertThat(broker.refusals()).containsExactly(0x87);
    assertThat(received()).containsExactly("1", "2", "end");
  }

  @Test
  void deniedMessagesDoNotStopTheOnesBehindThem() throws Exception {
    IntStream.range(0, 20).forEach(i -> publish("secret/" + i % 4, "denied"));
    publish("alarm", "alarm");
    limits.denying(topic -> topic.startsWith("out/secret"));
    Program bridge = start("max-attempts: 3");

    awaitEnd(bridge, 20);

    assertThat(received()).containsExactly("alarm", "end");
    assertThat(bridge.count("at attempt 1:")).as("all after the first four").isEqualTo(16);
  }

  @Test
  void topicThatAWorkingBrokerHasDeniedIsOutsideTheLimit() throws Exception {
    publish("secret", "denied");
    publish("a", "allowed");
    IntStream.range(0, 5).forEach(_ -> publish("secret", "denied"));
    limits.denying("out/secret"::equals);
    Program bridge = start("max-attempts: 2");

    awaitEnd(bridge, 6);

    assertThat(bridge.count("at attempt 1:")).isEqualTo(5);
  }

  @Test
  void messageBeyondTheNodesWindowProvesThatTheBrokerWorks() throws Exception {
    IntStream.range(0, Written.MAX + 20).forEach(_ -> publish("secret", "denied"));
    publish("alarm", "alarm");
    limits.denying("out/secret"::equals);
    Program bridge = start("max-attempts: 1");

    await().atMost(TIMEOUT).until(() -> bridge.count(REJECTED) > 4);

    assertThat(received()).containsExactly("alarm");
  }

  @Test
  void brokerThatDeniesEverythingStopsTheBridgeUntilItIsRepaired() throws Exception {
    AtomicBoolean isBroken = new AtomicBoolean(true);
    IntStream.range(0, 10).forEach(i -> publish("a/" + i / 2, "" + i));
    limits.denying(_ -> isBroken.get());
    Program bridge = start("max-attempts: 1");
    await().atMost(TIMEOUT).until(() -> bridge.count(STOPPED) == 1);
    int refusals = broker.refusals().size();
    await().atMost(TIMEOUT).until(() -> broker.refusals().size() > refusals + 1);

    isBroken.set(false);
    await().atMost(TIMEOUT).until(() -> received().contains("9"));
    awaitEnd(bridge, 3);

    assertThat(received()).containsExactly("3", "4", "5", "6", "7", "8", "9", "end");
    assertThat(bridge.count(STOPPED)).isOne();
  }

  @Test
  void closedConnectionRefusesAMessageOnceTheBrokerHasAcceptedALaterOne() throws Exception {
    publish("a", "1");
    publish("secret", "denied");
    publish("a", "2");
    limits.denying("out/secret"::equals).silently();
    Program bridge = start("max-attempts: 2");

    awaitEnd(bridge, 1);

    assertThat(received()).containsExactly("1", "2", "end");
  }

  @Test
  void brokerThatClosesTheConnectionAtEveryMessageMakesTheBridgeRejectNothing() throws Exception {
    AtomicBoolean isBroken = new AtomicBoolean(true);
    IntStream.range(0, 3).forEach(i -> publish("a/" + i, "" + i));
    limits.denying(_ -> isBroken.get()).silently();
    Program bridge = start("max-attempts: 1");
    await().atMost(TIMEOUT).until(() -> broker.refusals().size() > 6);

    isBroken.set(false);
    await().atMost(TIMEOUT).until(() -> received().contains("2"));
    awaitEnd(bridge, 0);

    assertThat(received()).containsExactly("0", "1", "2", "end");
  }

  @Test
  void bridgeThatMayNotRejectSkipsNothing() throws Exception {
    publish("a", "first");
    publish("a", "x".repeat(5_000));
    publish("b", "behind");
    limits.packetBytes(4_000, true);
    Program bridge = start("on-failure: retry");

    bridge.awaitText("takes at most 4000", 4);

    assertThat(received()).containsExactly("first");
    assertThat(bridge.count(REJECTED)).isZero();
  }
}
