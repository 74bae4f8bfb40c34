package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs large private networks through the launcher. The times are printed and not asserted, because
 * they depend on the machine.
 */
@Tag("long")
final class LargePrivateNetworkIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000})
  void newMemberGetsTheWholeList(int members) throws Exception {
    MemberList.create(root.resolve("first"), members, 0);
    long began = System.nanoTime();
    try (NodeProcess first = NodeProcess.launch(Command.NO_ADDRESS_LOOKUP, root.resolve("first"))) {
      assertThat(first.isReady()).as(first.output()).isTrue();
      report("start with a list of " + members, began, first.pid());
      // A folder that has invitations but has never run looks like an old copy.
      Networks.confirmRestore(root.resolve("first"));
      String response =
          first.post("/api/v1/network/invitations", BodyPublishers.ofString("{\"name\":\"new\"}"));
      String invitation = JsonMapper.shared().readTree(response).required("invitation").asString();

      began = System.nanoTime();
      try (NodeProcess joined =
          NodeProcess.launch(
              Command.NO_ADDRESS_LOOKUP, root.resolve("new"), "--join", invitation)) {
        assertThat(joined.isReady()).as(joined.output()).isTrue();
        await().atMost(TIMEOUT).until(() -> statementsOf("new") == statementsOf("first"));
        report("join and fetch a list of " + members, began, joined.pid());
      }
    }
  }

  private int statementsOf(String node) throws IOException {
    return Files.readAllLines(root.resolve(node).resolve("network/statements")).size();
  }

  @Test
  void demoOfFiftyMembersDeliversEverything() throws Exception {
    long began = System.nanoTime();
    Process demo = demo();
    try {
      await().atMost(TIMEOUT).until(() -> !demo.isAlive() || output().contains("All 50 nodes"));
      report("start of a demo with 50 members", began, demo.pid());

      assertThat(demo.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(demo.exitValue()).as(output()).isZero();
    } finally {
      demo.destroyForcibly();
    }
  }

  @Test
  void demoThatIsStoppedWhileItStartsLeavesNoStackTraceAndNoData() throws Exception {
    Process demo = demo();
    try {
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> countFiles("tx_queue.db") >= 3);
      demo.destroy();

      assertThat(demo.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(output()).doesNotContain("internal error", "Exception");
      assertThat(countFiles("node.key")).isZero();
    } finally {
      demo.destroyForcibly();
    }
  }

  private long countFiles(String name) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.endsWith(name)).count();
    }
  }

  private Process demo() throws IOException {
    return Command.of(Checkout.file("sorcha-peer"), "demo", "--nodes", "50", "--transactions", "20")
        .with("SORCHA_PEER_BUILD", "never")
        .with("SORCHA_PEER_OPTS", "-Djava.io.tmpdir=" + root)
        .start(root.resolve("output"));
  }

  private String output() throws IOException {
    return Files.readString(root.resolve("output"));
  }

  private static void report(String subject, long beganNanos, long pid) {
    Duration cpu =
        ProcessHandle.of(pid).flatMap(it -> it.info().totalCpuDuration()).orElse(Duration.ZERO);
    System.out.printf(
        "measured: %s: %.1f s, %.1f CPU seconds%n",
        subject, (System.nanoTime() - beganNanos) / 1e9, cpu.toMillis() / 1e3);
  }
}
