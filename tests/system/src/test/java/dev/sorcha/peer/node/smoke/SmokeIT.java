package dev.sorcha.peer.node.smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.support.Checkout;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the packaged program through its launcher, without the libraries of the tests, and makes
 * the calls of the {@link Tour}.
 */
@Tag("system")
final class SmokeIT {

  /** A stack trace, also inside a JSON string, or a class or native library that did not load. */
  private static final Pattern DEFECT =
      Pattern.compile(
          "(\\t|\\\\t)at [\\w.$/]+\\(|ClassNotFoundException|(NoClassDefFound|NoSuchMethod"
              + "|NoSuchField|AbstractMethod|Linkage|UnsatisfiedLink|ExceptionInInitializer)Error");

  @Test
  @Timeout(600)
  void everyCommandRouteAndMethodWorks(@TempDir Path folder) throws Exception {
    Observations seen = new Observations();
    try (Program program = Program.current(folder);
        Tour tour = new Tour(folder, program, seen)) {
      assertAll(
          () -> {
            tour.run();
            assertThat(tour.required())
                .filteredOn(name -> !seen.called.contains(name))
                .as("offered by the product, but without a call in Tour.java")
                .isEmpty();
          },
          () -> assertThat(seen.failures).as("unexpected outcomes").isEmpty(),
          () ->
              assertThat(program.runs())
                  .filteredOn(run -> DEFECT.matcher(run.out() + run.err()).find())
                  .as("processes that reported a defect")
                  .isEmpty());
    }
  }

  /**
   * Some libraries load only on another system or with a certain setting, so no call needs them.
   */
  @Test
  void everyLibraryThatTheJarNamesIsPackaged() throws Exception {
    Path target = Checkout.file("app/target");
    try (DirectoryStream<Path> jars =
            Files.newDirectoryStream(target, "sorcha-peer-app-*[0-9].jar");
        JarFile jar = new JarFile(jars.iterator().next().toFile())) {
      String classPath = jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);

      assertThat(List.of(classPath.split(" ")))
          .hasSizeGreaterThan(50)
          .filteredOn(library -> !Files.exists(target.resolve(library)))
          .as("missing libraries")
          .isEmpty();
    }
  }
}
