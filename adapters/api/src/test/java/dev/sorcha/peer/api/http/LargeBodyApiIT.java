package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Answers;
import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.grpc.GrpcApi;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.GetRequest;
import dev.sorcha.peer.wire.node.v1.GetResponse;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests bodies above 1 MiB over both APIs: none is refused for its size, and no staging file
 * remains.
 */
final class LargeBodyApiIT {

  private static final int MAX = 10 << 20;

  @AutoClose private final ApiTestNode node = new ApiTestNode();

  private static Transaction film(int bytes) {
    byte[] body = new byte[bytes];
    new Random(bytes).nextBytes(body);
    return Transaction.of(body);
  }

  @Test
  void overHttp() throws Exception {
    Transaction film = film(3_000_001);
    try (HttpApi api = node.apis.http(new BodyMemory(MAX))) {
      ApiClient client =
          ApiClient.at(api.uri() + "/api/v1/transactions").withToken(node.apis.token());
      assertThat(client.post("", film.bytes()).statusCode()).isEqualTo(202);
      assertThat(client.get("/" + film.id().hex(), BodyHandlers.ofByteArray()).body())
          .isEqualTo(film.bytes());
      assertThat(client.post("", new byte[MAX + 1]).statusCode()).isEqualTo(413);
    }
    assertOnlyFileOfLargeBodies();
  }

  @Test
  void overGrpcInParts() throws Exception {
    Transaction film = film(2_500_000);
    try (GrpcApi api = node.apis.grpc(new BodyMemory(MAX))) {
      ManagedChannel channel = node.apis.operatorChannel(api);

      Answers<SubmitResponse> answer = new Answers<>();
      StreamObserver<SubmitRequest> parts = NodeServiceGrpc.newStub(channel).submitParts(answer);
      for (int from = 0; from < film.size(); from += 100_000) {
        parts.onNext(
            SubmitRequest.newBuilder()
                .setData(ByteString.copyFrom(film.bytes(), from, 100_000))
                .build());
      }
      parts.onCompleted();
      assertThat(answer.next().getHash()).isEqualTo(film.id().hex());
      Iterator<GetResponse> got =
          NodeServiceGrpc.newBlockingStub(channel)
              .getParts(GetRequest.newBuilder().setHash(film.id().hex()).build());
      ByteArrayOutputStream whole = new ByteArrayOutputStream();
      got.forEachRemaining(part -> whole.writeBytes(part.getData().toByteArray()));
      assertThat(whole.toByteArray()).isEqualTo(film.bytes());
    }
    assertOnlyFileOfLargeBodies();
  }

  @Test
  void fifthConcurrentSubmissionIsBusy() throws Exception {
    SubmitRequest part =
        SubmitRequest.newBuilder().setData(ByteString.copyFrom(new byte[600_000])).build();
    try (GrpcApi api = node.apis.grpc(new BodyMemory(MAX))) {
      ManagedChannel channel = node.apis.operatorChannel(api);
      var client = NodeServiceGrpc.newStub(channel);
      List<StreamObserver<SubmitRequest>> open = new ArrayList<>();
      for (int i = 1; i <= Uploads.MAX_LARGE; i++) {
        open.add(client.submitParts(new Answers<>()));
        open.getLast().onNext(part);
        open.getLast().onNext(part);
        int uploads = i;
        await().atMost(ApiSamples.SOON).until(() -> api.uploads().largeCount() == uploads);
      }
      Answers<SubmitResponse> fifth = new Answers<>();
      StreamObserver<SubmitRequest> parts = client.submitParts(fifth);
      parts.onNext(part);
      parts.onNext(part);

      assertThat(fifth.end().getDescription())
          .contains("the limit of concurrent large submissions is reached");
      open.forEach(StreamObserver::onCompleted);
      await().atMost(ApiSamples.SOON).until(() -> api.uploads().largeCount() == 0);
    }
  }

  /** Without its bytes an application would treat the transaction as pruned and lose it. */
  @Test
  void subscriptionsBringTheBytes() throws Exception {
    Transaction film = film(1_200_001);
    node.deliver(film.bytes());
    node.deliver(new byte[] {1});
    try (GrpcApi api = node.apis.grpc(new BodyMemory(MAX))) {
      ManagedChannel channel = node.apis.operatorChannel(api);
      var client = NodeServiceGrpc.newBlockingStub(channel);
      for (String subscriber : List.of("", "billing")) {
        SubscribeRequest.Builder request =
            SubscribeRequest.newBuilder().setSubscriber(subscriber).setAfter(0);

        Iterator<SubscribeResponse> whole =
            client.withMaxInboundMessageSize(2 * MAX).subscribe(request.build());
        assertThat(whole.next().getData().toByteArray()).isEqualTo(film.bytes());
        assertThat(whole.next().getSequence()).isEqualTo(2);

        Iterator<SubscribeResponse> parts = client.subscribe(request.setInParts(true).build());
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        while (joined.size() < film.size()) {
          SubscribeResponse part = parts.next();
          assertThat(part.getSequence()).isEqualTo(1);
          assertThat(part.getOffset()).isEqualTo(joined.size());
          joined.writeBytes(part.getData().toByteArray());
        }
        assertThat(joined.toByteArray()).isEqualTo(film.bytes());
        assertThat(parts.next().getSequence()).isEqualTo(2);
      }
      // A client with a lower limit gets an error, not a message without bytes.
      var strict = client.withMaxInboundMessageSize(1 << 20);
      assertThatThrownBy(() -> strict.subscribe(SubscribeRequest.getDefaultInstance()).next())
          .hasMessageContaining("RESOURCE_EXHAUSTED");
    }
  }

  /** The accepted body has a file of its own, and no staging file is left beside it. */
  private void assertOnlyFileOfLargeBodies() throws IOException {
    assertThat(node.files())
        .filteredOn(file -> file.toString().contains("tx_queue.db.large"))
        .hasSize(1);
  }
}
