package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** What a service manager sees of a node that joins a private network at its start. */
@Tag("system")
final class JoinProcessIT {

  @TempDir private Path root;
  private String config = "";

  @BeforeEach
  void askNoOutsideServer() throws IOException {
    config =
        Files.writeString(
                root.resolve("quiet.yaml"),
                "NetworkAddress: {StunServers: [], HttpLookupServices: [], PortMapping: false}")
            .toString();
  }

  @Test
  void malformedInvitationEndsTheProcessWith78() throws Exception {
    try (NodeProcess node =
        NodeProcess.run(root.resolve("lab"), "--config", config, "--join", "acme:AQIDBAUGBwgJ")) {
      assertThat(node.exitCode()).isEqualTo(78);
      assertThat(node.output()).contains("FAIL").doesNotContain("did not finish");
    }
  }

  @Test
  void nodeWaitsForItsAuthorityAndCanBeStoppedMeanwhile() throws Exception {
    Path first = root.resolve("first");
    Networks.create(first, "acme", "first", List.of(), false, "", Duration.ofDays(1));
    String invitation;
    String port = Integer.toString(Ports.unused());
    try (NodeProcess authority = NodeProcess.run(first, "--config", config, "--port", port)) {
      String response =
          authority.post(
              "/api/v1/network/invitations", BodyPublishers.ofString("{\"name\":\"lab\"}"));
      invitation = JsonMapper.shared().readTree(response).required("invitation").asString();

      assertThat(authority.stop()).isZero();
    }

    try (NodeProcess stopped = waiting(invitation)) {
      assertThat(stopped.stop(8)).isZero();
    }
    try (NodeProcess patient = waiting(invitation);
        NodeProcess _ = NodeProcess.run(first, "--config", config, "--port", port)) {
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> Files.exists(root.resolve("lab/node.json")));
      assertThat(patient.get("/api/v1/network")).contains("\"name\":\"lab\"");
    }
  }

  private NodeProcess waiting(String invitation) throws IOException {
    NodeProcess node =
        NodeProcess.runUntil(
            "join",
            StartUpCache.program(),
            root.resolve("lab"),
            "--config",
            config,
            "--join",
            invitation);
    assertThat(node.output())
        .containsPattern("join +wait .*keeps trying")
        .doesNotContain(invitation);
    return node;
  }
}
