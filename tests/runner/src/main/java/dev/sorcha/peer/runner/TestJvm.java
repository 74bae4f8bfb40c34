package dev.sorcha.peer.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.runner.ClassResult.Problem;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.launcher.Launcher;

/** A process that runs classes of one suite, in the folder of their module. */
final class TestJvm {

  /** Most tests end before a concurrent collector has paid off. Only Linux has huge pages. */
  private static final List<String> OPTIONS =
      List.of(
          "-ea",
          "-XX:+UseSerialGC",
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UseTransparentHugePages",
          "--enable-native-access=ALL-UNNAMED",
          "-Dio.netty.leakDetection.level=simple");

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

  /** The unit of the times in {@code /proc}. */
  private static final Duration TICK = Duration.ofMillis(10);

  private final Path folder = Files.createTempDirectory("test-jvm");
  private final Path address = folder.resolve("socket");
  private final Path output = folder.resolve("output");
  private final ServerSocketChannel listener =
      ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final Process process;
  private volatile @Nullable SocketChannel socket;

  TestJvm(Suite suite, List<String> options) throws IOException {
    listener.bind(UnixDomainSocketAddress.of(address));
    process =
        new ProcessBuilder(command(suite, options))
            .directory(suite.module().toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(output.toFile()))
            .start();
    process.getOutputStream().close();
    // A JVM that cannot start never connects.
    var _ = process.onExit().thenRun(this::stopListening);
  }

  private List<String> command(Suite suite, List<String> options) throws IOException {
    List<String> command = new ArrayList<>();
    if (suite.kind() == Suite.Kind.SIMULATION) {
      command.add("nice");
    }
    command.add(jdkProgram("java"));
    command.addAll(OPTIONS);
    // Only the simulator and whole lives run for long enough to repay the optimising compiler.
    if (suite.kind() != Suite.Kind.SIMULATION || suite.module().endsWith("core")) {
      command.add("-XX:TieredStopAtLevel=1");
    }
    command.addAll(options);
    Set<String> classPath = new LinkedHashSet<>(suite.classPath());
    classPath.addAll(List.of(location(Worker.class), location(Launcher.class)));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath)));
    command.addAll(List.of(Worker.class.getName(), address.toString(), suite.tags()));
    return command;
  }

  private static String jdkProgram(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  private static String location(Class<?> type) {
    String url = type.getProtectionDomain().getCodeSource().getLocation().toString();
    return Path.of(URI.create(url)).toString();
  }

  /** Runs a class. A crash or a timeout is its failure, after which this JVM must be stopped. */
  ClassResult run(String className, Duration timeout) throws IOException, InterruptedException {
    List<Problem> failed = new CopyOnWriteArrayList<>();
    FutureTask<ClassResult> call = new FutureTask<>(() -> call(className, failed));
    Thread.startVirtualThread(call);
    String name = ClassResult.simpleName(className);
    try {
      return call.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException ended) {
      failed.add(new Problem(name, "The JVM ended without a result: " + ended.getCause()));
    } catch (TimeoutException hanging) {
      new ProcessBuilder(jdkProgram("jstack"), Long.toString(process.pid()))
          .redirectErrorStream(true)
          .redirectOutput(Redirect.appendTo(output.toFile()))
          .start()
          .waitFor(EXIT_TIMEOUT);
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      failed.add(
          new Problem(
              name,
              "It timed out after %d s. Its output has a thread dump."
                  .formatted(timeout.toSeconds())));
    }
    return new ClassResult(0, List.copyOf(failed), List.of());
  }

  private ClassResult call(String className, List<Problem> failed)
      throws IOException, ClassNotFoundException {
    if (socket == null) {
      socket = listener.accept();
    }
    socket.write(UTF_8.encode(className + "\n"));
    while (true) {
      Object message = new ObjectInputStream(Channels.newInputStream(socket)).readObject();
      if (message instanceof ClassResult result) {
        return result;
      }
      failed.add((Problem) message);
    }
  }

  /** Returns the processor time of this JVM and all that it has started; zero except on Linux. */
  Duration cpuTime() {
    long ticks =
        Stream.concat(Stream.of(process.toHandle()), process.descendants())
            .mapToLong(TestJvm::ticksOf)
            .sum();
    return TICK.multipliedBy(ticks);
  }

  /** Unlike {@link ProcessHandle.Info}, this includes the children that have ended. */
  private static long ticksOf(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
      // The fields after the name begin with the third; utime, stime, cutime and cstime are 14 to
      // 17.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
    } catch (IOException ended) {
      return 0;
    }
  }

  /** Moves what the JVM has printed since the last call into a file. */
  void saveOutput(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    Files.copy(output, file, StandardCopyOption.REPLACE_EXISTING);
    Files.writeString(output, "");
  }

  /** Ends the JVM, and any process that its tests have left behind. */
  void stop() throws IOException, InterruptedException {
    List<ProcessHandle> children = process.descendants().toList();
    stopListening();
    if (socket != null) {
      socket.close();
    }
    if (!process.waitFor(EXIT_TIMEOUT)) {
      process.destroyForcibly();
    }
    children.forEach(ProcessHandle::destroyForcibly);
    for (Path file : List.of(address, output, folder)) {
      Files.delete(file);
    }
  }

  private void stopListening() {
    try {
      listener.close();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
