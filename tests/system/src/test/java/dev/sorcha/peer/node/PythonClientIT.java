package dev.sorcha.peer.node;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.nio.file.Path;
import java.time.Duration;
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
    Command.of(python, "-B", "-m", "pytest", "--basetemp=pytest")
        .arguments(Checkout.file("client-python/tests"))
        .in(root)
        .with("SORCHA_PEER", root.resolve("bin/sorcha-peer"))
        .timeout(Duration.ofMinutes(12))
        .succeed();
  }
}
