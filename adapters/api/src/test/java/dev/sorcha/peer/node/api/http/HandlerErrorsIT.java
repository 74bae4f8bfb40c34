package dev.sorcha.peer.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.node.api.ApiTestNode;
import dev.sorcha.peer.node.api.auth.ApiToken;
import dev.sorcha.peer.node.api.grpc.GrpcApi;
import dev.sorcha.peer.node.api.service.BodyMemory;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.LoggedErrors;
import dev.sorcha.peer.wire.node.v1.GetRequest;
import dev.sorcha.peer.wire.node.v1.GetStatusRequest;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Whatever a handler of the local API throws is logged, and the caller gets INTERNAL. */
final class HandlerErrorsIT {

  static final List<Throwable> DEFECTS =
      List.of(new NoClassDefFoundError("a/Library"), new NullPointerException("a defect"));

  private static final String HASH = "ab".repeat(32);

  @TempDir Path folder;
  @AutoClose private final ApiTestNode node = new ApiTestNode();

  @ParameterizedTest
  @FieldSource("DEFECTS")
  void httpAnswersWithAProblem(Throwable defect) throws Exception {
    node.breakDown(defect);
    ApiToken token = ApiToken.loadOrCreate(folder);
    try (LoggedErrors log = new LoggedErrors();
        HttpApi api =
            HttpApi.open(
                node.services(),
                node.tokens(token),
                ApiTestNode.loopback(0),
                new BodyMemory(1 << 20))) {
      ApiClient client = ApiClient.at(api.uri()).withToken(token.text());
      HttpResponse<String> response = client.get("/api/v1/transactions/" + HASH + "/status");

      assertThat(response.statusCode()).isEqualTo(500);
      assertThat(response.body()).contains("INTERNAL").doesNotContain(defect.getMessage());
      assertThat(log.causes()).containsExactly(defect.getClass().getName());
    }
  }

  @ParameterizedTest
  @FieldSource("DEFECTS")
  void grpcAnswersInternalInCallsAndStreams(Throwable defect) throws Exception {
    node.breakDown(defect);
    ApiToken token = ApiToken.loadOrCreate(folder);
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
        "Bearer " + token.text());
    try (LoggedErrors log = new LoggedErrors();
        GrpcApi api =
            GrpcApi.open(
                node.services(),
                node.tokens(token),
                ApiTestNode.loopback(0),
                new BodyMemory(1 << 20),
                () -> true)) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", api.port())
              .usePlaintext()
              .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
              .build();
      try {
        var stub =
            NodeServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Duration.ofSeconds(60));

        assertInternal(() -> stub.getStatus(GetStatusRequest.newBuilder().setHash(HASH).build()));
        assertInternal(() -> stub.getParts(GetRequest.newBuilder().setHash(HASH).build()).next());
        assertThat(log.causes()).hasSize(2).containsOnly(defect.getClass().getName());
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static void assertInternal(ThrowingCallable call) {
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(call)
        .withMessage("INTERNAL: INTERNAL: the node's log has the details");
  }
}
