package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChangeKeyCommandTest {

  private static final String STATUS = "/api/v1/status";
  private static final String QUEUE = "/api/v1/queue";

  @AutoClose private final FakeNode node;
  private final AtomicInteger changes = new AtomicInteger();

  ChangeKeyCommandTest(@TempDir Path folder) throws Exception {
    node = new FakeNode(folder);
    node.answer(STATUS, "{\"id\":\"c0ffee\"}");
    node.handle(
        "/api/v1/network/key",
        exchange -> {
          changes.incrementAndGet();
          FakeNode.json(exchange, 200, "{\"schema\":\"key-change/v1\",\"id\":\"c0ffee\"}");
        });
  }

  private void listBesideThisHub(String role) {
    node.answer(
        "/api/v1/network/members",
        """
        {"self":"aa","members":[{"id":"aa","role":"full"},{"id":"bb","role":"%s"},
         {"id":"cc","role":"full","removed":1}]}
        """
            .formatted(role));
  }

  private static String outbox(int waiting) {
    return "{\"schema\":\"queue/v1\",\"waiting\":" + waiting + ",\"entries\":[]}";
  }

  @Test
  void soleHubDoesNotWaitForItsOutbox() {
    listBesideThisHub("leaf");
    node.answer(QUEUE, outbox(81));

    CommandRun run = CommandRun.of("network", "change-key", "--data-dir", node.folder());

    assertThat(run.exitCode()).isZero();
    assertThat(run.out().lines()).containsExactly("changed  the node starts again as c0ffee");
    assertThat(run.err()).contains("new backup").doesNotContain("waiting");
  }

  @Test
  void urgentChangeNeedsNoOutbox() {
    CommandRun run = CommandRun.of("network", "change-key", "--now", "--data-dir", node.folder());

    assertThat(run.exitCode()).isZero();
    assertThat(changes).hasValue(1);
  }

  @Test
  void commandReturnsOnlyOnceTheNodeRunsWithItsNewKey() {
    AtomicInteger asked = new AtomicInteger();
    node.handle(
        STATUS,
        exchange ->
            FakeNode.json(
                exchange,
                200,
                asked.incrementAndGet() < 3 ? "{\"id\":\"aa\"}" : "{\"id\":\"c0ffee\"}"));

    CommandRun run = CommandRun.of("network", "change-key", "--now", "--data-dir", node.folder());

    assertThat(run.exitCode()).isZero();
    assertThat(asked).hasValue(3);
  }

  @Test
  void keyChangesOnceTheOutboxIsEmpty() {
    listBesideThisHub("full");
    node.answer(QUEUE, outbox(81), outbox(0));

    CommandRun run = CommandRun.of("network", "change-key", "--data-dir", node.folder());

    assertThat(changes).hasValue(1);
    assertThat(run.err()).contains("81 transactions; waiting until it is empty");
  }

  @Test
  void waitKeepsTheKeyIfTheOutboxDoesNotEmpty() {
    listBesideThisHub("full");
    node.answer(QUEUE, outbox(81));

    CommandRun run =
        CommandRun.of("network", "change-key", "--wait=1ms", "--data-dir", node.folder());

    assertThat(run.exitCode()).as(run.err()).isOne();
    assertThat(changes).hasValue(0);
  }
}
