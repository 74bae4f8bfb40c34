package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The packaged MQTT bridge, and Mosquitto on loopback with its commands as the devices. */
final class BridgeWithBroker implements AutoCloseable {

  private final Path jar = SinkPackage.jar();
  private final String port = String.valueOf(Ports.unused());
  private final List<Process> processes = new ArrayList<>();
  private final Path folder;

  /** Starts the broker, or skips the test if it is not installed. */
  BridgeWithBroker(Path folder) throws IOException, InterruptedException {
    SinkPackage.assumeMosquitto();
    this.folder = Files.createDirectory(folder);
    Path settings =
        Files.writeString(
            folder.resolve("mosquitto.conf"),
            "user %s\nlistener %s 127.0.0.1\nallow_anonymous true\n"
                .formatted(System.getProperty("user.name"), port));
    launch("broker", Command.of("mosquitto", "-c", settings));
  }

  /** Starts the bridge with a configuration that takes its node and broker from variables. */
  void start(Path configuration, Path dataDir, String token) throws IOException {
    launch(
        "bridge",
        Command.of(Command.JAVA, "-XX:TieredStopAtLevel=1", "-Xmx128m", "-jar", jar, configuration)
            .with(
                Map.of("DATA_DIR", dataDir.toString(), "BRIDGE_TOKEN", token, "MQTT_PORT", port)));
  }

  /** Leaves a session in which the broker queues the messages that match a filter. */
  void createSession(String name, String filter) throws Exception {
    var _ = call("mosquitto_sub", filter, "-c", "-i", name, "-E");
  }

  void publish(String topic, String payload) throws Exception {
    var _ = call("mosquitto_pub", topic, "-m", payload);
  }

  /** Returns the topic, payload and user properties of the next messages of a session. */
  List<String> receive(String session, String filter, int count) throws Exception {
    return call("mosquitto_sub", filter, "-c", "-i", session, "-C", "" + count, "-F", "%t %p %P");
  }

  private List<String> call(String program, String topic, String... options) throws Exception {
    await()
        .atMost(Program.TIMEOUT)
        .untilAsserted(() -> assertThat(output("broker")).contains(" running"));
    List<String> command =
        new ArrayList<>(
            List.of(program, "-h", "127.0.0.1", "-p", port, "-V", "5", "-q", "1", "-t", topic));
    command.addAll(List.of(options));
    Process process = launch("device", Command.of(command));
    boolean succeeded =
        process.waitFor(Program.TIMEOUT.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0;
    assertThat(succeeded)
        .as("%s printed:%n%s%nThe bridge printed:%n%s", command, output("device"), output("bridge"))
        .isTrue();
    return output("device").lines().toList();
  }

  private Process launch(String name, Command command) throws IOException {
    processes.add(command.start(folder.resolve(name)));
    return processes.getLast();
  }

  private String output(String name) throws IOException {
    return Files.exists(folder.resolve(name)) ? Files.readString(folder.resolve(name)) : "";
  }

  @Override
  public void close() {
    processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
  }
}
