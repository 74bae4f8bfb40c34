package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A broker on loopback with the shipped settings, and its own commands as the devices. */
final class Mosquitto implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** One run of {@code mosquitto_pub} ends early if its packet IDs wrap around. */
  private static final int MAX_LINES = 50_000;

  private final Path folder;
  private final int port = Ports.unused();
  private final Program server;
  private final List<Program> readers = new ArrayList<>();

  /**
   * @param lines further settings, after a listener that anybody may use
   */
  Mosquitto(Path folder, String lines) throws IOException {
    this.folder = Files.createDirectories(folder);
    String settings =
        """
        user %s
        per_listener_settings true
        log_type error
        log_type warning
        log_type notice
        log_type information
        log_type subscribe
        persistence_location %s/
        include_dir %s
        listener %s 127.0.0.1
        allow_anonymous true
        %s
        """
            .formatted(
                System.getProperty("user.name"),
                folder,
                Path.of("../deploy/mosquitto").toAbsolutePath(),
                port,
                lines);
    Path file = Files.writeString(folder.resolve("mosquitto.conf"), settings);
    server =
        Program.start(folder.resolve("log"), Map.of(), List.of("mosquitto", "-c", file.toString()));
    server.awaitText(" running", 1);
  }

  static boolean isInstalled() throws InterruptedException {
    try {
      for (String program : List.of("mosquitto", "mosquitto_pub", "mosquitto_sub")) {
        new ProcessBuilder(program, "--help").start().waitFor();
      }
      return true;
    } catch (IOException missing) {
      return false;
    }
  }

  String url() {
    return "mqtt://127.0.0.1:" + port;
  }

  Program server() {
    return server;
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

  /**
   * Subscribes with a lasting session.
   *
   * @param format of each line, as for {@code mosquitto_sub -F}
   */
  Program subscribe(String filter, String format) throws Exception {
    String id = "reader-" + readers.size();
    run(client("mosquitto_sub", filter, "-V", "5", "-c", "-i", id, "-E"), List.of());
    List<String> command = client("mosquitto_sub", filter, "-V", "5", "-c", "-i", id, "-F", format);
    readers.add(Program.start(folder.resolve(id), Map.of(), command));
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
  void run(List<String> command, List<String> input) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectInput(Files.write(folder.resolve("input"), input).toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  @Override
  public void close() {
    readers.forEach(Program::close);
    server.close();
  }
}
