package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.api.grpc.GrpcApi;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.wire.node.v1.ListTopicsRequest;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that one application's connections lock nobody else out. A caller with the same token is
 * the control.
 */
@Timeout(180)
@Tag("system")
final class ConnectionSharesIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String ORDER = "POST /api/v1/topics/orders/messages";
  private static final String WAITING_ORDER = ORDER + "?wait=custody";

  /** More than either API has connections. */
  private static final int TOO_MANY = 700;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final List<Input.CopiesAsked> waits = new CopyOnWriteArrayList<>();

  private final List<ManagedChannel> channels = new ArrayList<>();
  private volatile boolean isLineUp;
  private HttpApi http;
  private GrpcApi grpc;

  @BeforeEach
  void open() throws IOException {
    Path file = node.apis.tokenFile();
    TokenFile.add(file, Grant.of("web", "read,submit", tokenOf("web")));
    TokenFile.add(file, Grant.of("till", "read,submit", tokenOf("till")));
    TokenFile.add(file, Grant.of("admin", "operate", tokenOf("admin")));
    BodyMemory memory = new BodyMemory(1 << 20);
    http = node.apis.http(memory);
    grpc = node.apis.grpc(memory);
    node.core.withhold(
        Input.CopiesAsked.class,
        asked -> {
          waits.add(asked);
          if (isLineUp) {
            confirm(asked);
          }
        });
  }

  private static String tokenOf(String application) {
    return application + "-".repeat(32);
  }

  private void confirm(Input.CopiesAsked asked) {
    node.core.reply(asked, new Report.Copies(asked.id(), true, List.of()));
  }

  @AfterEach
  void restoreLine() {
    isLineUp = true;
    waits.forEach(this::confirm);
  }

  /** Sends a request on a new connection, which stays open. */
  private RawHttp send(String application, String route) throws IOException {
    return node.apis.begin(http, tokenOf(application), route + " HTTP/1.1", "Content-Length: 0");
  }

  private void assertOperatorIsServed() throws IOException {
    try (RawHttp operator = send("admin", "GET /api/v1/log-level")) {
      assertThat(operator.line()).contains(" 200 ");
    }
  }

  private List<RawHttp> startWorkers(int count) throws IOException {
    List<RawHttp> workers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      workers.add(send("web", WAITING_ORDER));
      if (i % 8 == 0) {
        assertOperatorIsServed();
      }
    }
    await().atMost(TIMEOUT).until(() -> waits.size() >= HttpApi.MAX_CONNECTIONS);
    return workers;
  }

  @Test
  void waitsForCopiesBlockOnlyTheirOwnToken() throws Exception {
    startWorkers(TOO_MANY);

    assertOperatorIsServed();
    RawHttp sale = send("till", WAITING_ORDER);
    await().atMost(TIMEOUT).until(() -> waits.getLast().application().equals("till"));
    confirm(waits.getLast());
    assertThat(sale.line()).contains(" 202 ");
    assertThat(send("web", ORDER).rest()).contains(" 503 ", "Retry-After: 1", "BUSY");
  }

  @Test
  void requestsBeyondTheLimitWaitForTheirTurn() throws Exception {
    List<RawHttp> workers = startWorkers(HttpApi.MAX_CONNECTIONS + 64);
    assertThat(waits).hasSize(HttpApi.MAX_CONNECTIONS);

    restoreLine();

    assertThat(workers).map(RawHttp::line).containsOnly("HTTP/1.1 202 Accepted");
  }

  @Test
  void silentConnectionsGiveWayInBothApis() throws Exception {
    for (int i = 0; i < TOO_MANY; i++) {
      node.apis.connect(http.port());
    }
    assertThat(send("till", ORDER).line()).contains(" 202 ");

    for (int i = 0; i < GrpcApi.MAX_CONNECTIONS + 128; i++) {
      // The server's first frame shows that it has accepted the connection.
      node.apis.connect(grpc.port()).awaitInput();
    }
    call("till", newChannel());
  }

  private ManagedChannel newChannel() {
    channels.add(node.apis.channel(grpc));
    return channels.getLast();
  }

  private static void call(String application, ManagedChannel channel) {
    var _ =
        NodeServiceGrpc.newBlockingStub(channel)
            .withInterceptors(Bearer.of(tokenOf(application)))
            .listTopics(ListTopicsRequest.getDefaultInstance());
  }

  @Test
  void grpcConnectionsBlockOnlyTheirOwnToken() {
    for (int i = 0; i < GrpcApi.MAX_CONNECTIONS; i++) {
      call("web", newChannel());
    }

    call("till", newChannel());
    call("admin", newChannel());
    ManagedChannel surplus = newChannel();
    assertThatThrownBy(() -> call("web", surplus)).hasMessageContaining("UNAVAILABLE: BUSY");
    await().atMost(TIMEOUT).until(() -> surplus.getState(false) == ConnectivityState.IDLE);

    channels.getFirst().shutdownNow();
    await().atMost(TIMEOUT).until(() -> grpc.connections() == GrpcApi.MAX_CONNECTIONS + 1);
    call("web", surplus);
  }
}
