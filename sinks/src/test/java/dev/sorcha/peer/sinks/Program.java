package dev.sorcha.peer.sinks;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** A program in a process of its own, which a test can kill. Its output is in a file. */
final class Program implements AutoCloseable {

  private final Command command;
  private final Path log;
  private Process process;

  /** Starts any program, with the log beside its data. */
  Program(Command command, Path log) throws IOException {
    this.command = command;
    this.log = log;
    start();
  }

  /** Starts a Java program of the class path. */
  static Program java(Path log, String mainClass, String... arguments) throws IOException {
    Command jvm = Command.smallJvm("-Xmx256m", "-cp", Command.CLASS_PATH);
    if (mainClass.equals(Main.class.getName())) {
      // The shipped program has the JDK's TLS, but this class path also has the node's BoringSSL.
      jvm.arguments("-Dio.netty.handler.ssl.noOpenSsl=true");
    }
    // In a run that measures coverage, the program's lines count too.
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("-javaagent:") && option.contains("jacoco"))
        .forEach(jvm::arguments);
    // The node asks no server on the Internet for its own address, and needs no peers.
    jvm.with(Command.NO_ADDRESS_LOOKUP).with("PeerService__OfflineMode__MaxQueueSize", "1000000");
    return new Program(jvm.arguments(mainClass, List.of(arguments)), log);
  }

  /** Starts a node, whose API clients find by the data folder. */
  static Program node(Path dataFolder, Path log) throws IOException {
    return java(
        log,
        dev.sorcha.peer.app.Main.class.getName(),
        "run",
        "--data-dir=" + dataFolder,
        "--listen-address=127.0.0.1",
        "--port=0",
        "--api-port=0",
        "--api-grpc-port=0",
        "--telemetry-port=0");
  }

  /**
   * Starts a sink with the example of {@code docs/develop/sinks.md}, from the first transaction.
   *
   * @param root folder for its configuration and log
   */
  static Program sink(Path root, Path dataFolder, Destination destination) throws IOException {
    return sink(root, dataFolder, destination, "");
  }

  /** Starts such a sink with further lines in its configuration. */
  static Program sink(Path root, Path dataFolder, Destination destination, String lines)
      throws IOException {
    String section = destination.section();
    String example =
        Pattern.compile("```yaml\\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(Path.of("../docs/develop/sinks.md")))
            .results()
            .map(found -> found.group(1))
            .filter(text -> text.contains("\n" + section + ":"))
            .findFirst()
            .orElseThrow();
    Map<String, String> changes = new HashMap<>(destination.changes());
    changes.put("/var/lib/sorcha-peer", dataFolder.toString());
    for (Map.Entry<String, String> change : changes.entrySet()) {
      if (!example.contains(change.getKey())) {
        throw new IllegalArgumentException(change.getKey() + " is not in " + example);
      }
      example = example.replace(change.getKey(), change.getValue());
    }
    Path file = Files.writeString(root.resolve(section + ".yaml"), example + lines);
    return java(root.resolve(section + ".log"), "dev.sorcha.peer.sinks.Main", file.toString());
  }

  String output() throws IOException {
    return Files.readString(log);
  }

  /** Waits until a line was printed so many times. Otherwise it kills the program and fails. */
  void awaitOutput(String line, int times) throws IOException {
    awaitLines(line::equals, line, times);
  }

  /** Waits in the same way for lines that contain a text. */
  void awaitText(String text, long times) throws IOException {
    awaitLines(line -> line.contains(text), text, times);
  }

  /** Returns the number of lines that contain a text. */
  long count(String text) throws IOException {
    return output().lines().filter(line -> line.contains(text)).count();
  }

  /** The bytes of a Java program's heap that survive a full collection. */
  long liveBytes() {
    String histogram =
        Command.of(Command.jdkProgram("jcmd"), process.pid(), "GC.class_histogram").output();
    return Pattern.compile("(?m)^Total +\\d+ +(\\d+)")
        .matcher(histogram)
        .results()
        .mapToLong(total -> Long.parseLong(total.group(1)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("jcmd printed no histogram: " + histogram));
  }

  boolean isAlive() {
    return process.isAlive();
  }

  private void awaitLines(Predicate<String> wanted, String line, long times) throws IOException {
    try {
      await()
          .atMost(3, TimeUnit.MINUTES)
          .failFast(() -> !process.isAlive())
          .until(() -> output().lines().filter(wanted).count() >= times);
    } catch (RuntimeException failure) {
      close();
      throw new AssertionError("the program did not print '" + line + "':\n" + output(), failure);
    }
  }

  int exitCode() throws InterruptedException {
    if (!process.waitFor(30, TimeUnit.SECONDS)) {
      throw new AssertionError("still running: " + process.info());
    }
    return process.exitValue();
  }

  /** Kills it, like {@code kill -9}. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /** Starts it again after its end. */
  void start() throws IOException {
    process = command.start(Redirect.appendTo(log.toFile()));
  }

  /** Kills it and starts it again. */
  void restart() throws IOException, InterruptedException {
    kill();
    start();
  }

  /** Ends it, like {@code kill}. */
  int stop() throws InterruptedException {
    process.destroy();
    return exitCode();
  }

  /** Gives the program two seconds to stop, in which it writes its coverage, and then kills it. */
  @Override
  public void close() {
    process.destroy();
    process.onExit().completeOnTimeout(process, 2, TimeUnit.SECONDS).join();
    process.destroyForcibly().onExit().join();
  }
}
