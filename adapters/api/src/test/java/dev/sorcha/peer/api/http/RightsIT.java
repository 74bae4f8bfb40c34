package dev.sorcha.peer.api.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.api.grpc.CallRights;
import dev.sorcha.peer.api.grpc.GrpcApi;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests each route and each gRPC call with tokens of all rights. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class RightsIT {

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final Map<Right, String> secrets = new EnumMap<>(Right.class);
  private final Path file = node.apis.tokenFile();

  private HttpApi http;
  private GrpcApi grpc;

  @BeforeEach
  void open() throws IOException {
    for (Right right : Right.values()) {
      secrets.put(right, TokenFile.newToken());
      TokenFile.add(file, new Grant(right.word(), Set.of(right), secrets.get(right)));
    }
    http = node.apis.http();
    grpc = node.apis.grpc();
  }

  private static List<Route> routes() throws IOException {
    return Route.all().stream().filter(route -> route.path().startsWith("/api/")).toList();
  }

  @Test
  void tableHasEveryCall() {
    assertThat(NodeServiceGrpc.getServiceDescriptor().getMethods())
        .extracting(MethodDescriptor::getBareMethodName)
        .containsExactlyInAnyOrderElementsOf(CallRights.CALLS.keySet());
  }

  @Test
  void routeRefusesTokensWithoutItsRight() throws Exception {
    for (Route route : routes()) {
      Right needed = route.right().orElseThrow();
      for (Right held : Right.values()) {
        HttpResponse<String> answer = ask(route, held);

        boolean suffices =
            held == needed
                || held == Right.OPERATE
                || (held == Right.SUBMIT && route.path().matches(".*\\{hash}/(status|messages)"));
        assertThat(answer.statusCode() == 403 && !answer.body().contains("READ_ONLY"))
            .as("%s with %s: %s", route, held, answer)
            .isEqualTo(!suffices);
        if (!suffices && !route.method().equals("GET")) {
          assertThat(answer.body())
              .contains("\"MISSING_RIGHT\"", "lacks the right '" + needed.word() + "'");
        }
      }
    }
  }

  /** HEAD asks for the headers of GET, which a stream would never end. */
  private HttpResponse<String> ask(Route route, Right held) throws Exception {
    String method = route.method().equals("GET") ? "HEAD" : route.method();
    String path = route.path().replaceAll("\\{(id|hash)}", "b".repeat(64)).replaceAll("[{}]", "");
    return ApiClient.at(http.uri())
        .withToken(requireNonNull(secrets.get(held)))
        .call(method, path, "{}");
  }

  @Test
  void callRefusesTokensWithoutItsRight() throws Exception {
    ManagedChannel channel =
        node.apis.channel(NettyChannelBuilder.forTarget("dns:///" + grpc.address()));
    for (MethodDescriptor<?, ?> method : NodeServiceGrpc.getServiceDescriptor().getMethods()) {
      Right needed = CallRights.ofCall(method.getBareMethodName());
      for (Right held : Right.values()) {
        boolean suffices =
            held == needed
                || held == Right.OPERATE
                || (held == Right.SUBMIT && "GetStatus".equals(method.getBareMethodName()));
        // A permitted subscription would not end.
        if (!suffices || method.getType() == MethodDescriptor.MethodType.UNARY) {
          Status status = call(channel, method, held);
          assertThat(String.valueOf(status.getDescription()).startsWith("MISSING_RIGHT: "))
              .as("%s with %s: %s", method.getBareMethodName(), held, status)
              .isEqualTo(!suffices);
          assertThat(status.getCode() == Status.Code.PERMISSION_DENIED).isEqualTo(!suffices);
        }
      }
    }
  }

  private Status call(ManagedChannel channel, MethodDescriptor<?, ?> method, Right held)
      throws Exception {
    Bytes bytes = new Bytes();
    ClientCall<byte[], byte[]> call =
        channel.newCall(method.toBuilder(bytes, bytes).build(), CallOptions.DEFAULT);
    CompletableFuture<Status> end = new CompletableFuture<>();

    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        Bearer.headers(requireNonNull(secrets.get(held))));
    call.request(1);
    call.sendMessage(new byte[0]);
    call.halfClose();
    return end.get(30, TimeUnit.SECONDS);
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

    @Override
    public InputStream stream(byte[] bytes) {
      return new ByteArrayInputStream(bytes);
    }

    @Override
    public byte[] parse(InputStream message) {
      return new byte[0];
    }
  }

  @Test
  void sessionHasTheRightsOfItsToken() throws Exception {
    ApiClient anybody = ApiClient.at(http.uri() + "/api/v1");
    HttpResponse<String> opened =
        anybody.withToken(requireNonNull(secrets.get(Right.READ))).post("/session", "{}");
    String cookie = opened.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    String key = opened.body().replaceFirst(".*\"key\":\"([^\"]+)\".*", "$1");
    ApiClient page =
        anybody
            .withHeaders("Cookie", cookie, ApiAuthorizer.KEY_HEADER, key)
            .withHeaders("Content-Type", "application/json", "Origin", http.uri().toString());

    assertThat(page.get("/status").statusCode()).isEqualTo(200);
    assertThat(page.post("/peers/refresh", "{}").statusCode()).isEqualTo(403);

    TokenFile.remove(file, "read");
    node.apis.tokens().refresh();
    http.endRevoked();
    assertThat(page.get("/status").statusCode()).isEqualTo(401);
  }

  @Test
  void removedTokenEndsItsStreams() throws Exception {
    try (RawHttp stream = stream(Right.READ);
        RawHttp other = stream(Right.OPERATE)) {
      TokenFile.remove(file, "read");
      node.apis.tokens().refresh();
      http.endRevoked();

      stream.rest();
      assertThat(http.streams()).isEqualTo(1);
      other.send("");
    }
  }

  private RawHttp stream(Right held) throws IOException {
    String line = "GET /api/v1/transactions/stream HTTP/1.1";
    RawHttp stream =
        node.apis.begin(http, requireNonNull(secrets.get(held)), line, "Connection: close");
    stream.lineFrom(":");
    return stream;
  }
}
