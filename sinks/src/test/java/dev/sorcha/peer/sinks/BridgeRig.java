package dev.sorcha.peer.sinks;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** A real node and a {@link StrictBroker}, with bridges between them that have a small heap. */
final class BridgeRig implements AutoCloseable {

  final StrictBroker broker;
  final TestNode node;

  private final Path root;
  private final TestNetwork network = TestNetwork.of(1).withApi().start();
  private final List<Program> bridges = new ArrayList<>();
  private final String token;

  BridgeRig(Path root, BrokerLimits limits) throws IOException {
    this.root = root;
    this.broker = new StrictBroker(limits);
    this.node = network.node(0);
    this.token = Files.readString(tokenFile());
  }

  static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }

  static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  /** Starts a bridge with a route from the filter to the topic {@code readings}. */
  Program route(String filter, String linger) throws IOException {
    return bridge(
        "mqtt",
        "  from-broker: [{filters: '%s', topic: readings, linger: %s}]".formatted(filter, linger));
  }

  /** Starts a bridge whose section {@code mqtt} goes on with these lines, and waits for it. */
  Program bridge(String subscriber, String lines) throws IOException {
    String name = "bridge-" + bridges.size();
    String settings =
        "data-dir: %s\nsubscriber: %s\nmqtt:\n  url: %s\n%s\n"
            .formatted(node.dataFolder(), subscriber, broker.url(), lines);
    Path file = Files.writeString(root.resolve(name + ".yaml"), settings);
    Command command =
        Command.smallJvm(
            "-Xmx64m",
            "-XX:+ExitOnOutOfMemoryError",
            "-cp",
            Command.CLASS_PATH,
            Main.class.getName(),
            file);
    bridges.add(new Program(command, root.resolve(name + ".log")));
    bridges.getLast().awaitText("subscribed to", 1);
    return bridges.getLast();
  }

  /** Publishes the numbers as a device does, all at once. */
  void publish(int from, int to, int qos) {
    synchronized (broker) {
      numbers(from, to)
          .forEach(text -> broker.publish(new StrictBroker.Publication("sensors/a", text, qos)));
    }
  }

  /** Returns the texts of the first messages in the topic {@code readings}. */
  List<String> readings(int count) {
    return node.awaitMessages("readings", count).stream().map(Message::text).toList();
  }

  void killNode() {
    network.kill(0);
  }

  /** Makes the node refuse the bridges that start from now on. */
  void spoilToken() throws IOException {
    Files.writeString(tokenFile(), "wrong");
  }

  void restoreToken() throws IOException {
    Files.writeString(tokenFile(), token);
  }

  private Path tokenFile() {
    return node.dataFolder().resolve("api.token");
  }

  @Override
  public void close() throws IOException {
    try (network;
        broker) {
      bridges.forEach(Program::close);
    }
  }
}
