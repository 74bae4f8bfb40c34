package dev.sorcha.peer.node;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.support.Command.Ended;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** An Internet of network namespaces on this machine, created by {@code build/netlab/lab.sh}. */
final class NetLab implements AutoCloseable {

  /** Prefix of the lab's addresses, which look public to a node. No packet leaves the machine. */
  private static final String NET = "44.18";

  private static final String NET_6 = "2a01:db8";

  /** Labs with different names can run side by side. */
  private static final String NAME = System.getenv().getOrDefault("LAB", "sorcha");

  private static final Path SCRIPT = folder().resolve("lab.sh");

  private final MachineTurn turn = MachineTurn.take();

  private NetLab() {
    // Removes the remains of a killed test.
    run("down");
  }

  /** Skips the test, with a line in its output, unless this machine can build the lab. */
  static void assumeAvailable() {
    Optional<String> missing = missing();
    missing.ifPresent(reason -> System.out.println("the network lab is left out: " + reason));
    Assumptions.assumeTrue(missing.isEmpty(), () -> missing.orElse(""));
  }

  /** Returns the missing requirement; empty if the lab can run. */
  private static Optional<String> missing() {
    return "root".equals(System.getProperty("user.name"))
        ? Optional.empty()
        : Optional.of("network namespaces need root");
  }

  /** Starts a lab with this number of public hosts, from {@code pub1} on. */
  static NetLab up(int hosts) {
    NetLab lab = new NetLab();
    lab.run("up", "-p", String.valueOf(hosts));
    return lab;
  }

  /** Public hosts, and sites with one gateway each. */
  static final class Sites {

    private final List<String> options = new ArrayList<>();

    Sites(int hosts) {
      options.addAll(List.of("-p", String.valueOf(hosts)));
    }

    /** Adds a site with one host, named like the site with a 1 at the end. */
    void add(String name, String kind) {
      options.addAll(List.of("-s", name + "=" + kind));
    }
  }

  static NetLab up(Sites sites) {
    NetLab lab = new NetLab();
    List<String> command = new ArrayList<>(List.of("up"));
    command.addAll(sites.options);
    lab.run(command.toArray(String[]::new));
    return lab;
  }

  /** Returns the folder of the lab's programs. */
  static Path folder() {
    return Checkout.root().resolve("build/netlab");
  }

  /** Changes the public address of a site. */
  void newIp(String site) {
    run("newip", site);
  }

  /** Starts a node of an open network in a host without waiting for it. */
  void node(String host, Path dataDir, String... options) {
    List<String> command = new ArrayList<>(List.of("spawn", host, host + "-node"));
    command.addAll(List.of("env", "PeerService__Security__Trust=open"));
    command.addAll(sorchaPeer("run", dataDir));
    command.addAll(List.of(options));
    run(command.toArray(String[]::new));
  }

  /** Starts a program in a host without waiting for it. */
  void spawn(String host, String name, String... command) {
    List<String> all = new ArrayList<>(List.of("spawn", host, name));
    all.addAll(List.of(command));
    run(all.toArray(String[]::new));
  }

  /** Runs a line of a shell in a host and returns its result. */
  Ended shell(String host, String line) {
    return ended("exec", host, "sh", "-c", line);
  }

  /** Runs a command of the program in a host and returns its result. */
  Ended command(String host, String name, Path dataDir, String... options) {
    List<String> command = new ArrayList<>(List.of("exec", host));
    command.addAll(sorchaPeer(name, dataDir));
    command.addAll(List.of(options));
    return ended(command.toArray(String[]::new));
  }

  private static List<String> sorchaPeer(String name, Path dataDir) {
    List<String> command = new ArrayList<>(sorchaPeer());
    command.addAll(List.of(name, "--data-dir", dataDir.toString()));
    return command;
  }

  /** Returns the command line of the program, without a command. */
  static List<String> sorchaPeer() {
    NodeProcess.Program program = program();
    List<String> command =
        new ArrayList<>(
            List.of(
                Command.JAVA,
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "--enable-native-access=ALL-UNNAMED"));
    command.addAll(program.jvmOptions());
    command.addAll(List.of("-cp", program.classPath(), program.mainClass()));
    return command;
  }

  private static NodeProcess.Program program() {
    try {
      return StartUpCache.program();
    } catch (IOException unusable) {
      throw new UncheckedIOException(unusable);
    }
  }

  /** Waits until a program listens on the port. */
  void waitFor(String host, String port) {
    run("wait-port", host, port);
  }

  /** Waits until the host's node serves its API, which opens after its peer port and token. */
  void waitForApi(String host) {
    run("wait-port", host, "5002", "tcp", "60");
  }

  /** Returns the output of the host's node. */
  String log(String host) {
    return run("log", host + "-node");
  }

  /** Kills the node, like {@code kill -9}. */
  void kill(String host) {
    run("stop", host + "-node", "KILL");
  }

  /** Stops the node, like {@code kill}, and waits for its end. */
  void stop(String host) {
    run("stop", host + "-node", "TERM");
  }

  /** Returns the port mappings of the site's router. */
  String forwards(String site) {
    return exec(site + "-gw", "nft", "list", "chain", "inet", "lab", "prerouting_miniupnpd");
  }

  /** Limits the rate of a site's line, and delays each direction. */
  void line(String site, String rate, String delay) {
    run("link", site, "rate=" + rate, "delay=" + delay);
  }

  /** The bytes that have crossed a site's line in both directions. */
  long bytesOnLine(String site) {
    String counters = "/sys/class/net/l-" + site + "/statistics/";
    return exec("bb", "cat", counters + "rx_bytes", counters + "tx_bytes")
        .lines()
        .mapToLong(Long::parseLong)
        .sum();
  }

  /** Drops all packets between two groups of hosts silently. */
  void partition(String some, String others) {
    run("partition", some, others);
  }

  void heal() {
    run("heal");
  }

  /** Runs a program in a host and returns its output. */
  String exec(String host, String... command) {
    List<String> all = new ArrayList<>(List.of("exec", host));
    all.addAll(List.of(command));
    return run(all.toArray(String[]::new));
  }

  /** Calls the API of the host's node when it listens, and returns the status. */
  String curl(String host, String token, String path, String... options) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "curl",
                "-sS",
                "--retry",
                "60",
                "--retry-delay",
                "1",
                "--retry-connrefused",
                "-o",
                "/dev/null",
                "-w",
                "%{http_code}",
                "-H",
                "Authorization: Bearer " + token.strip()));
    command.addAll(List.of(options));
    command.add("http://127.0.0.1:5002/api/v1/" + path);
    return exec(host, command.toArray(String[]::new)).strip();
  }

  private String run(String... arguments) {
    Ended ended = ended(arguments);
    if (ended.exitCode() != 0) {
      throw new AssertionError(
          String.join(" ", arguments) + ": " + ended.output() + ended.errors());
    }
    return ended.output();
  }

  private Ended ended(String... arguments) {
    return Command.of(SCRIPT, List.of(arguments))
        .with(Map.of("LAB", NAME, "LAB_NET", NET, "LAB_NET6", NET_6))
        // Separate from the output, because curl reports each failed attempt there.
        .separateErrors()
        .timeout(Duration.ofMinutes(5))
        .run();
  }

  @Override
  public void close() {
    run("down");
    turn.close();
  }
}
