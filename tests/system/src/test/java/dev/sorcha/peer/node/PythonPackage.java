package dev.sorcha.peer.node;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Installs the package of {@code client-python} without a package index. Its build backend and
 * aiohttp are Debian's, which {@code build/tools.sh} installs.
 */
public final class PythonPackage {

  /** Debian's packages serve this interpreter, which may not be the first on the path. */
  static final String SYSTEM_PYTHON = "/usr/bin/python3";

  private PythonPackage() {}

  /** Builds a wheel, installs it in a new virtual environment, and returns the interpreter. */
  public static Path installIn(Path folder) throws IOException {
    Path python = createEnvironment(folder);
    Path wheels = folder.resolve("wheels");
    pip(python, "wheel", "--no-deps", "-w", wheels.toString(), sources().toString());
    pip(python, "install", "--find-links", wheels.toString(), "sorcha-peer");
    return python;
  }

  /** Does the same from the Git URL of a new repository with the package's present files. */
  static Path installFromGitIn(Path folder) throws IOException {
    Path python = createEnvironment(folder);
    Path repository = folder.resolve("repository");
    copyTo(repository.resolve("client-python"));
    Command.of("git", "init", "-q").in(repository).succeed();
    Command.of("git", "add", ".").in(repository).succeed();
    Command.of("git", "-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "-qm", "a")
        .in(repository)
        .succeed();
    pip(python, "install", "git+file://" + repository + "#subdirectory=client-python");
    return python;
  }

  /** Copies the files that {@code build/package} puts into the tarball. */
  static void copyTo(Path target) throws IOException {
    Path code = Files.createDirectories(target.resolve("src/sorcha_peer"));
    for (String name : List.of("pyproject.toml", "README.md")) {
      Files.copy(sources().resolve(name), target.resolve(name));
    }
    try (Stream<Path> files = Files.list(sources().resolve("src/sorcha_peer"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, code.resolve(file.getFileName()));
      }
    }
  }

  private static Path sources() {
    return Checkout.file("client-python");
  }

  private static Path createEnvironment(Path folder) throws IOException {
    Command.of(SYSTEM_PYTHON, "-m", "venv", "--system-site-packages", "--without-pip", "venv")
        .in(Files.createDirectories(folder))
        .succeed();
    return folder.resolve("venv/bin/python");
  }

  private static void pip(Path python, String action, String... arguments) {
    Command.of(python, "-m", "pip", "--isolated", action)
        .arguments("--no-index", "--no-build-isolation", "--no-cache-dir", List.of(arguments))
        .in(python.resolveSibling("."))
        .succeed();
  }
}
