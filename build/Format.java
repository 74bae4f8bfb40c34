import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Runs google-java-format over every Java file of the project, in one JVM.
 *
 * <p>{@code Format check ROOT} fails when a file is not formatted and names the command that
 * corrects it; {@code Format fix ROOT} corrects it. The parent pom runs this; ROOT is its folder.
 *
 * <p>A file that is older than the last complete pass, whose time {@code target/formatted} has, is
 * left out.
 */
public final class Format {
  /** The folders that hold sources; generated code is in target, which is left out. */
  private static final List<String> SOURCES =
      List.of(
          "build",
          "bench/interfaces",
          "package/image",
          "core/src",
          "client/src",
          "adapters",
          "node/src",
          "app/src",
          "testkit/src",
          "sinks/src",
          "sim/src",
          "examples/ledger/src",
          "tests");

  private Format() {}

  public static void main(String[] args) throws IOException {
    boolean fix =
        switch (args[0]) {
          case "check" -> false;
          case "fix" -> true;
          default ->
              throw new IllegalArgumentException("mode: " + args[0] + " (expected: check or fix)");
        };
    List<String> command = new ArrayList<>();
    if (fix) {
      command.add("--replace");
    } else {
      command.addAll(List.of("--dry-run", "--set-exit-if-changed"));
    }
    Path root = Path.of(args[1]);
    Path pass = root.resolve("target/formatted");
    long last = Math.max(0, pass.toFile().lastModified());
    // Another formatter, or other folders.
    if (last < root.resolve("pom.xml").toFile().lastModified()
        || last < root.resolve("build/Format.java").toFile().lastModified()) {
      last = 0;
    }
    long began = System.currentTimeMillis();
    int files = 0;
    for (String folder : SOURCES) {
      for (Path file : javaFiles(root.resolve(folder))) {
        if (file.toFile().lastModified() >= last) {
          command.add(file.toString());
          files++;
        }
      }
    }
    if (files == 0) {
      System.out.println("no Java file has changed since the last pass");
      return;
    }
    ToolProvider formatter = ToolProvider.findFirst("google-java-format").orElseThrow();
    int result = formatter.run(System.out, System.err, command.toArray(String[]::new));
    System.out.flush();
    if (result != 0) {
      System.err.println(
          fix
              ? "The files named above cannot be parsed."
              : "The files named above are not formatted. Run: ./verify --format");
      System.exit(1);
    }
    Files.createDirectories(pass.getParent());
    Files.writeString(pass, "");
    // A file that somebody saved meanwhile is looked at again.
    Files.setLastModifiedTime(pass, FileTime.fromMillis(began));
    System.out.println((fix ? "formatted " : "format checked: ") + files + " changed files");
  }

  private static List<Path> javaFiles(Path folder) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .filter(file -> !folder.relativize(file).toString().contains("/target/"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
