package dev.sorcha.peer.sinks;

import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** RabbitMQ on loopback with its MQTT plugin, and the default window and session limit. */
final class RabbitMq extends InstalledBroker {

  private static final String USERS =
      """
      {"vhosts": [{"name": "/"}],
       "users": [{"name": "guest", "password": "guest", "tags": []},
                 {"name": "bridge", "password": "hunter2", "tags": []}],
       "permissions": [
         {"user": "guest", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"},
         {"user": "bridge", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}],
       "topic_permissions": [
         {"user": "guest", "vhost": "/", "exchange": "amq.topic",
          "write": "^(?!out[.]secret$)", "read": ".*"}]}
      """;

  /** Erlang's name server. The broker would start one that outlives the test, on a fixed port. */
  private final Program names;

  private final Program server;

  /**
   * @param lines further settings
   */
  RabbitMq(Path folder, String lines) throws IOException {
    super(folder);
    // The packet size is that of the settings for Mosquitto.
    String settings =
        """
        listeners.tcp = none
        distribution.listener.interface = 127.0.0.1
        mqtt.listeners.tcp.1 = 127.0.0.1:%s
        mqtt.max_packet_size_authenticated = 1000000
        definitions.import_backend = local_filesystem
        definitions.local.path = %s
        log.console = true
        log.file = false
        %s
        """
            .formatted(port(), Files.writeString(folder.resolve("users.json"), USERS), lines);
    int namesPort = Ports.unused();
    Command command =
        Command.of("rabbitmq-server")
            // The script then replaces itself with the broker, so that signals reach that.
            .with("RUNNING_UNDER_SYSTEMD", true)
            .with("HOME", folder)
            .with("ERL_EPMD_PORT", namesPort)
            .with("ERL_EPMD_ADDRESS", "127.0.0.1")
            .with("ERL_CRASH_DUMP_SECONDS", 0)
            .with("RABBITMQ_NODENAME", "rabbit@localhost")
            .with("RABBITMQ_DIST_PORT", Ports.unused())
            .with("RABBITMQ_SCHEDULER_BIND_TYPE", "u")
            .with("RABBITMQ_MNESIA_BASE", folder.resolve("data"))
            .with("RABBITMQ_LOG_BASE", folder)
            .with("RABBITMQ_CONFIG_FILE", Files.writeString(folder.resolve("mq.conf"), settings))
            .with(
                "RABBITMQ_ENABLED_PLUGINS_FILE",
                Files.writeString(folder.resolve("plugins"), "[rabbitmq_mqtt]."));
    names =
        new Program(
            Command.of("epmd", "-d", "-address", "127.0.0.1", "-port", namesPort),
            folder.resolve("names.log"));
    try {
      names.awaitText("epmd running", 1);
      server = new Program(command, folder.resolve("log"));
      server.awaitText("Server startup complete", 1);
    } catch (IOException | RuntimeException | AssertionError failure) {
      names.close();
      throw failure;
    }
  }

  static boolean isInstalled() {
    return Command.isInstalled("rabbitmq-server", "epmd", "mosquitto_pub", "mosquitto_sub");
  }

  @Override
  Program server() {
    return server;
  }

  @Override
  public void close() {
    super.close();
    names.close();
  }
}
