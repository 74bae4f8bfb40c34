package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries each limit that the manual states for requests, at its value and one above, on one launched
 * node that ends if its small heap runs out.
 */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
final class StatedLimitsIT {

  private static final String OK = "accepted";
  private static final String BAD = "BAD_PARAMETER";
  private static final int MIB = 1 << 20;
  private static final String HASH = TxId.hash(new byte[1]).hex();
  private static final String BAN = "/peers/" + "b".repeat(64) + "/ban";
  private static final String STREAM = "/transactions/stream?subscriber=";

  /** Makes a request with a figure, and returns {@value #OK} or the text of the refusal. */
  private interface Trial {
    String with(int figure) throws Exception;
  }

  private record Limit(String subject, int value, String refusal, Trial trial) {}

  private final List<InputStream> streams = new ArrayList<>();
  private NodeProcess node;

  private List<Limit> limits() {
    return List.of(
        new Limit(
            "bytes of a transaction",
            10 * MIB,
            "TOO_LARGE",
            n -> post("/transactions", new byte[n])),
        new Limit("bytes of a transaction over gRPC", 10 * MIB, "TOO_LARGE", this::submitOverGrpc),
        new Limit(
            "transactions of a batch",
            1_024,
            "TOO_LARGE",
            n -> post("/transactions/batch", batch(n, 8))),
        new Limit(
            "bytes of a batch",
            MIB,
            "TOO_LARGE",
            n -> post("/transactions/batch", batch(1, n - 4))),
        new Limit(
            "hashes to look up",
            1_024,
            "BAD_REQUEST",
            n -> post("/transactions/missing", new byte[32 * n])),
        query("/transactions/batch?limit=", 1_024),
        query("/transactions/batch?wait=", 20),
        query("/queue?limit=", 200),
        query("/peers?limit=", 200),
        query("/events?limit=", 1_000),
        new Limit(
            "seconds to wait for copies",
            20,
            BAD,
            n -> get("/transactions/" + HASH + "/status?wait=custody&seconds=" + n)),
        new Limit("characters of a name", 64, "BAD_SUBSCRIBER", n -> subscribe("n".repeat(n))),
        new Limit(
            "characters of a reason",
            200,
            BAD,
            n ->
                post(
                    "/subscribers/judge/verdicts",
                    "{'hash':'%s','accepted':false,'reason':'%s'}".formatted(HASH, "é".repeat(n)))),
        query(STREAM + "shared&shared=true&prefetch=", 1_024),
        query(STREAM + "shared&shared=true&ackSeconds=", 3_600),
        new Limit(
            "sequences to acknowledge",
            4_096,
            BAD,
            n ->
                post("/subscribers/shared/ack", "{'sequences':" + Collections.nCopies(n, 0) + "}")),
        new Limit(
            "delay of a release",
            3_600_000,
            BAD,
            n -> post("/subscribers/shared/release", "{'sequences':[0],'delayMillis':" + n + "}")),
        new Limit(
            "seconds of a log level",
            86_400,
            BAD,
            n -> post("/log-level", "{'level':'warn','seconds':" + n + "}")),
        new Limit("days of a ban", 3_650, BAD, n -> post(BAN, "{'seconds':" + n * 86_400L + "}")),
        // The other headers take less than the 512 bytes that are left for them.
        new Limit(
            "half KiB of headers",
            16,
            "BAD_REQUEST",
            n -> outcome(client().request("/status").header("Padding", "x".repeat((n - 1) * 512)))),
        new Limit("subscribers", 64, "TOO_MANY_SUBSCRIBERS", this::subscribers),
        new Limit("live streams", 16, "TOO_MANY_STREAMS", this::streams));
  }

  @BeforeAll
  void startNode(@TempDir Path root) throws Exception {
    Path config =
        Files.writeString(
            root.resolve("quiet.yaml"),
            "NetworkAddress: {StunServers: [], HttpLookupServices: [], PortMapping: false}");
    node =
        NodeProcess.run(
            StartUpCache.program().with("-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
            root.resolve("data"),
            "--config",
            config.toString());
    assertThat(node.isReady()).as(node.output()).isTrue();

    assertThat(post("/transactions", new byte[1])).isEqualTo(OK);
    assertThat(subscribe("judge")).isEqualTo(OK);
  }

  @AfterAll
  void stopNode() throws Exception {
    node.close();
  }

  @TestFactory
  Stream<DynamicTest> valueIsAcceptedAndTheNextIsRefused() {
    return DynamicTest.stream(
        limits().stream(),
        Limit::subject,
        limit -> {
          assertThat(limit.trial().with(limit.value())).isEqualTo(OK);
          assertThat(limit.trial().with(limit.value() + 1)).contains(limit.refusal());
          assertThat(get("/status")).isEqualTo(OK);
        });
  }

  private Limit query(String path, int value) {
    return new Limit(path, value, BAD, n -> get(path + n));
  }

  private static byte[] batch(int count, int bytes) {
    ByteBuffer batch = ByteBuffer.allocate(count * (Integer.BYTES + bytes));
    for (int i = 0; i < count; i++) {
      batch.putInt(bytes).putInt(i).put(new byte[bytes - Integer.BYTES]);
    }
    return batch.array();
  }

  private String subscribe(String name) throws Exception {
    return get("/transactions/batch?limit=1&subscriber=" + name);
  }

  /** Fills the node up to this many subscribers. Earlier rows have left three. */
  private String subscribers(int count) throws Exception {
    String last = OK;
    for (int i = 3; i < count && last.equals(OK); i++) {
      last = subscribe("filler-" + i);
    }
    return last;
  }

  /** Opens streams until there are this many. No earlier row has left one of this kind. */
  private String streams(int count) throws Exception {
    while (streams.size() < count) {
      HttpResponse<InputStream> response = client().get("/live", BodyHandlers.ofInputStream());
      if (response.statusCode() != 200) {
        return outcome(response);
      }
      streams.add(response.body());
    }
    return OK;
  }

  private String submitOverGrpc(int bytes) throws IOException {
    ManagedChannel channel =
        Grpc.newChannelBuilder(
                node.grpcApi().replaceFirst(".*//", ""), InsecureChannelCredentials.create())
            .build();
    try {
      var _ =
          NodeServiceGrpc.newBlockingStub(channel)
              .withInterceptors(Bearer.of(node.token()))
              .submit(
                  SubmitRequest.newBuilder()
                      .setData(ByteString.copyFromUtf8("g".repeat(bytes)))
                      .build());
      return OK;
    } catch (StatusRuntimeException refused) {
      return String.valueOf(refused.getMessage());
    } finally {
      channel.shutdownNow();
    }
  }

  private String get(String path) throws Exception {
    return outcome(client().request(path));
  }

  private String post(String path, String json) throws Exception {
    return post(path, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  private String post(String path, byte[] body) throws Exception {
    return outcome(client().posting(path, body));
  }

  private ApiClient client() throws IOException {
    return ApiClient.at(node.api() + "/api/v1").withToken(node.token()).keepAlive();
  }

  private String outcome(HttpRequest.Builder request) throws Exception {
    return outcome(client().send(request, BodyHandlers.ofInputStream()));
  }

  private static String outcome(HttpResponse<InputStream> response) throws IOException {
    try (InputStream body = response.body()) {
      return response.statusCode() < 300
          ? OK
          : new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
