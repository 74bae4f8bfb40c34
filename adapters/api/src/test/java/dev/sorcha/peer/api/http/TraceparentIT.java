package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Answers;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the trace context of gRPC calls and the reports about deliveries. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class TraceparentIT {

  private static final String TRACEPARENT =
      "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
  private static final ByteString BYTES = ByteString.copyFrom("one", UTF_8);
  private static final String ID = TxId.hash("one".getBytes(UTF_8)).hex();

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final ManagedChannel channel = node.apis.operatorChannel(node.apis.grpc());

  private Metadata saying(String traceparent) {
    Metadata headers = new Metadata();

    if (!traceparent.isEmpty()) {
      headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), traceparent);
    }
    return headers;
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
    Answers<SubmitResponse> answer = new Answers<>();
    StreamObserver<SubmitRequest> parts =
        NodeServiceGrpc.newStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(saying(TRACEPARENT)))
            .submitParts(answer);
    parts.onNext(SubmitRequest.newBuilder().setData(BYTES).build());
    parts.onCompleted();
    assertThat(answer.next().getHash()).isEqualTo(ID);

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
            .subscribe(SubscribeRequest.newBuilder().setSubscriber("billing").setAfter(0).build());
    assertThat(rows.next().getHash()).isEqualTo(ID);

    Awaitility.await()
        .untilAsserted(() ->
            assertThat(node.monitor.observed()).containsExactly("handed over " + ID + " billing"));
  }
}
