package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests of {@code client-python} against the package as pip installs it from Git. */
@Tag("system")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class PythonClientIT {

  @Test
  void packageFromAGitUrlPassesItsOwnTests(@TempDir Path root) throws Exception {
    Path python = PythonPackage.installFromGitIn(root);
    InstalledProgram.in(root.resolve("bin"));
    Path output = root.resolve("output");
    String tests = Checkout.file("client-python/tests").toString();
    ProcessBuilder builder =
        new ProcessBuilder(python.toString(), "-B", "-m", "pytest", "--basetemp=pytest", tests)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("SORCHA_PEER", root.resolve("bin/sorcha-peer").toString());

    Process pytest = builder.start();
    try {
      boolean passed = pytest.waitFor(12, TimeUnit.MINUTES) && pytest.exitValue() == 0;
      assertThat(passed).as("success after printing:%n%s", Files.readString(output)).isTrue();
    } finally {
      List<ProcessHandle> children = pytest.descendants().toList();
      pytest.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
