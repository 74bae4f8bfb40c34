package dev.sorcha.peer.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.api.ApiSamples;
import dev.sorcha.peer.node.api.ApiTestNode;
import dev.sorcha.peer.node.api.auth.ApiToken;
import dev.sorcha.peer.node.api.auth.Tokens;
import dev.sorcha.peer.node.api.grpc.GrpcApi;
import dev.sorcha.peer.node.api.service.BodyMemory;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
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
  private String token = "";
  private HttpApi http;
  private GrpcApi grpc;
  private ManagedChannel channel;

  @BeforeEach
  void open(@TempDir Path dataDir) throws IOException {
    node.core.answer(
        Input.CopiesAsked.class,
        asked ->
            new Report.Copies(
                asked.id(), asked.copies() == 2 || asked.strict(), List.of(new PeerId(PEER))));
    ApiToken made = ApiToken.loadOrCreate(dataDir);
    token = made.text();
    Tokens tokens = node.tokens(made);
    http = HttpApi.open(node.services(), tokens, ApiTestNode.loopback(0), new BodyMemory(MAX));
    grpc =
        GrpcApi.open(
            node.services(), tokens, ApiTestNode.loopback(0), new BodyMemory(MAX), () -> true);
    channel = NettyChannelBuilder.forTarget("127.0.0.1:" + grpc.port()).usePlaintext().build();
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    grpc.close();
    http.close();
  }

  private HttpResponse<String> post(String query) throws IOException, InterruptedException {
    return ApiClient.at(http.uri()).withToken(token).post("/api/v1/transactions" + query, "one");
  }

  private SubmitResponse submit(SubmitRequest request) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return NodeServiceGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .submit(request);
  }

  @ParameterizedTest
  @CsvSource({
    "?wait=custody&copies=2, true",
    "?wait=custody&seconds=1, false",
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
  @CsvSource({"3, 2, true", "3, 3, false", "3, -3, true", "1500000, 2, true"})
  void grpcAnswerNamesTheNodes(int sizeBytes, int copies, boolean reached) {
    SubmitResponse answer =
        submit(
            SubmitRequest.newBuilder()
                .setData(ByteString.copyFrom(new byte[sizeBytes]))
                .setCopies(copies)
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
