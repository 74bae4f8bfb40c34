package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.support.ApiClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A disk that neither completes nor fails its writes, as during a snapshot. Needs Linux and root.
 */
@Tag("system")
@Tag("lab")
final class StalledDiskIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  @TempDir Path root;

  @Test
  void nodeOnOneProcessorKeepsAnsweringReportsTheStallAndRecovers() throws Exception {
    assumeThat(LoopDisk.missing()).isEmpty();
    Path config =
        Files.writeString(
            root.resolve("peer.yaml"),
            "NetworkAddress: {StunServers: [], HttpLookupServices: [], PortMapping: false}");
    try (LoopDisk disk = LoopDisk.make(root, 256L << 20);
        NodeProcess node =
            NodeProcess.run(
                StartUpCache.program().with("-XX:ActiveProcessorCount=1"),
                disk.folder().resolve("node"),
                "--config",
                config.toString())) {
      assertThat(node.isReady()).as(node.output()).isTrue();
      List<String> pages =
          List.of(
              node.telemetry() + "/livez",
              node.telemetry() + "/metrics",
              node.api() + "/api/v1/status",
              node.api() + "/api/v1/peers");
      FutureTask<Integer> upload = new FutureTask<>(() -> node.submit(new byte[2 << 20]));

      try (AutoCloseable _ = disk.stall()) {
        Thread.startVirtualThread(upload);
        await().atMost(TIMEOUT).until(() -> status(node, node.telemetry() + "/readyz") == 503);
        for (String page : pages) {
          assertThat(status(node, page)).as(page).isEqualTo(200);
        }
        await()
            .untilAsserted(() -> assertThat(node.get("/api/v1/health")).contains("storage.failed"));
        assertThat(upload).isNotDone();
      }

      assertThat(upload.get(30, TimeUnit.SECONDS)).isEqualTo(202);
      await().until(() -> status(node, node.telemetry() + "/readyz") == 200);
    }
  }

  private static int status(NodeProcess node, String page) throws Exception {
    return ApiClient.at(page).withToken(node.token()).withTimeout(TIMEOUT).get("").statusCode();
  }
}
