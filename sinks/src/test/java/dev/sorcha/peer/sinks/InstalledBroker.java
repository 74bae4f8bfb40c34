package dev.sorcha.peer.sinks;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A real broker on loopback, with Mosquitto's commands as the devices. */
abstract class InstalledBroker implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** One run of {@code mosquitto_pub} ends early if its packet IDs wrap around. */
  private static final int MAX_LINES = 50_000;

  private final Path folder;
  private final int port = Ports.unused();
  private final List<Program> readers = new ArrayList<>();

  InstalledBroker(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
  }

  abstract Program server();

  /** Returns the port of a listener that anybody may use. */
  final int port() {
    return port;
  }

  String url() {
    return "mqtt://127.0.0.1:" + port;
  }

  /** Publishes each payload with QoS 1, and returns when the broker has acknowledged all. */
  void publish(String topic, List<String> payloads, String... options) throws Exception {
    for (int from = 0; from < payloads.size(); from += MAX_LINES) {
      List<String> part = payloads.subList(from, Math.min(payloads.size(), from + MAX_LINES));
      List<String> command = client("mosquitto_pub", topic, "-l");
      command.addAll(List.of(options));
      run(command, part);
    }
  }

  /** Deletes the retained message of a topic. */
  void clear(String topic) {
    run(client("mosquitto_pub", topic, "-r", "-n"), List.of());
  }

  /** Returns the topic and payload of each retained message that a new client gets in a second. */
  List<String> retained(String filter) {
    List<String> command = client("mosquitto_sub", filter, "-F", "%r %t %p", "-W", "1");
    return Command.of(command)
        .timeout(TIMEOUT)
        .run()
        .output()
        .lines()
        .filter(line -> line.startsWith("1 "))
        .map(line -> line.substring(2))
        .toList();
  }

  /**
   * Subscribes with a lasting session.
   *
   * @param format of each line, as for {@code mosquitto_sub -F}
   */
  Program subscribe(String filter, String format) throws Exception {
    String id = "reader-" + readers.size();
    run(client("mosquitto_sub", filter, "-V", "5", "-c", "-i", id, "-E"), List.of());
    List<String> command = client("mosquitto_sub", filter, "-V", "5", "-c", "-i", id, "-F", format);
    readers.add(new Program(Command.of(command), folder.resolve(id)));
    return readers.getLast();
  }

  /** Waits until a reader has printed so many lines, and returns all of them. */
  static List<String> awaitLines(Program reader, int count) throws IOException {
    await()
        .atMost(TIMEOUT)
        .until(() -> reader.output().chars().filter(it -> it == '\n').count() >= count);
    return reader.output().lines().toList();
  }

  private List<String> client(String program, String topic, String... options) {
    List<String> command =
        new ArrayList<>(
            List.of(program, "-h", "127.0.0.1", "-p", "" + port, "-q", "1", "-t", topic));
    command.addAll(List.of(options));
    return command;
  }

  /** Runs one of the broker's commands to its end. */
  void run(List<String> command, List<String> input) {
    String lines = input.stream().map(line -> line + "\n").collect(Collectors.joining());
    Command.of(command).input(lines).timeout(TIMEOUT).succeed();
  }

  @Override
  public void close() {
    readers.forEach(Program::close);
    server().close();
  }
}
