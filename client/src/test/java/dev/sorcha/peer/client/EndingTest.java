package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program that ends with waiting messages sends them, or says that it could not. */
@Tag("system")
@Timeout(180)
final class EndingTest {

  private static final String RECEIPT =
      """
      {"topics":[{"published":[{"envelope":"ab","epoch":"e","firstNumber":1,"count":1,"already":false}]}]}
      """;

  @TempDir Path folder;

  /** Leaves a message lingering, and ends as its second argument says. */
  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws Exception {
      PeerClient peer = PeerClient.builder().api(URI.create(arguments[0])).token("token").build();
      if (arguments[1].equals("warm return")) {
        // On a busy machine, a first request can take longer than the client waits at the exit.
        peer.topic("t").publish(new byte[1]).toCompletableFuture().join();
      }
      var _ =
          peer.topic("t")
              .withLinger(Duration.ofHours(1))
              .publish(new byte[1])
              .toCompletableFuture();
      if (arguments[1].equals("interrupted close")) {
        Thread main = Thread.currentThread();
        Retrier.daemon("interrupter", () -> interruptWaits(main)).start();
        peer.close();
      }
    }

    private static void interruptWaits(Thread thread) {
      while (thread.isAlive()) {
        if (thread.getState() == Thread.State.TIMED_WAITING) {
          thread.interrupt();
        }
        LockSupport.parkNanos(10_000_000);
      }
    }
  }

  private String errorsOf(FakeNode node, String ending) throws Exception {
    Path errors = folder.resolve("errors");
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                node.address().toString(),
                ending)
            .redirectError(errors.toFile())
            .start();
    try {
      assertThat(program.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(program.exitValue()).as(Files.readString(errors)).isZero();
      return Files.readString(errors);
    } finally {
      program.destroyForcibly();
    }
  }

  @Test
  void programThatEndsWithoutClosingSendsWhatLingers() throws Exception {
    try (FakeNode node = new FakeNode((exchange, _) -> FakeNode.say(exchange, 200, RECEIPT))) {
      errorsOf(node, "warm return");

      assertThat(node.requests).hasSize(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"return", "interrupted close"})
  void messagesThatTheNodeHasNotTakenAreReported(String ending) throws Exception {
    try (FakeNode node = new FakeNode((exchange, _) -> FakeNode.refuse(exchange, 503, "BUSY"))) {
      assertThat(errorsOf(node, ending)).containsOnlyOnce("1 messages or transactions");
    }
  }
}
