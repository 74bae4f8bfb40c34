package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what an operator sees of six real nodes, four of which have a problem. The low disk is a
 * small tmpfs, so the test needs root.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class TroubledNetworkIT {

  private static final int LOW_DISK_NODE = 4;
  private static final LocatorAssertions.ContainsTextOptions EVENTUALLY =
      new LocatorAssertions.ContainsTextOptions().setTimeout(60_000);

  @TempDir Path disk;

  @BeforeEach
  void mount() throws Exception {
    run("mount", "-t", "tmpfs", "-o", "size=128m", "tmpfs", disk.toString());
  }

  @AfterEach
  void unmount() throws Exception {
    run("umount", "--lazy", disk.toString());
  }

  private static void run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s: %s", List.of(command), output).isZero();
  }

  private PrivateNodes firstNode() {
    return new PrivateNodes((number, changes) -> {
      if (number == LOW_DISK_NODE) {
        changes.queueFile = disk.resolve("tx_queue.db");
      }
    });
  }

  /** Leaves less than the eighth of a small disk that a node needs. */
  private void fillDisk() throws Exception {
    long bytes = Files.getFileStore(disk).getUsableSpace() - 12_000_000;
    run("fallocate", "--length", Long.toString(bytes), disk.resolve("filler").toString());
  }

  @Test
  void firstScreenOfAnotherMemberNamesEachProblem() throws Exception {
    try (Chromium chromium = Chromium.start();
        PrivateNodes nodes = firstNode()) {
      TestNode observer = nodes.admit("office");
      TestNode killed = nodes.admit("warehouse");
      TestNode cutOff = nodes.admit("ship");
      TestNode lowDisk = nodes.admit("lab");
      TestNode stuck = nodes.admit("accounts");
      nodes.network().awaitLinked();
      Page page = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT)).newPage();
      page.navigate(BrowserNodes.running(observer).signInLink().orElseThrow().toString());
      assertThat(page.locator("main")).containsText("Nobody", EVENTUALLY);
      assertThat(page.locator(".who-name")).hasText("office");
      page.locator(".nav >> text=Topology").click();
      assertThat(page.locator("main")).containsText("6 members with 15 links", EVENTUALLY);
      page.locator(".nav >> text=Overview").click();
      Peer application = stuck.connect();
      var _ =
          application
              .subscriber("billing")
              .consume(_ -> {
                throw new IllegalStateException("the application's database is down");
              });
      nodes
          .network()
          .await(() -> !application.subscribers().toCompletableFuture().join().isEmpty());

      long began = System.nanoTime();
      nodes.network().kill(killed.number());
      nodes.network().partition(cutOff.number());
      fillDisk();
      nodes.first().submit(new byte[] {1});

      Map<TestNode, String> problems = new LinkedHashMap<>();
      problems.put(lowDisk, "Disk is almost full");

      problems.put(stuck, "billing");
      assertThat(listed(page, killed)).containsText("Gone", EVENTUALLY);
      assertThat(listed(page, cutOff)).containsText(Pattern.compile("Silent|Gone"), EVENTUALLY);
      problems.forEach((node, problem) -> {
        assertThat(row(page, node)).containsText(problem, EVENTUALLY);
        System.out.printf(
            Locale.ROOT,
            "'%s' is shown after %.1f s%n",
            problem,
            (System.nanoTime() - began) / 1e9);
      });
      assertThat(row(page, lowDisk)).containsText("lab " + lowDisk.id().substring(0, 10));
      assertThat(page.locator(".to-do")).containsText("warehouse", EVENTUALLY);
      assertThat(page.locator(".to-do")).containsText("ship", EVENTUALLY);
      assertThat(page.locator(".tabs >> text=Need attention")).containsText("4");

      for (int width : List.of(1_280, 390)) {
        page.setViewportSize(width, 844);
        for (ColorScheme theme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
          page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(theme));
          lookAtPages(page, problems, theme.name().toLowerCase(Locale.ROOT) + "-" + width);
        }
      }
      assertThat(chromium.complaints()).isEmpty();
    }
  }

  private static Locator row(Page page, TestNode node) {
    return page.locator(".finding:has([data-member='" + node.id() + "'])").first();
  }

  private static Locator listed(Page page, TestNode node) {
    return page.locator("tr[data-row='" + node.id() + "']");
  }

  private static void lookAtPages(Page page, Map<TestNode, String> problems, String suffix) {
    page.locator(".nav >> text=Overview").click();
    problems.keySet().forEach(node -> assertThat(listed(page, node)).containsText("Warning"));
    assertThat(page.locator("tr[data-row]")).hasCount(6);
    assertThat(page.locator(".finding").first()).isInViewport();
    MockedNode.look(page, "troubled-first-" + suffix);

    page.locator("tr[data-row] a").first().click();
    assertThat(page.locator("main")).containsText("Free disk");
    MockedNode.look(page, "troubled-member-" + suffix);
    page.keyboard().press("g");
    page.keyboard().press("t");
    assertThat(page.locator(".island-title").first()).hasText("Reachable: 4 members");
    MockedNode.look(page, "troubled-topology-" + suffix);
  }
}
