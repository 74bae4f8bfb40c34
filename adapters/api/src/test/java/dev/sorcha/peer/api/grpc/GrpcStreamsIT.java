package dev.sorcha.peer.api.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Answers;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitBatchRequest;
import dev.sorcha.peer.wire.node.v1.SubmitBatchResponse;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitStreamResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeBatchResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the submission stream and gRPC's standard services. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("system")
final class GrpcStreamsIT {

  private static final int MAX = 3 << 20;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final BodyMemory memory = new BodyMemory(MAX);
  private volatile boolean ready = true;
  private final GrpcApi api = node.apis.grpc(ApiTestNode.loopback(0), memory, () -> ready);
  private ManagedChannel channel = node.apis.channel(api);

  private <S extends AbstractStub<S>> S withToken(S stub) {
    return stub.withInterceptors(Bearer.of(node.apis.token()));
  }

  private StreamObserver<SubmitRequest> submit(StreamObserver<SubmitStreamResponse> answers) {
    return withToken(NodeServiceGrpc.newStub(channel)).submitStream(answers);
  }

  @Test
  void streamsThatEndWithAnInvalidMessageGiveTheirPlacesBack() throws Exception {
    // Field 1 should be bytes, but this message has an unclosed group.
    var invalid =
        new MethodDescriptor.Marshaller<byte[]>() {
          @Override
          public InputStream stream(byte[] bytes) {
            return new ByteArrayInputStream(bytes);
          }

          @Override
          public byte[] parse(InputStream never) {
            throw new UnsupportedOperationException();
          }
        };
    var batches = NodeServiceGrpc.getSubmitBatchesMethod();
    var method = batches.toBuilder(invalid, batches.getResponseMarshaller()).build();
    Channel authorized = withToken(NodeServiceGrpc.newStub(channel)).getChannel();

    for (int i = 0; i <= OpenStreams.MAX; i++) {
      await()
          .atMost(Duration.ofSeconds(30))
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(10))
          .untilAsserted(() -> {
            Answers<SubmitBatchResponse> answers = new Answers<>();
            ClientCalls.asyncBidiStreamingCall(
                    authorized.newCall(method, CallOptions.DEFAULT), answers)
                .onNext(new byte[] {0x0b});
            assertThat(answers.end().getDescription()).startsWith("BAD_REQUEST: ");
          });
    }
  }

  @Test
  void deliveriesBeforeALargeOneDoNotWaitForItsMemory() throws Exception {
    node.deliver(new byte[1]);
    node.deliver(new byte[MAX]);
    Answers<SubscribeBatchResponse> answers = new Answers<>();
    try (var all = memory.lease("first");
        var rest = memory.lease("second")) {
      memory.reserve(all, memory.limit());
      memory.reserve(rest, BodyMemory.RESERVE_BYTES);
      withToken(NodeServiceGrpc.newStub(channel))
          .subscribeBatches(SubscribeRequest.getDefaultInstance(), answers);
      assertThat(answers.next().getDeliveries(0).getSize()).isEqualTo(1);
    }
    assertThat(answers.next().getDeliveries(0).getData().size()).isEqualTo(MAX);
  }

  private static SubmitRequest of(String text) {
    return SubmitRequest.newBuilder().setData(ByteString.copyFromUtf8(text)).build();
  }

  @Test
  void submissionStreamAnswersEachRequestInOrder() throws Exception {
    Answers<SubmitStreamResponse> answers = new Answers<>();
    StreamObserver<SubmitRequest> stream = submit(answers);
    String large = "x".repeat(MAX);

    for (String text : List.of("one", "", large, "one")) {
      stream.onNext(of(text));
    }
    SubmitStreamResponse first = answers.next();
    SubmitStreamResponse second = answers.next();

    assertThat(first.getRequest()).isEqualTo(1);
    assertThat(first.getAccepted().getSequence()).isEqualTo(1);
    assertThat(second.getRequest()).isEqualTo(2);
    assertThat(second.getRefused().getCode()).isEqualTo("EMPTY");
    assertThat(answers.next().getAccepted().getHash())
        .isEqualTo(TxId.hash(large.getBytes(UTF_8)).hex());
    assertThat(answers.next().getAccepted().getAlready()).isTrue();
    stream.onCompleted();
    assertThat(answers.end().isOk()).isTrue();
    await().until(() -> api.streams() == 0);
  }

  private static SubmitBatchRequest batch(List<String> texts) {
    return SubmitBatchRequest.newBuilder()
        .addAllData(texts.stream().map(ByteString::copyFromUtf8).toList())
        .build();
  }

  @Test
  void eachBatchGetsOneResponseWithAResultForEachTransaction() throws Exception {
    Answers<SubmitBatchResponse> answers = new Answers<>();
    var stream = withToken(NodeServiceGrpc.newStub(channel)).submitBatches(answers);

    stream.onNext(batch(List.of("one", "", "two")));
    stream.onNext(batch(List.of()));
    stream.onNext(batch(List.of("one")));

    assertThat(answers.next().getResultsList())
        .map(it ->
            it.getRequest() + " " + it.getAccepted().getSequence() + it.getRefused().getCode())
        .containsExactly("1 1", "2 0EMPTY", "3 2");
    assertThat(answers.next().getResultsList()).isEmpty();
    SubmitStreamResponse again = answers.next().getResults(0);
    assertThat(again.getRequest()).isEqualTo(4);
    assertThat(again.getAccepted().getAlready()).isTrue();
  }

  @Test
  void oversizedBatchEndsTheStreamAfterTheEarlierResponses() throws Exception {
    Answers<SubmitBatchResponse> answers = new Answers<>();
    var stream = withToken(NodeServiceGrpc.newStub(channel)).submitBatches(answers);

    stream.onNext(batch(List.of("one")));
    stream.onNext(batch(Collections.nCopies(1_025, "two")));
    stream.onNext(batch(List.of("three")));

    assertThat(answers.next().getResults(0).hasAccepted()).isTrue();
    assertThat(answers.end().getDescription()).startsWith("TOO_LARGE").contains("1025");
    assertThat(node.lastSequence()).isEqualTo(1);
  }

  @Test
  void subscriberOfBatchesGetsEveryTransactionInOrderInLimitedMessages() throws Exception {
    Answers<SubmitBatchResponse> answers = new Answers<>();
    List<String> texts = LongStream.range(0, 100).mapToObj(i -> i + "x".repeat(6_000)).toList();
    withToken(NodeServiceGrpc.newStub(channel)).submitBatches(answers).onNext(batch(texts));
    assertThat(answers.next().getResultsList()).hasSize(100);
    Answers<SubscribeBatchResponse> batches = new Answers<>();

    withToken(NodeServiceGrpc.newStub(channel))
        .subscribeBatches(SubscribeRequest.getDefaultInstance(), batches);

    List<String> received = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      SubscribeBatchResponse message = batches.next();
      assertThat(message.getSerializedSize()).isLessThan(257 << 10);
      message.getDeliveriesList().forEach(it -> received.add(it.getData().toStringUtf8()));
    }
    assertThat(received).isEqualTo(texts);
  }

  @Test
  void submissionStreamGoesOnAfterAFullOutbox() throws Exception {
    Answers<SubmitStreamResponse> answers = new Answers<>();
    StreamObserver<SubmitRequest> stream = submit(answers);
    node.fillAt(1);

    stream.onNext(of("one"));
    stream.onNext(of("two"));
    assertThat(answers.next().hasAccepted()).isTrue();
    assertThat(answers.next().getRefused().getCode()).isEqualTo("QUEUE_FULL");
    node.fillAt(2);
    stream.onNext(of("two"));

    assertThat(answers.next().getAccepted().getSequence()).isEqualTo(2);
  }

  @Test
  void submissionStreamTakesMoreThanItsWindow() throws Exception {
    Answers<SubmitStreamResponse> answers = new Answers<>();
    StreamObserver<SubmitRequest> stream = submit(answers);
    int many = 5_000;

    LongStream.rangeClosed(1, many).forEach(i -> stream.onNext(of("number " + i)));
    stream.onCompleted();

    assertThat(answers.end().isOk()).isTrue();
    assertThat(answers.all)
        .extracting(SubmitStreamResponse::getRequest)
        .containsExactlyElementsOf(LongStream.rangeClosed(1, many).boxed().toList());
    assertThat(node.lastSequence()).isEqualTo(many);
  }

  @Test
  void cancelledSubmissionStreamFreesItsPlace() {
    node.fallSilent();
    StreamObserver<SubmitRequest> stream = submit(new Answers<>());
    stream.onNext(of("one"));
    await().until(node::isWaitedFor);

    stream.onError(Status.CANCELLED.asException());

    await().until(() -> api.streams() == 0);
  }

  @Test
  void healthServiceFollowsReadiness() throws Exception {
    HealthCheckRequest whole = HealthCheckRequest.getDefaultInstance();
    HealthCheckRequest service =
        HealthCheckRequest.newBuilder().setService(NodeServiceGrpc.SERVICE_NAME).build();
    HealthCheckRequest other = HealthCheckRequest.newBuilder().setService("other").build();
    HealthGrpc.HealthBlockingStub health = withToken(HealthGrpc.newBlockingStub(channel));
    Answers<HealthCheckResponse> watched = new Answers<>();
    withToken(HealthGrpc.newStub(channel)).watch(service, watched);

    assertThat(health.check(whole).getStatus()).isEqualTo(ServingStatus.SERVING);
    assertThat(watched.next().getStatus()).isEqualTo(ServingStatus.SERVING);
    ready = false;

    assertThat(health.check(service).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    assertThat(watched.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    assertThatThrownBy(() -> health.check(other)).hasMessageContaining("NOT_FOUND");
    assertThatThrownBy(() -> HealthGrpc.newBlockingStub(channel).check(whole))
        .hasMessageContaining("UNAUTHORIZED");
  }

  /** Both versions have the same messages. */
  @ParameterizedTest
  @ValueSource(strings = {"v1", "v1alpha"})
  void reflectionListsTheServices(String version) throws Exception {
    var method =
        ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
            .setFullMethodName(
                "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
            .build();
    var stub = withToken(ServerReflectionGrpc.newStub(channel));
    Answers<ServerReflectionResponse> answers = new Answers<>();
    StreamObserver<ServerReflectionRequest> questions =
        ClientCalls.asyncBidiStreamingCall(
            stub.getChannel().newCall(method, stub.getCallOptions()), answers);

    questions.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
    assertThat(answers.next().getListServicesResponse().getServiceList())
        .extracting(ServiceResponse::getName)
        .contains(NodeServiceGrpc.SERVICE_NAME, HealthGrpc.SERVICE_NAME);
    questions.onNext(
        ServerReflectionRequest.newBuilder()
            .setFileContainingSymbol(NodeServiceGrpc.SERVICE_NAME)
            .build());
    assertThat(answers.next().getFileDescriptorResponse().getFileDescriptorProtoCount())
        .isPositive();
    questions.onCompleted();
  }

  @Test
  void largeTransactionsAfterASmallOneAreAllAccepted() throws Exception {
    Answers<SubmitStreamResponse> answers = new Answers<>();
    StreamObserver<SubmitRequest> stream = submit(answers);
    for (int i = 0; i <= 14; i++) {
      byte[] body = new byte[i == 0 ? 1 : MAX - i + 1];
      stream.onNext(SubmitRequest.newBuilder().setData(ByteString.copyFrom(body)).build());
    }

    for (int i = 0; i <= 14; i++) {
      assertThat(answers.next().getRefused().getCode()).isEmpty();
    }
  }

  @Test
  void batchKeepsItsLimitIfTransactionsMustBeSmall() throws Exception {
    channel =
        node.apis.channel(
            node.apis.grpc(ApiTestNode.loopback(0), new BodyMemory(64 << 10), () -> ready));
    var batch = SubmitBatchRequest.newBuilder();
    for (int i = 0; i < 16; i++) {
      byte[] body = new byte[64 << 10];
      body[0] = (byte) i;
      batch.addData(ByteString.copyFrom(body));
    }
    Answers<SubmitBatchResponse> answers = new Answers<>();
    var stream = withToken(NodeServiceGrpc.newStub(channel)).submitBatches(answers);

    stream.onNext(batch.build());
    assertThat(answers.next().getResultsList()).hasSize(16).allMatch(it -> it.hasAccepted());

    stream.onNext(batch.addData(ByteString.copyFromUtf8("x")).build());
    assertThat(answers.end().getDescription()).startsWith("TOO_LARGE: ");
  }
}
