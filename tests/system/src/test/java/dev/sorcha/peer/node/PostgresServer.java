package dev.sorcha.peer.node;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Debian's PostgreSQL with an empty database, which listens only on a socket in its folder. */
final class PostgresServer {

  /** Where {@code build/tools.sh} unpacks the package if it is not installed. */
  private static final Path UNPACKED = Checkout.file("target/tools/postgresql");

  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path folder;
  private final Path programs;

  private PostgresServer(Path folder, Path programs) {
    this.folder = folder;
    this.programs = programs;
  }

  /** Returns the folder with the server's programs, if there is one. */
  static Optional<Path> findPrograms() throws IOException {
    for (Path prefix : List.of(UNPACKED, Path.of("/"))) {
      Path versions = prefix.resolve("usr/lib/postgresql");
      if (Files.isDirectory(versions)) {
        try (Stream<Path> found = Files.list(versions)) {
          return found
              .map(version -> version.resolve("bin"))
              .filter(bin -> Files.exists(bin.resolve("initdb")))
              .max(Path::compareTo);
        }
      }
    }
    return Optional.empty();
  }

  /** Starts a server in an empty folder, whose parents every user must be able to enter. */
  static PostgresServer start(Path folder) throws IOException {
    Path programs = findPrograms().orElseThrow();
    if (IS_ROOT) {
      // PostgreSQL refuses to run as root, and another user may be unable to read the checkout.
      if (programs.startsWith(UNPACKED)) {
        Command.of("cp", "-r", UNPACKED.resolve("usr"), ".").in(folder).succeed();
        programs = folder.resolve(UNPACKED.relativize(programs));
      }
      Command.of("chown", "-R", "nobody", ".").in(folder).succeed();
    }
    PostgresServer server = new PostgresServer(folder, programs);
    server.control("initdb", "-U", "test", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync");
    server.control("pg_ctl", "-l", "log", "-o", "-h '' -k '" + folder + "'", "start");
    return server;
  }

  String url() {
    return "postgresql:///postgres?user=test&host=" + folder;
  }

  void stop() {
    control("pg_ctl", "-m", "immediate", "stop");
  }

  private void control(String program, String... arguments) {
    Command command = Command.of().in(folder);
    if (IS_ROOT) {
      command.arguments("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups");
    }
    command.arguments(programs.resolve(program), "-D", "data", List.of(arguments)).succeed();
  }
}
