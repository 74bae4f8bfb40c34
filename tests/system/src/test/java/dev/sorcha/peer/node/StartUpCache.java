package dev.sorcha.peer.node;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A cache of loaded and linked classes, as {@code ./sorcha-peer} uses, which halves the processor
 * time of a start. A node that starts and stops creates it once per build.
 */
public final class StartUpCache {

  private static final Path FILE = Path.of("target", "tests-node.aot").toAbsolutePath();

  /** Time limit; a machine that runs other tests needs half a minute. */
  private static final int MAX_SECONDS = 180;

  private static NodeProcess.@Nullable Program chosen;
  private static NodeProcess.@Nullable Program launched;

  private StartUpCache() {}

  /** Returns the command line of {@link #program}, without the program's arguments. */
  public static List<String> command() throws IOException {
    return program().command();
  }

  /** Returns the program with the cache if the node was packaged, otherwise without. */
  static synchronized NodeProcess.Program program() throws IOException {
    if (chosen == null) {
      chosen = cached(NodeProcess.Program.PLAIN, FILE).orElse(NodeProcess.Program.PLAIN);
    }
    return chosen;
  }

  /**
   * Returns the program as the start script runs it. Its cache has the script's training, which
   * makes it a quarter larger than that of an idle start.
   */
  static synchronized NodeProcess.Program asLaunched() throws IOException {
    if (launched == null) {
      NodeProcess.Program program =
          NodeProcess.Program.AS_INSTALLED
              .packaged()
              .orElseThrow(() -> new AssertionError("no jars: run the test with mvn verify"));
      launched = withCache(program, train(program));
    }
    return launched;
  }

  /** Makes a new cache every time, because the JVM silently ignores one of an earlier build. */
  private static Path train(NodeProcess.Program program) throws IOException {
    Path caches = FILE.resolveSibling("launched-caches");
    Command.of("bash", "-c", ". package/launch.sh; . build/train.sh; train \"$@\"", "train")
        .arguments(Command.JAVA, Checkout.file("package/jvm"), caches)
        .in(Checkout.root())
        .with("CLASSPATH", program.classPath())
        .timeout(Duration.ofSeconds(2L * MAX_SECONDS))
        .succeed();
    return caches.resolve("node.aot");
  }

  private static NodeProcess.Program withCache(NodeProcess.Program program, Path file) {
    return program.with("-XX:AOTCache=" + file, "-Xlog:aot*=off", "-Xlog:cds*=off");
  }

  private static Optional<NodeProcess.Program> cached(NodeProcess.Program program, Path file)
      throws IOException {
    Optional<NodeProcess.Program> packaged = program.packaged();
    return packaged.isPresent() && isMade(packaged.get(), file)
        ? Optional.of(withCache(packaged.get(), file))
        : Optional.empty();
  }

  static synchronized boolean isUsed() {
    return chosen != null && !chosen.equals(NodeProcess.Program.PLAIN);
  }

  private static boolean isMade(NodeProcess.Program program, Path file) throws IOException {
    Files.createDirectories(file.getParent());
    // Several test processes may run at once.
    try (FileChannel turn =
        FileChannel.open(
            file.resolveSibling(file.getFileName() + ".lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      var _ = turn.lock();
      if (!isCurrent(program, file)) {
        Files.deleteIfExists(file);
        Path folder = Files.createTempDirectory("sorcha-peer-training");
        try (NodeProcess node =
            NodeProcess.run(program.with("-XX:AOTCacheOutput=" + file), folder.resolve("node"))) {
          if (node.isReady()) {
            node.stop(MAX_SECONDS);
          }
        } catch (InterruptedException stopped) {
          Thread.currentThread().interrupt();
        }
      }
      return Files.exists(file);
    }
  }

  private static boolean isCurrent(NodeProcess.Program program, Path file) throws IOException {
    if (!Files.exists(file)) {
      return false;
    }
    FileTime made = Files.getLastModifiedTime(file);
    for (String jar : program.classPath().split(File.pathSeparator, -1)) {
      if (Files.getLastModifiedTime(Path.of(jar)).compareTo(made) > 0) {
        return false;
      }
    }
    return true;
  }
}
