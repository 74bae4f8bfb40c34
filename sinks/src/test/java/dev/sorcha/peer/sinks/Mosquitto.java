package dev.sorcha.peer.sinks;

import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Mosquitto on loopback with the shipped settings. */
final class Mosquitto extends InstalledBroker {

  private final Program server;

  /**
   * @param lines further settings, after a listener that anybody may use
   */
  Mosquitto(Path folder, String lines) throws IOException {
    super(folder);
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
                port(),
                lines);
    Path file = Files.writeString(folder.resolve("mosquitto.conf"), settings);
    server = new Program(Command.of("mosquitto", "-c", file), folder.resolve("log"));
    server.awaitText(" running", 1);
  }

  static boolean isInstalled() {
    return Command.isInstalled("mosquitto", "mosquitto_pub", "mosquitto_sub");
  }

  @Override
  Program server() {
    return server;
  }
}
