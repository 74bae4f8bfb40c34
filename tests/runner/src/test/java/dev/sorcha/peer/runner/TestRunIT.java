package dev.sorcha.peer.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs the nested classes in real JVMs. No kind of failure may look like a pass. */
@Tag("system")
final class TestRunIT {

  @TempDir Path module;

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private List<String> reruns = List.of();
  private List<String> jvmOptions = List.of();
  private Duration timeout = Duration.ofMinutes(2);
  private boolean skipsFail = true;

  static final class FailsOnce {
    @Test
    void run() throws IOException {
      System.out.println("a line of output");
      assertThat(new File("tried").createNewFile()).as("the first attempt").isFalse();
    }
  }

  static final class FailsAfterItsTests {
    @Test
    void run() {}

    @AfterAll
    static void check() {
      Assertions.fail("the final check");
    }
  }

  static final class Exits {
    @Test
    void run() {
      Runtime.getRuntime().halt(0);
    }
  }

  static final class Hangs {
    @Test
    void run() throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  @TestMethodOrder(MethodOrderer.MethodName.class)
  static final class FailsAndThenHangs {
    @Test
    void first() {
      Assertions.fail("the cause");
    }

    @Test
    void second() throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  static final class LacksAProgram {
    @BeforeAll
    static void check() {
      Assumptions.abort("a program is missing");
    }

    @Test
    void run() {}
  }

  @Test
  void failureOfAnUnlistedClassIsFinalAndPrintedInFull() throws Exception {
    assertThat(passes(FailsOnce.class)).isFalse();

    assertThat(printed.toString(UTF_8))
        .contains("FailsOnce.run", "the first attempt", "TestRunIT.java:", "a line of output")
        .contains("0 passed, 1 failed");
  }

  @Test
  void listedClassRunsAgainAndIsNamed() throws Exception {
    reruns = List.of("# a comment", "", FailsOnce.class.getName() + ": It is a fixture.");

    assertThat(passes(FailsOnce.class)).isTrue();
    assertThat(printed.toString(UTF_8)).contains("RERUN", "1 passed, 0 failed");
  }

  @Test
  void rerunWithoutAReasonIsRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> Reruns.parse(List.of("a.SomeIT: ")));
  }

  @Test
  void failuresOutsideATestCountAndDoNotStopLaterClasses() throws Exception {
    assertThat(passes(Exits.class, FailsAfterItsTests.class)).isFalse();

    assertThat(printed.toString(UTF_8))
        .contains("ended without a result", "the final check", "1 passed, 2 failed");
  }

  @Test
  void jvmThatCannotStartFailsItsClass() throws Exception {
    jvmOptions = List.of("-Xmx1k");

    assertThat(passes(Hangs.class)).isFalse();
    assertThat(printed.toString(UTF_8)).contains("ended without a result", "heap");
  }

  @Test
  void classThatHangsTimesOut() throws Exception {
    timeout = Duration.ofSeconds(2);

    assertThat(passes(Hangs.class)).isFalse();
    assertThat(printed.toString(UTF_8)).contains("timed out after 2 s");
  }

  @Test
  void classThatTimesOutReportsItsEarlierFailures() throws Exception {
    timeout = Duration.ofSeconds(20);

    assertThat(passes(FailsAndThenHangs.class)).isFalse();
    assertThat(printed.toString(UTF_8))
        .contains("FailsAndThenHangs.first", "the cause", "timed out");
  }

  @Test
  void skippedClassFailsOnlyInCi() throws Exception {
    assertThat(passes(LacksAProgram.class)).isFalse();
    assertThat(printed.toString(UTF_8)).contains("LacksAProgram: a program is missing");

    skipsFail = false;
    assertThat(passes(LacksAProgram.class)).isTrue();
  }

  @Test
  void runWithoutTestsFails() throws Exception {
    assertThat(passes()).isFalse();
  }

  private boolean passes(Class<?>... classes) throws Exception {
    Path target = Files.createDirectories(module.resolve("target"));
    Files.writeString(target.resolve("class-path"), System.getProperty("java.class.path"));
    List<String> names = Stream.of(classes).map(Class::getName).toList();
    Suite suite = new Suite(module, Suite.Kind.LAB, "!long", new ConcurrentLinkedQueue<>(names));
    TestRun.Settings settings =
        new TestRun.Settings(target, Reruns.parse(reruns), timeout, jvmOptions, skipsFail);
    return new TestRun(List.of(suite), settings, new PrintStream(printed, true, UTF_8)).run();
  }
}
