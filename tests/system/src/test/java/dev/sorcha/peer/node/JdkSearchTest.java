package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs {@code build/jdk.sh} with only the programs and JDKs of a temporary home folder. It asks for
 * version 90, so that the machine's own JDKs do not count.
 */
final class JdkSearchTest {

  @TempDir Path home;

  @BeforeEach
  void pretendToBeLinux() throws IOException {
    program("bin/uname", "[ \"$1\" = -m ] && echo x86_64 || echo Linux");
  }

  @Test
  void prefersTheNeededVersionToALaterDefault() throws Exception {
    program("bin/mvn", "");
    jdk("default", 92);
    jdk("Library/Java/JavaVirtualMachines/temurin.jdk/Contents/Home", 90);

    assertThat(search()).endsWith("/temurin.jdk/Contents/Home\n0");
  }

  @Test
  void takesALaterVersionButNoEarlierOne() throws Exception {
    program("bin/mvn", "");
    jdk("default", 89);
    jdk(".jdks/later", 92);

    assertThat(search()).endsWith("/.jdks/later\n0");
  }

  @ParameterizedTest
  @CsvSource({
    "apt-get, apt-get install openjdk-90-jdk-headless",
    "dnf, dnf install java-90-openjdk-devel",
    "pacman, pacman -S jdk90-openjdk"
  })
  void oneMessageHasTheCommandsForEverythingMissing(String manager, String jdk) throws Exception {
    program("bin/" + manager, "");
    program("bin/apt-cache", "");

    assertThat(search())
        .containsSubsequence("JDK 90 and Maven", "are missing", jdk, "Unpack Maven from")
        .endsWith("\n78");
  }

  @Test
  void debianWithoutSuchAJdkIsToldHowToDownloadOne() throws Exception {
    program("bin/mvn", "");
    program("bin/apt-get", "");
    program("bin/apt-cache", "exit 100");

    assertThat(search())
        .contains("JDK 90 is missing", "install curl", "/90/ga/linux/x64/", "tar -xz -C ~/.jdks")
        .doesNotContain("Maven");
  }

  @Test
  void mavenThatIsTooOldCountsAsMissing() throws Exception {
    jdk("default", 90);
    program("bin/apt-get", "");
    program("bin/readlink", "echo \"$2\"");
    program("bin/mvn", "");
    program("lib/maven-core-3.9.16.jar", "");

    assertThat(search())
        .contains("Maven (3.10 or later) is missing", "Unpack Maven from")
        .doesNotContain("apt-get");
  }

  @Test
  void mavenWithATwoDigitMinorVersionIsNewEnough() throws Exception {
    jdk("default", 90);
    program("bin/readlink", "echo \"$2\"");
    program("bin/mvn", "");
    program("lib/maven-core-3.10.3.jar", "");

    assertThat(search()).endsWith("/default\n0");
  }

  @Test
  void macOsIsToldToUseHomebrew() throws Exception {
    program("bin/uname", "echo Darwin");

    assertThat(search()).containsSubsequence("brew install openjdk@90", "brew install maven");
  }

  private void jdk(String folder, int version) throws IOException {
    program(folder + "/bin/javac", "");
    Files.writeString(home.resolve(folder + "/release"), "JAVA_VERSION=\"" + version + ".0.1\"\n");
  }

  private void program(String path, String script) throws IOException {
    Path file = home.resolve(path);
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, "#!/bin/sh\n" + script).toFile().setExecutable(true))
        .isTrue();
  }

  /** Returns the output, and the exit code as its last line. */
  private String search() throws Exception {
    String script =
        "set -euo pipefail; PATH=$HOME/bin; . build/jdk.sh; jdk_needed=90; find_jdk_and_maven; echo"
            + " $jdk";
    Command bash = Command.of("bash", "-c", script).in(Checkout.root()).without(".*");
    Command.Ended ended = bash.with("HOME", home).with("JAVA_HOME", home.resolve("default")).run();
    return ended.output() + ended.exitCode();
  }
}
