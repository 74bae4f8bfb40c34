package dev.sorcha.peer.node;

import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Blamed;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A node in a separate process, started like {@code sorcha-peer run}, which tests can kill. */
public final class NodeProcess implements AutoCloseable {

  /** Default options: loopback and free ports. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "--listen-address", "127.0.0.1",
          "--port", "0",
          "--api-port", "0",
          "--api-grpc-port", "0",
          "--telemetry-port", "0");

  /** The files from which the start script reads the JVM's options. */
  private static final Path FLAGS = Checkout.file("package/jvm");

  private final Path dataDir;
  private final Process process;
  private final List<String> lines = new ArrayList<>();

  private NodeProcess(Path dataDir, Process process) {
    this.dataDir = dataDir;
    this.process = process;
  }

  /** Starts {@code run} with these options and waits until the node is ready or has ended. */
  public static NodeProcess run(Path dataDir, String... options) throws IOException {
    return run(StartUpCache.program(), dataDir, options);
  }

  /** Starts {@code run} with these environment variables, too. */
  static NodeProcess run(Map<String, String> environment, Path dataDir, String... options)
      throws IOException {
    return runUntil(
        line -> line.startsWith("ready"), StartUpCache.program(), environment, dataDir, options);
  }

  /**
   * The program to start.
   *
   * @param jvmOptions further JVM options
   * @param classPath class path
   * @param mainClass class that accepts the command {@code run} and its options
   */
  record Program(List<String> jvmOptions, String classPath, String mainClass) {
    static final Program PLAIN =
        new Program(
            List.of("-XX:TieredStopAtLevel=1"),
            System.getProperty("java.class.path"),
            "dev.sorcha.peer.app.Main");

    /** The program with the options of the start script, except its start-up cache. */
    static final Program AS_INSTALLED =
        new Program(List.of(), withoutTestLibraries(), PLAIN.mainClass)
            .with("@" + FLAGS.resolve("common"), "@" + FLAGS.resolve("run"))
            .with("@" + FLAGS.resolve("compiler"));

    /**
     * Returns this program with only its jars, which a start-up cache needs; empty if the node was
     * not packaged.
     */
    Optional<Program> packaged() {
      List<String> jars =
          Arrays.stream(classPath.split(File.pathSeparator))
              .filter(entry -> entry.endsWith(".jar"))
              .toList();
      boolean whole =
          Stream.of("app", "core", "sim")
              .allMatch(module ->
                  jars.stream().anyMatch(jar -> jar.contains("sorcha-peer-" + module + "-")));
      return whole
          ? Optional.of(new Program(jvmOptions, String.join(File.pathSeparator, jars), mainClass))
          : Optional.empty();
    }

    /** The index of each open jar takes heap, also that of a second copy which a manifest names. */
    private static String withoutTestLibraries() {
      return Arrays.stream(PLAIN.classPath.split(File.pathSeparator))
          .flatMap(entry -> {
            String name = new File(entry).getName();
            Path installed = Checkout.file("app/target/lib").resolve(name);
            if (Files.exists(installed)) {
              return Stream.of(installed.toString());
            }
            boolean isOwn = !name.endsWith(".jar") || name.startsWith("sorcha-peer-");
            return isOwn ? Stream.of(entry) : Stream.empty();
          })
          .collect(Collectors.joining(File.pathSeparator));
    }

    List<String> command() {
      List<String> command =
          new ArrayList<>(
              List.of(
                  Command.JAVA,
                  "-XX:+UseSerialGC",
                  "-Xmx256m",
                  "--enable-native-access=ALL-UNNAMED"));
      command.addAll(jvmOptions);
      command.addAll(List.of("-cp", classPath, mainClass));
      return command;
    }

    Program with(String... more) {
      return new Program(
          Stream.concat(jvmOptions.stream(), Arrays.stream(more)).toList(), classPath, mainClass);
    }
  }

  /** Starts this program and waits until the node is ready or has ended. */
  static NodeProcess run(Program program, Path dataDir, String... options) throws IOException {
    return runUntil("ready", program, dataDir, options);
  }

  /** Starts this program and waits for a line with this beginning, or for its end. */
  static NodeProcess runUntil(String start, Program program, Path dataDir, String... options)
      throws IOException {
    return runUntil(line -> line.startsWith(start), program, dataDir, options);
  }

  /** Starts this program and waits for the last line that the test needs, or for its end. */
  static NodeProcess runUntil(
      Predicate<String> last, Program program, Path dataDir, String... options) throws IOException {
    return runUntil(last, program, Map.of(), dataDir, options);
  }

  private static NodeProcess runUntil(
      Predicate<String> last,
      Program program,
      Map<String, String> environment,
      Path dataDir,
      String... options)
      throws IOException {
    return start(last, program.command(), environment, dataDir, options);
  }

  /**
   * Starts {@code run} through the launcher, with the packaged jars, and waits until it is ready.
   */
  static NodeProcess launch(Map<String, String> environment, Path dataDir, String... options)
      throws IOException {
    List<String> launcher =
        List.of(
            "env", "SORCHA_PEER_BUILD=never", Checkout.root().resolve("sorcha-peer").toString());
    return start(line -> line.startsWith("ready"), launcher, environment, dataDir, options);
  }

  private static NodeProcess start(
      Predicate<String> last,
      List<String> program,
      Map<String, String> environment,
      Path dataDir,
      String... options)
      throws IOException {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("run", "--data-dir", dataDir.toString()));
    List<String> given = Arrays.asList(options);
    DEFAULTS.forEach((option, value) -> {
      if (!given.contains(option)) {
        command.addAll(List.of(option, value));
      }
    });
    command.addAll(given);
    Process process =
        heedingHangUps(command)
            // Like the start script.
            .withDefault("MALLOC_ARENA_MAX", "1")
            .withDefault("MALLOC_MMAP_THRESHOLD_", "524288")
            .withDefault("MALLOC_TRIM_THRESHOLD_", "8388608")
            .with(environment)
            .start();
    NodeProcess node = new NodeProcess(dataDir, process);
    BufferedReader reader =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String line = reader.readLine();
    while (line != null) {
      node.lines.add(line);
      Blamed.read(line);
      if (last.test(line)) {
        break;
      }
      line = reader.readLine();
    }
    // Reads the further output, which would otherwise fill the pipe and block the node.
    Thread.ofVirtual().start(() -> readOn(reader));
    return node;
  }

  /** Prepares a command that receives SIGHUP even if the tests run under {@code nohup}. */
  static Command heedingHangUps(List<String> command) throws IOException {
    Path status = Path.of("/proc/self/status");
    // The last hexadecimal digit of the mask is odd if SIGHUP is ignored, which children inherit.
    boolean ignored =
        Files.exists(status)
            && Files.readAllLines(status).stream()
                .anyMatch(line -> line.matches("SigIgn:.*[13579bdf]"));
    List<String> prefix = ignored ? List.of("env", "--default-signal=HUP") : List.of();
    return Command.of(prefix, command);
  }

  private static void readOn(BufferedReader reader) {
    try {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        Blamed.read(line);
      }
    } catch (IOException killed) {
      // The process has ended.
    }
  }

  /** Returns the output up to the end of the start. */
  public String output() {
    return String.join("\n", lines);
  }

  /** Returns the process ID. */
  long pid() {
    return process.pid();
  }

  /** A figure of Linux about the process, in bytes. */
  long memory(String name) throws IOException {
    String status = Files.readString(Path.of("/proc", Long.toString(pid()), "status"));
    return Long.parseLong(status.replaceFirst("(?s).*" + name + ":\\s*(\\d+) kB.*", "$1")) * 1_024;
  }

  /** Returns the size of the objects that survive a full collection, which pauses the node. */
  long liveBytes() {
    String output =
        Command.of(Command.jdkProgram("jcmd"), pid(), "GC.class_histogram").run().output();
    Matcher total = Pattern.compile("(?m)^Total +\\d+ +(\\d+)").matcher(output);
    if (!total.find()) {
      throw new AssertionError("jcmd printed no histogram: " + output);
    }
    // The collector marks the gaps between objects with fillers, which are free space.
    Matcher fillers = Pattern.compile("(\\d+) +\\[Ljdk.internal.vm.FillerElement").matcher(output);
    return Long.parseLong(total.group(1)) - (fillers.find() ? Long.parseLong(fillers.group(1)) : 0);
  }

  public boolean isReady() {
    return process.isAlive() && output().contains("\nready");
  }

  public int exitCode() throws InterruptedException {
    return exitCode(30);
  }

  private int exitCode(int seconds) throws InterruptedException {
    if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
      throw new AssertionError("still running: " + output());
    }
    return process.exitValue();
  }

  /** Returns a client of the local API, whose paths begin at the root. */
  ApiClient client() throws IOException {
    return ApiClient.at(api()).withToken(token()).keepAlive();
  }

  /** Submits bytes over the local API and returns the status. */
  public int submit(byte[] body) throws IOException, InterruptedException {
    return client().post("/api/v1/transactions", body).statusCode();
  }

  /** Returns the answer of the local API at this path. */
  String get(String path) throws IOException, InterruptedException {
    return client().get(path).body();
  }

  /** Returns the answer of the local API to this content. */
  String post(String path, HttpRequest.BodyPublisher content)
      throws IOException, InterruptedException {
    ApiClient client = client();
    return client.send(client.request(path).POST(content)).body();
  }

  /** Returns the address of the API. */
  String api() throws IOException {
    return fact("api");
  }

  /** Returns the address of the API over gRPC. */
  String grpcApi() throws IOException {
    return fact("apiGrpc");
  }

  /** Returns the address of the metrics. */
  String telemetry() throws IOException {
    return fact("telemetry");
  }

  /** Returns the address for peers. */
  public String peerAddress() throws IOException {
    return fact("peer");
  }

  private String fact(String name) throws IOException {
    String file = Files.readString(dataDir.resolve("node.json"));
    return file.replaceFirst("(?s).*\"" + name + "\"\\s*:\\s*\"([^\"]+)\".*", "$1");
  }

  /** Returns the token of the API. */
  String token() throws IOException {
    return ApiClient.token(dataDir);
  }

  /** Kills the process, like {@code kill -9}. */
  public void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /** Stops the process, like {@code kill}. Returns the exit code. */
  public int stop() throws InterruptedException {
    return stop(30);
  }

  /** Stops the process, with this time limit for the JVM's final writes. */
  int stop(int seconds) throws InterruptedException {
    // Uses the handle, because Process.destroy would close the pipe before the last output.
    process.toHandle().destroy();
    return exitCode(seconds);
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
