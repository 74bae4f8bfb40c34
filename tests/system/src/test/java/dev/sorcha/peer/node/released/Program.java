package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.StartUpCache;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs {@code sorcha-peer} in processes of its own. They work in one folder, and closing ends those
 * that still run.
 */
public final class Program implements AutoCloseable {

  /** Generous, because the machine may be busy with other tests. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The file with which nodes stay on loopback and contact no public server. */
  private static final String CONFIG_FILE = "local.yaml";

  static final String CONFIG =
      """
      listen-address: 127.0.0.1
      network-address:
        stun-servers: []
        http-lookup-services: []
        port-mapping: false
      """;

  private static final String RELEASED_COMMIT = "651c33f";
  private static final Path CHECKOUT = Checkout.root();

  private final List<String> command;
  private final Path folder;
  private final List<Run> runs = new CopyOnWriteArrayList<>();

  private Program(Path folder, String... command) throws IOException {
    this.command = List.of(command);
    this.folder = folder;
    Files.writeString(folder.resolve(CONFIG_FILE), CONFIG);
  }

  /** Returns this checkout's launcher, which runs only the packaged jars, as they are. */
  public static Program current(Path folder) throws IOException {
    return new Program(folder, CHECKOUT.resolve("sorcha-peer").toString());
  }

  /** Returns this checkout's launcher as the last argument of another command. */
  public static Program under(List<String> command, Path folder) throws IOException {
    Stream<String> launcher = Stream.of(CHECKOUT.resolve("sorcha-peer").toString());
    return new Program(folder, Stream.concat(command.stream(), launcher).toArray(String[]::new));
  }

  /** Returns the launcher without the optimising compiler, for nodes that run only for seconds. */
  public static Program shortLived(Path folder) throws IOException {
    String launcher = CHECKOUT.resolve("sorcha-peer").toString();
    return new Program(folder, "env", "SORCHA_PEER_OPTS=-XX:TieredStopAtLevel=1", launcher);
  }

  /** Returns this checkout's program with a start-up cache, for tests that start it many times. */
  public static Program cached(Path folder) throws IOException {
    return new Program(folder, StartUpCache.command().toArray(String[]::new));
  }

  /** Returns the program of the current release, which is built unless that was done before. */
  static Program released(Path folder) throws IOException {
    Command.of(CHECKOUT.resolve("build/released"), RELEASED_COMMIT).succeed();
    return new Program(
        folder,
        Command.JAVA,
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        CHECKOUT.resolve("target/released").resolve(RELEASED_COMMIT) + "/*",
        "dev.sorcha.peer.node.Main");
  }

  /** A process and the files that take its output. */
  public record Run(String arguments, Process process, Path outFile, Path errFile) {

    /** Waits for the end of the process. */
    public int exitCode() throws InterruptedException {
      assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .withFailMessage(() -> "still running: " + this)
          .isTrue();
      return process.exitValue();
    }

    public String out() {
      return read(outFile);
    }

    public String err() {
      return read(errFile);
    }

    private static String read(Path file) {
      try {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      } catch (IOException unreadable) {
        throw new AssertionError(unreadable);
      }
    }

    @Override
    public String toString() {
      return "sorcha-peer " + arguments + "\n" + out() + err();
    }
  }

  /** A node that was started with {@code run}. */
  public record Node(Run run, Path dataDir) implements RunningNode {

    /** Waits until the node has been ready this many times; it starts again with a new key. */
    public Node awaitReady(int times) {
      try {
        await().atMost(TIMEOUT).until(() -> !run.process().isAlive() || readyLines() >= times);
      } catch (ConditionTimeoutException late) {
        throw new AssertionError("not ready: " + run, late);
      }
      assertThat(run.process().isAlive()).withFailMessage(() -> "ended: " + run).isTrue();
      return this;
    }

    @Override
    public void stop() throws InterruptedException {
      run.process().destroy();
      var _ = run.exitCode();
    }

    /** Kills the node and deletes its data folder, as if its machine were lost. */
    public void destroy() throws IOException {
      run.process().destroyForcibly().onExit().join();
      try (Stream<Path> files = Files.walk(dataDir)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }

    private long readyLines() {
      return run.out().lines().filter(line -> line.startsWith("ready")).count();
    }
  }

  /** Starts a command, whose arguments are separated by spaces. */
  public Run start(String arguments) throws IOException {
    Path out = Files.createTempFile(folder, "run", ".out");
    Path err = Files.createTempFile(folder, "run", ".err");
    Process process =
        Command.of(command, List.of(arguments.split(" +")))
            .in(folder)
            .without("SORCHA_PEER_.*|PeerService__.*")
            .with("SORCHA_PEER_BUILD", "never")
            .with("SORCHA_PEER_JAVA_HOME", System.getProperty("java.home"))
            .errorsTo(Redirect.to(err.toFile()))
            .start(out);
    Run run = new Run(arguments, process, out, err);
    runs.add(run);
    run.process().getOutputStream().close();
    return run;
  }

  /** Runs a command that must succeed, and returns its output. */
  public String output(String arguments) throws IOException, InterruptedException {
    Run run = start(arguments);
    assertThat(run.exitCode()).as("%s", run).isZero();
    return run.out();
  }

  /** Starts a node in a data folder below the program's folder, without waiting for it. */
  public Node startNode(String dataDir, String options) throws IOException {
    return startNode(dataDir, 0, options);
  }

  /** Starts a node at a given peer port, so that a restarted node keeps its address. */
  public Node startNode(String dataDir, int port, String options) throws IOException {
    return startNode(CONFIG_FILE, dataDir, port, options);
  }

  /** Starts a node with further sections in its configuration file. */
  public Node startNodeWith(String settings, String dataDir, int port, String options)
      throws IOException {
    String config = dataDir + ".yaml";
    Files.writeString(folder.resolve(config), CONFIG + settings);
    return startNode(config, dataDir, port, options);
  }

  /** Starts a node with this external address. */
  public Node startNodeAdvertising(String dataDir, String address) throws IOException {
    return startNodeAdvertising(dataDir, address, "");
  }

  /** Starts a node with this external address and further options. */
  public Node startNodeAdvertising(String dataDir, String address, String options)
      throws IOException {
    String config = dataDir + ".yaml";
    Files.writeString(folder.resolve(config), CONFIG + "  external-address: " + address + "\n");
    return startNode(config, dataDir, 0, options);
  }

  private Node startNode(String config, String dataDir, int port, String options)
      throws IOException {
    String ports = "--port " + port + " --api-port 0 --api-grpc-port 0 --telemetry-port 0";
    return new Node(
        start("run --config %s --data-dir %s %s %s".formatted(config, dataDir, ports, options)),
        folder.resolve(dataDir));
  }

  /** Returns every process that was started. */
  public List<Run> runs() {
    return List.copyOf(runs);
  }

  @Override
  public void close() {
    runs.forEach(run -> run.process().destroyForcibly().onExit().join());
  }
}
