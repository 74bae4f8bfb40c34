package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.seeds.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends MQTT messages from a vessel's broker through a leaf and a hub to a broker ashore, while
 * bridges and nodes are killed and the line is cut.
 *
 * <p>Each bridge imports every topic of its broker and exports what the other has imported, so only
 * the mark keeps a message from circling for ever.
 */
@Tag("system")
final class MqttChaosIT {

  private static final String NODE = dev.sorcha.peer.app.Main.class.getName();
  private static final int SENSORS = 7;

  private enum Fault {
    VESSEL_BRIDGE,
    LEAF,
    LINE,
    HUB,
    SHORE_BRIDGE
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private final long seed = Seeds.next(1);
  private final SplittableRandom random = new SplittableRandom(seed);
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  /** The lines that the reader ashore must print, in this order. */
  private final List<String> expected = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  @Test
  @Timeout(900)
  void messagesSurviveEachFaultInOrderAndDoNotLoop() throws Exception {
    carry(5_000, 1);
  }

  @Test
  @Tag("long")
  @Timeout(3_600)
  void hundredThousandMessagesSurviveManyFaults() throws Exception {
    carry(100_000, 4);
  }

  private void carry(int count, int roundsOfEachFault) throws Exception {
    assumeTrue(Mosquitto.isInstalled(), "Mosquitto is not installed");
    Mosquitto aboard = keep(new Mosquitto(root.resolve("aboard"), ""));
    Mosquitto ashore = keep(new Mosquitto(root.resolve("ashore"), ""));
    Program arrivals = ashore.subscribe("fleet/#", "%t %p");
    Program replies = aboard.subscribe("shore/#", "%t %p");
    int hubPort = Ports.unused();
    Line line = keep(new Line(hubPort));
    command("network", "create", "fleet", "--name=hub");
    String external = "NetworkAddress: {ExternalAddress: '" + line.address() + "'}";
    Path hubSettings = Files.writeString(root.resolve("hub.yaml"), external);
    Program hub = node("hub", "--port=" + hubPort, "--config=" + hubSettings);
    Program leaf = node("aurora", "--port=0", "--join=" + invitation(line));
    Program vesselBridge = bridge("aurora", aboard, "readings", "replies", "shore/{name}");
    Program shoreBridge = bridge("hub", ashore, "replies", "readings", "fleet/{origin}/{name}");
    vesselBridge.awaitText("subscribed to", 1);
    shoreBridge.awaitText("subscribed to", 1);

    List<Fault> faults = new ArrayList<>();
    Collections.nCopies(roundsOfEachFault, List.of(Fault.values())).forEach(faults::addAll);
    Collections.shuffle(faults, random);
    int share = count / faults.size() / 4;
    for (Fault fault : faults) {
      // Each fault hits a path that has recovered from the last one, and is busy.
      send(aboard, share);
      awaitLine(arrivals, expected.get(expected.size() - 1 - random.nextInt(share)));
      send(aboard, 2 * share);
      if (fault == Fault.LINE) {
        line.cut();
        send(aboard, share);
        await().atMost(InstalledBroker.TIMEOUT).until(line::hasRefusedADial);
        assertThat(arrivals.output().contains(expected.getLast())).as("bypassed").isFalse();
        line.repair();
      } else {
        Program victim =
            switch (fault) {
              case VESSEL_BRIDGE -> vesselBridge;
              case LEAF -> leaf;
              case HUB -> hub;
              case SHORE_BRIDGE, LINE -> shoreBridge;
            };
        victim.kill();
        send(aboard, share);
        victim.start();
      }
    }
    awaitLine(arrivals, expected.getLast());
    assertThat(expected).hasSize(count);

    // A message that had turned back would come before these, because it takes the same route.
    ashore.publish("office", List.of("all received"));
    awaitLine(replies, "shore/office all received");
    send(aboard, 1);
    awaitLine(arrivals, expected.getLast());
    assertThat(replies.output().lines().distinct().limit(3))
        .containsExactly("shore/office all received");
    List<String> all = arrivals.output().lines().toList();
    assertThat(all.stream().distinct().toList()).as("first deliveries").isEqualTo(expected);
    System.out.printf(
        "%s messages, %s faults, seed %s, %s repeated%n",
        count, faults.size(), seed, all.size() - expected.size());
  }

  private <T extends AutoCloseable> T keep(T resource) {
    open.push(resource);
    return resource;
  }

  private void send(Mosquitto broker, int count) throws Exception {
    String topic = "sensors/" + random.nextInt(SENSORS);
    List<String> payloads =
        IntStream.range(expected.size(), expected.size() + count).mapToObj(it -> "n" + it).toList();
    broker.publish(topic, payloads);
    payloads.forEach(payload -> expected.add("fleet/aurora/" + topic + " " + payload));
  }

  private static void awaitLine(Program reader, String line) {
    await(line)
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(250))
        .until(() -> reader.output().contains(line + "\n"));
  }

  /** Runs a command for the hub, and returns its output. */
  private String command(String... words) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(words));
    arguments.add("--data-dir=" + root.resolve("hub"));
    Path log = root.resolve(words[1] + ".log");
    Program command = keep(Program.java(log, NODE, arguments.toArray(String[]::new)));
    await().atMost(InstalledBroker.TIMEOUT).until(() -> !command.isAlive());
    assertThat(command.exitCode()).as(command.output()).isZero();
    return command.output();
  }

  private String invitation(Line line) throws Exception {
    return command(
            "network",
            "invite",
            "--name=aurora",
            "--role=leaf",
            "--publish=readings",
            "--receive=replies",
            "--address=" + line.address())
        .lines()
        .filter(text -> text.startsWith("fleet:"))
        .findFirst()
        .orElseThrow();
  }

  private Program node(String name, String port, String option) throws Exception {
    Program node =
        keep(
            Program.java(
                root.resolve(name + ".log"),
                NODE,
                "run",
                "--data-dir=" + root.resolve(name),
                "--listen-address=127.0.0.1",
                "--api-port=" + Ports.unused(),
                "--api-grpc-port=0",
                "--telemetry-port=0",
                port,
                option));
    node.awaitText("ready ", 1);
    return node;
  }

  private Program bridge(
      String node, Mosquitto broker, String imported, String exported, String template)
      throws Exception {
    String settings =
        """
        data-dir: %s
        subscriber: mqtt
        topics: %s
        after: 0
        mqtt:
          url: %s
          to-broker: %s
          from-broker: [{filters: '#', topic: %s, linger: 200ms}]
        """
            .formatted(root.resolve(node), exported, broker.url(), template, imported);
    Path file = Files.writeString(root.resolve(node + "-bridge.yaml"), settings);
    return keep(
        Program.java(root.resolve(node + "-bridge.log"), Main.class.getName(), file.toString()));
  }
}
