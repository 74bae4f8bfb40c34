package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Submissions that wait for copies, at a scripted core that reports two copies and strict waits as
 * reached.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class CopyWaitIT {

  private static final int MAX = 2 << 20;
  private static final String PEER = "ab".repeat(32);

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final ApiClient client = node.apis.client(node.apis.http(new BodyMemory(MAX)));
  private final ManagedChannel channel =
      node.apis.operatorChannel(node.apis.grpc(new BodyMemory(MAX)));

  @BeforeEach
  void answerWaits() {
    node.core.answer(
        Input.CopiesAsked.class,
        asked ->
            new Report.Copies(
                asked.id(), asked.copies() == 2 || asked.strict(), List.of(new PeerId(PEER))));
  }

  private HttpResponse<String> post(String query) throws IOException, InterruptedException {
    return client.post("/api/v1/transactions" + query, "one");
  }

  private SubmitResponse submit(SubmitRequest request) {
    return NodeServiceGrpc.newBlockingStub(channel).submit(request);
  }

  @ParameterizedTest
  @CsvSource({
    "?wait=custody&copies=2, true",
    "?wait=custody&seconds=1, false",
    "?wait=custody&copies=3, true",
    "?copies=3, true",
    "?wait=strict, true"
  })
  void answerNamesTheNodes(String query, boolean reached) throws Exception {
    HttpResponse<String> answer = post(query);

    assertThat(answer.statusCode()).isEqualTo(202);
    JsonNode json = new JsonMapper().readTree(answer.body());
    assertThat(json.get("sequence").asLong()).isEqualTo(1);
    assertThat(json.get("reached").asBoolean()).isEqualTo(reached);
    assertThat(json.get("nodes"))
        .extracting(JsonNode::asString)
        .containsExactly(ApiSamples.SELF.hex(), PEER);
  }

  @Test
  void answerWithoutWaitStaysTheSame() throws Exception {
    assertThat(post("").body()).doesNotContain("reached", "nodes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "?wait=5",
        "?wait=custody&copies=1",
        "?wait=custody&copies=4",
        "?wait=strict&copies=4",
        "?wait=custody&seconds=21",
        "?wait=custody&seconds=x"
      })
  void refusesInvalidParametersWithoutSubmitting(String query) throws Exception {
    HttpResponse<String> answer = post(query);

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("BAD_PARAMETER");
    assertThat(node.lastSequence()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"3, 2, true", "3, 0, false", "3, 3, true", "3, -3, true", "1500000, 2, true"})
  void grpcAnswerNamesTheNodes(int sizeBytes, int copies, boolean reached) {
    SubmitResponse answer =
        submit(
            SubmitRequest.newBuilder()
                .setData(ByteString.copyFrom(new byte[sizeBytes]))
                .setCopies(copies)
                .setCustody(copies == 0)
                .build());

    assertThat(answer.getReached()).isEqualTo(reached);
    assertThat(answer.getNodesList()).containsExactly(ApiSamples.SELF.hex(), PEER);
  }

  @Test
  void grpcRefusesInvalidNumberOfCopies() {
    SubmitRequest four =
        SubmitRequest.newBuilder().setData(ByteString.copyFrom("one", UTF_8)).setCopies(4).build();

    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(() -> submit(four))
        .withMessageContaining("BAD_PARAMETER");
    assertThat(node.lastSequence()).isZero();
  }
}
