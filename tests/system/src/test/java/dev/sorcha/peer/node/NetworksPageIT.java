package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the first commands of {@code docs/operate/networks.md} in a shell, as they stand there. The
 * second machine is a host of the lab, from which nothing reaches the Internet.
 */
@Tag("system")
@Tag("lab")
final class NetworksPageIT {

  private static final String PAGE = "docs/operate/networks.md";
  private static final String FIRST = "pub1";
  private static final String SECOND = "pub2";

  /** Placeholder on the page for the line that {@code network invite} prints. */
  private static final String INVITATION = "acme:…";

  /** Time until a removal is effective on every connected node. */
  private static final Duration REMOVED_WITHIN = Duration.ofSeconds(10);

  @TempDir Path root;

  @BeforeEach
  void lookForTheLab() {
    NetLab.assumeAvailable();
  }

  @Test
  void printedCommandsCreateANetworkAndRemoveAMember() throws Exception {
    List<String> lines = commands();
    assertThat(lines).hasSize(7);
    InstalledProgram.in(root.resolve("bin"));
    try (NetLab lab = NetLab.up(2)) {
      assertThat(run(lab, FIRST, lines.get(0))).contains("created  network acme");
      start(lab, FIRST, lines.get(1));
      String invitation = run(lab, FIRST, lines.get(2)).strip();
      assertThat(lines.get(3)).contains(INVITATION);
      run(lab, SECOND, lines.get(3).replace(INVITATION, invitation));
      start(lab, SECOND, lines.get(4));
      await()
          .atMost(Nodes.SOON)
          .until(() -> run(lab, SECOND, lines.get(5)).contains("authority, online"));
      assertThat(member(run(lab, SECOND, lines.get(5)))).contains("full", "in 89 d", "this node");

      assertThat(run(lab, FIRST, lines.get(6))).startsWith("removed  lab-2");

      await()
          .atMost(REMOVED_WITHIN)
          .until(() ->
              shell(lab, SECOND, "sorcha-peer health --data-dir ./two")
                  .output()
                  .contains("laptop stolen"));
      assertThat(member(run(lab, FIRST, lines.get(5).replace("./two", "./one"))))
          .contains("removed: laptop stolen");
    }
  }

  /** The commands of the page's first block. */
  private static List<String> commands() throws IOException {
    String page = Checkout.read(PAGE);
    int begin = page.indexOf("```sh\n") + "```sh\n".length();
    return page.substring(begin, page.indexOf("```", begin)).lines().toList();
  }

  private String inFolder(String line) {
    return "cd '%s' && PATH=%s/bin:$PATH && %s".formatted(root, root, line);
  }

  private Command.Ended shell(NetLab lab, String host, String line) {
    return lab.shell(host, inFolder(line));
  }

  private String run(NetLab lab, String host, String line) {
    Command.Ended ended = shell(lab, host, line);
    assertThat(ended.exitCode()).as(line + ": " + ended.errors()).isZero();
    return ended.output();
  }

  /** Starts a node and waits until commands find it, which is later than its port opens. */
  private void start(NetLab lab, String host, String line) {
    lab.spawn(host, host + "-node", "sh", "-c", inFolder(line));
    lab.waitForApi(host);
    String status = line.replace("sorcha-peer run", "sorcha-peer members --certificates");
    await().atMost(Nodes.SOON).until(() -> shell(lab, host, status).exitCode() == 0);
  }

  /** The row of the second member. */
  private static String member(String table) {
    return table.lines().filter(row -> row.startsWith("lab-2 ")).findFirst().orElse("");
  }
}
