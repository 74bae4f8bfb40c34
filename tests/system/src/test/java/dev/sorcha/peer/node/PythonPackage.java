package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
  public static Path installIn(Path folder) throws IOException, InterruptedException {
    Path python = createEnvironment(folder);
    Path wheels = folder.resolve("wheels");
    pip(python, "wheel", "--no-deps", "-w", wheels.toString(), sources().toString());
    pip(python, "install", "--find-links", wheels.toString(), "sorcha-peer");
    return python;
  }

  /** Does the same from the Git URL of a new repository with the package's present files. */
  static Path installFromGitIn(Path folder) throws IOException, InterruptedException {
    Path python = createEnvironment(folder);
    Path repository = folder.resolve("repository");
    copyTo(repository.resolve("client-python"));
    run(repository, List.of("git", "init", "-q"));
    run(repository, List.of("git", "add", "."));
    run(
        repository,
        List.of(
            "git", "-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "-qm", "a"));
    pip(python, "install", "git+file://" + repository + "#subdirectory=client-python");
    return python;
  }

  /** Returns the public names and signatures of the package's sources, one fact per line. */
  public static List<String> publicNames() throws IOException, InterruptedException {
    List<String> command =
        List.of("env", "PYTHONPATH=src", SYSTEM_PYTHON, "-B", "tests/public_names.py");
    return run(sources(), command).lines().toList();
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

  private static Path createEnvironment(Path folder) throws IOException, InterruptedException {
    run(
        Files.createDirectories(folder),
        List.of(SYSTEM_PYTHON, "-m", "venv", "--system-site-packages", "--without-pip", "venv"));
    return folder.resolve("venv/bin/python");
  }

  private static void pip(Path python, String action, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(python.toString(), "-m", "pip", "--isolated"));
    command.addAll(List.of(action, "--no-index", "--no-build-isolation", "--no-cache-dir"));
    command.addAll(List.of(arguments));
    run(python.resolveSibling("."), command);
  }

  private static String run(Path folder, List<String> command)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s printed:%n%s", command, output).isZero();
    return output;
  }
}
