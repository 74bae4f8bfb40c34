package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.LoggedErrors;
import dev.sorcha.peer.wire.node.v1.GetRequest;
import dev.sorcha.peer.wire.node.v1.GetStatusRequest;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Whatever a handler of the local API throws is logged, and the caller gets INTERNAL. */
final class HandlerErrorsIT {

  static final List<Throwable> DEFECTS =
      List.of(new NoClassDefFoundError("a/Library"), new NullPointerException("a defect"));

  private static final String HASH = "ab".repeat(32);

  @AutoClose private final ApiTestNode node = new ApiTestNode();

  @ParameterizedTest
  @FieldSource("DEFECTS")
  void httpAnswersWithAProblem(Throwable defect) throws Exception {
    node.breakDown(defect);

    try (LoggedErrors log = new LoggedErrors()) {
      ApiClient client = node.apis.client(node.apis.http());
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

    try (LoggedErrors log = new LoggedErrors()) {
      ManagedChannel channel = node.apis.operatorChannel(node.apis.grpc());
      var stub = NodeServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Duration.ofSeconds(60));

      assertInternal(() -> stub.getStatus(GetStatusRequest.newBuilder().setHash(HASH).build()));
      assertInternal(() -> stub.getParts(GetRequest.newBuilder().setHash(HASH).build()).next());
      assertThat(log.causes()).hasSize(2).containsOnly(defect.getClass().getName());
    }
  }

  private static void assertInternal(ThrowingCallable call) {
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(call)
        .withMessage("INTERNAL: INTERNAL: the node's log has the details");
  }
}
