package dev.sorcha.peer.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.api.ApiTestNode;
import dev.sorcha.peer.node.api.auth.ApiToken;
import dev.sorcha.peer.node.api.grpc.GrpcApi;
import dev.sorcha.peer.node.api.service.ApiCallObserver;
import dev.sorcha.peer.node.api.service.BodyMemory;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the trace context of gRPC calls and the reports about deliveries. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class TraceparentIT {

  private static final String TRACEPARENT =
      "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
  private static final ByteString BYTES = ByteString.copyFrom("one", UTF_8);
  private static final String ID = TxId.hash("one".getBytes(UTF_8)).hex();

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private ApiToken token;
  private GrpcApi api;
  private ManagedChannel channel;

  @BeforeEach
  void open(@TempDir Path dataDir) throws IOException {
    token = ApiToken.loadOrCreate(dataDir);
    api =
        GrpcApi.open(
            node.services(),
            node.tokens(token),
            ApiTestNode.loopback(0),
            new BodyMemory(1 << 20),
            () -> true);
    channel = NettyChannelBuilder.forTarget("127.0.0.1:" + api.port()).usePlaintext().build();
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    api.close();
  }

  private Metadata saying(String traceparent) {
    Metadata headers = new Metadata();
    put(headers, "authorization", "Bearer " + token.text());
    if (!traceparent.isEmpty()) {
      put(headers, "traceparent", traceparent);
    }
    return headers;
  }

  private static void put(Metadata headers, String name, String value) {
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
  }

  private void submit(String traceparent) {
    var _ =
        NodeServiceGrpc.newBlockingStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(saying(traceparent)))
            .submit(SubmitRequest.newBuilder().setData(BYTES).build());
  }

  @Test
  void passesTheHeaderWithTheTransaction() {
    submit(TRACEPARENT);

    assertThat(node.monitor.observed()).containsExactly("called " + ID + " " + TRACEPARENT);
  }

  @Test
  void passesTheHeaderWithAStreamedTransaction() throws Exception {
    CompletableFuture<SubmitResponse> answer = new CompletableFuture<>();
    StreamObserver<SubmitRequest> parts =
        NodeServiceGrpc.newStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(saying(TRACEPARENT)))
            .submitParts(new First<>(answer));
    parts.onNext(SubmitRequest.newBuilder().setData(BYTES).build());
    parts.onCompleted();
    assertThat(answer.get().getHash()).isEqualTo(ID);

    assertThat(node.monitor.observed()).containsExactly("called " + ID + " " + TRACEPARENT);
  }

  @Test
  void ignoresAMissingOrLongHeader() {
    submit("");
    submit("0".repeat(ApiCallObserver.MAX_TRACEPARENT + 1));

    assertThat(node.monitor.observed()).isEmpty();
  }

  @Test
  void reportsDeliveriesWithTheirSubscriber() {
    submit("");
    var rows =
        NodeServiceGrpc.newBlockingStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(saying("")))
            .subscribe(SubscribeRequest.newBuilder().setSubscriber("billing").setAfter(0).build());
    assertThat(rows.next().getHash()).isEqualTo(ID);

    Awaitility.await()
        .untilAsserted(() ->
            assertThat(node.monitor.observed()).containsExactly("handed over " + ID + " billing"));
  }

  /** An observer that completes with the first answer. */
  private record First<A>(CompletableFuture<A> answer) implements StreamObserver<A> {

    @Override
    public void onNext(A value) {
      answer.complete(value);
    }

    @Override
    public void onError(Throwable problem) {
      answer.completeExceptionally(problem);
    }

    @Override
    public void onCompleted() {}
  }
}
