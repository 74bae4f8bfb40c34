package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The monitoring commands count messages, not the envelopes that carry them. */
@Tag("system")
final class MessageCountsIT {

  private final Members members = new Members(Duration.ofDays(90));

  @RegisterExtension final TestNetwork network = members.network;
  @TempDir Path folder;

  private String run(String command) {
    CommandRun run = CommandRun.of(network.node(0), command);
    return run.out() + run.err();
  }

  private void await(String command, String pattern) {
    network.await(
        () -> Pattern.compile(pattern).matcher(run(command)).find(),
        () -> "no " + pattern + " in:\n" + run(command));
  }

  private void publishPrices(int count) throws IOException {
    Path lines = Files.writeString(folder.resolve("prices"), "100\n".repeat(count));
    CommandRun run =
        CommandRun.of(network.node(0), "publish", "prices", "--lines", lines.toString());
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  @Test
  void backlogOfAStoppedMemberIsCountedInMessages() throws IOException {
    TestNode shop = network.join();
    network.awaitLinked();
    publishPrices(2);
    await("status", "all 2 messages confirmed");
    await("members", "member-1 +\\w+ +\\w+ +0 +0 ");
    shop.peer().close();

    publishPrices(500);
    network.node(0).submit(new byte[] {1});

    // The shop may have stopped before it reported that it had read the first two.
    await("members", "member-1 .* 50[012] msg \\+ 1 tx ");
    await("status", "500 messages and 1 transaction on their way");
    await("outbox", "500 messages and 1 transaction");

    network.restart(1);
    await("status", "all 502 messages and 1 transaction confirmed");
  }
}
