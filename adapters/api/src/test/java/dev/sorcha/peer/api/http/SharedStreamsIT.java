package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.wire.node.v1.AcknowledgeRequest;
import dev.sorcha.peer.wire.node.v1.ListSubscribersRequest;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.ReleaseRequest;
import dev.sorcha.peer.wire.node.v1.Sharing;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests workers of one subscriber over both APIs. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class SharedStreamsIT {

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi http = node.apis.http(ApiTestNode.loopback(0), Duration.ofMillis(100));
  private final NodeServiceGrpc.NodeServiceBlockingStub client =
      NodeServiceGrpc.newBlockingStub(node.apis.operatorChannel(node.apis.grpc()));

  private RawHttp stream(String query) throws IOException {
    String line = "GET /api/v1/transactions/stream?" + query + " HTTP/1.1";
    return node.apis.begin(http, node.apis.token(), line);
  }

  private String post(String path, String body) throws Exception {
    return node.apis.client(http).post(path, body).body();
  }

  @Test
  void transactionsOfABrokenConnectionGoToAnotherWorker() throws Exception {
    for (String text : new String[] {"one", "two", "three"}) {
      node.deliver(text.getBytes(UTF_8));
    }
    RawHttp broken = stream("subscriber=orders&after=0&shared=true");
    assertThat(broken.lineFrom("data: ")).contains("\"sequence\":1,").endsWith("\"deliveries\":1}");
    broken.lineFrom("id: 3");
    assertThat(post("/api/v1/subscribers/orders/ack", "{\"sequences\":[2]}"))
        .contains("\"acknowledged\":0}");

    broken.vanish();
    Iterator<SubscribeResponse> other =
        client.subscribe(
            SubscribeRequest.newBuilder()
                .setSubscriber("orders")
                .setShared(Sharing.newBuilder().setPrefetch(1))
                .build());
    SubscribeResponse first = other.next();
    assertThat(first.getSequence()).isEqualTo(1);
    assertThat(first.getDeliveries()).isEqualTo(2);
    assertThat(first.getData().toStringUtf8()).isEqualTo("one");

    AcknowledgeRequest handled =
        AcknowledgeRequest.newBuilder().setSubscriber("orders").addSequences(1).build();
    assertThat(client.acknowledge(handled).getAcknowledged()).isEqualTo(2);
    assertThat(other.next().getSequence()).isEqualTo(3);
    assertThat(
            client
                .listSubscribers(ListSubscribersRequest.getDefaultInstance())
                .getSubscribers(0)
                .getWorkers())
        .isEqualTo(1);
  }

  @Test
  void releasedTransactionComesAgainOverBothApis() throws Exception {
    node.deliver("one".getBytes(UTF_8));
    node.deliver("two".getBytes(UTF_8));
    try (RawHttp worker =
        stream("subscriber=orders&after=0&shared=true&prefetch=1&ackSeconds=3600")) {
      assertThat(worker.lineFrom("data: ")).contains("\"sequence\":1,");

      assertThat(
              post(
                  "/api/v1/subscribers/orders/release",
                  "{\"sequences\":[1],\"delayMillis\":3600000}"))
          .contains("\"released\":1}");
      assertThat(worker.lineFrom("data: ")).contains("\"sequence\":2,");

      ReleaseRequest second =
          ReleaseRequest.newBuilder().setSubscriber("orders").addSequences(2).build();
      assertThat(client.release(second).getReleased()).isEqualTo(1);
      assertThat(worker.lineFrom("data: ")).contains("\"sequence\":2,", "\"deliveries\":2");
    }
  }

  @Test
  void invalidTermsAreRefused() throws Exception {
    for (String query :
        new String[] {
          "shared=true",
          "subscriber=orders&shared=yes",
          "subscriber=orders&shared=true&prefetch=0",
          "subscriber=orders&shared=true&ackSeconds=3601"
        }) {
      try (RawHttp refused = stream(query)) {
        assertThat(refused.line()).as(query).startsWith("HTTP/1.1 400 ");
      }
    }
    assertThat(post("/api/v1/subscribers/orders/ack", "{\"sequences\":[\"2\"]}"))
        .contains("sequences: ", "a list of whole numbers");
  }
}
