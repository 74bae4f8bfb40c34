package dev.sorcha.peer.runner;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Test classes of one module that can share a JVM.
 *
 * @param tags the JUnit tag expression that selects their tests
 * @param waiting the classes that no lane has taken
 */
record Suite(Path module, Kind kind, String tags, Queue<String> waiting) {

  private static final Pattern CLASS_TAG = Pattern.compile("@Tag\\(\"(\\w+)\"\\)");

  /** The kinds of suites, in the order in which they start. */
  enum Kind {
    /** Tests with the tag {@code lab} change the machine's namespaces or disks, and take turns. */
    LAB,
    /** The dashboard's tests share one network and one Chromium. */
    BROWSER,
    /** Classes named {@code *IT}. */
    INTEGRATION,
    /** Classes named {@code *Test}. */
    UNIT,
    /**
     * Tests of the core, the simulator and whole lives use virtual time. They only compute, so they
     * run with a low priority while others wait.
     */
    SIMULATION;

    boolean needsSingleJvm() {
      return this == LAB || this == BROWSER;
    }
  }

  /** Returns the suites of a built module, with the classes whose simple names are selected. */
  static List<Suite> of(Path module, String tags, Predicate<String> selected) throws IOException {
    List<String> units = classes(module, tags, selected.and(name -> name.endsWith("Test")));
    List<String> integrations = classes(module, tags, selected.and(name -> name.endsWith("IT")));
    boolean isPure = module.endsWith("core") || module.endsWith("sim");
    List<Suite> suites = new ArrayList<>();
    Predicate<String> isSimulated = name -> isPure || name.contains(".lifetime.");
    suites.add(of(module, Kind.UNIT, tags, units.stream().filter(isSimulated.negate()).toList()));
    suites.add(of(module, Kind.SIMULATION, tags, units.stream().filter(isSimulated).toList()));
    if (module.endsWith("tests/system")) {
      suites.add(of(module, Kind.LAB, "(" + tags + ") & lab", integrations));
      suites.add(of(module, Kind.INTEGRATION, "(" + tags + ") & !lab", integrations));
    } else {
      Kind kind = module.endsWith("tests/browser") ? Kind.BROWSER : Kind.INTEGRATION;
      suites.add(of(module, kind, tags, integrations));
    }
    suites.removeIf(suite -> suite.waiting.isEmpty());
    return suites;
  }

  private static Suite of(Path module, Kind kind, String tags, List<String> classes) {
    return new Suite(module, kind, tags, new ConcurrentLinkedQueue<>(classes));
  }

  private static List<String> classes(Path module, String tags, Predicate<String> selected)
      throws IOException {
    Path root = module.resolve("src/test/java");
    if (!Files.isDirectory(root)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(file -> file.toString().endsWith(".java") && !isExcluded(file, tags))
          .map(file -> root.relativize(file).toString().replace(File.separatorChar, '.'))
          .map(name -> name.substring(0, name.lastIndexOf('.')))
          .filter(name -> selected.test(ClassResult.simpleName(name)))
          .sorted()
          .toList();
    }
  }

  /**
   * Returns whether a whole class has a tag that an expression such as {@code a & !b} rules out. It
   * saves starting a JVM that finds no test. JUnit decides all other cases.
   */
  private static boolean isExcluded(Path source, String tags) {
    if (tags.contains("|") || tags.contains("(")) {
      return false;
    }
    List<String> terms = List.of(tags.split(" *& *"));
    try (Stream<String> lines = Files.lines(source)) {
      return lines
          .takeWhile(line -> !line.endsWith("{"))
          .map(CLASS_TAG::matcher)
          .anyMatch(tag -> tag.matches() && terms.contains("!" + tag.group(1)));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Returns the class path. As with Maven, integration tests get the jar that users get. */
  List<String> classPath() throws IOException {
    Path target = module.toAbsolutePath().resolve("target");
    Path main = target.resolve("classes");
    if (kind == Kind.INTEGRATION && Files.isDirectory(module.resolve("src/main"))) {
      try (Stream<Path> files = Files.list(target)) {
        main =
            files
                .filter(file -> file.getFileName().toString().matches("sorcha-peer-.*\\d\\.jar"))
                .findFirst()
                .orElse(main);
      }
    }
    String dependencies = Files.readString(target.resolve("class-path")).strip();
    return Stream.concat(
            Stream.of(target.resolve("test-classes"), main)
                .filter(Files::exists)
                .map(Path::toString),
            Stream.of(dependencies.split(File.pathSeparator)))
        .toList();
  }
}
