package dev.sorcha.peer.app.cli;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Wait;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitBatchRequest;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitStreamResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The applications of one node during {@link NodeTraining}. Each task returns its count. */
final class TrainingLoad implements AutoCloseable {

  /** Most code runs once for each batch, so small ones make it hot soonest. */
  private static final List<Integer> BATCH_SIZES = List.of(1, 64, 8, 1, 16, 2, 256, 1, 8, 1, 4);

  private static final int STREAM_BURST = 8;
  private static final int TOPICS = 16;
  private static final int BODY_BYTES = 1024;

  private final ManagedChannel channel;
  private final NodeServiceGrpc.NodeServiceBlockingV2Stub grpc;
  private final PeerClient http;
  private final long endNanos;

  /**
   * @param folder data folder of a running node
   * @param endNanos when the tasks stop, by {@link System#nanoTime}
   */
  TrainingLoad(Path folder, long endNanos) throws IOException {
    this.endNanos = endNanos;
    JsonNode node = JsonMapper.shared().readTree(folder.resolve("node.json"));
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
        "Bearer " + Files.readString(folder.resolve("api.token")).strip());
    http = PeerClient.builder().dataFolder(folder).build();
    channel =
        NettyChannelBuilder.forTarget("dns:///" + node.get("apiGrpc").asString())
            .proxyDetector(_ -> null)
            .usePlaintext()
            .build();
    grpc =
        NodeServiceGrpc.newBlockingV2Stub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Submits batches over a gRPC stream, and waits for a second copy of most of them. */
  Callable<Long> batches() {
    return () -> {
      var call = grpc.submitBatches();
      long accepted = 0;
      for (int round = 0; round == 0 || isRunning(); round++) {
        SubmitBatchRequest.Builder batch =
            SubmitBatchRequest.newBuilder().setCopies(round % 4 == 3 ? 0 : 2);
        for (int i = BATCH_SIZES.get(round % BATCH_SIZES.size()); i > 0; i--) {
          batch.addData(ByteString.copyFrom(body()));
        }
        call.write(batch.build());
        accepted +=
            call.read().getResultsList().stream().filter(SubmitStreamResponse::hasAccepted).count();
      }
      call.halfClose();
      return accepted;
    };
  }

  /** Submits single transactions over a gRPC stream. */
  Callable<Long> stream() {
    return () -> {
      var call = grpc.submitStream();
      long accepted = 0;
      do {
        for (int i = 0; i < STREAM_BURST; i++) {
          call.write(request(2));
        }
        for (int i = 0; i < STREAM_BURST; i++) {
          accepted += call.read().hasAccepted() ? 1 : 0;
        }
      } while (isRunning());
      call.halfClose();
      return accepted;
    };
  }

  /** Submits with a gRPC call for each transaction. */
  Callable<Long> calls() {
    return () -> {
      long accepted = 0;
      for (; accepted == 0 || isRunning(); accepted++) {
        var _ = grpc.submit(request(2));
      }
      return accepted;
    };
  }

  /** Submits over HTTP, where the client combines concurrent submissions. */
  Callable<Long> posts() {
    return () -> {
      long accepted = 0;
      for (int round = 0; round == 0 || isRunning(); round++) {
        int burst = BATCH_SIZES.get(round % BATCH_SIZES.size());
        Wait wait = round % 2 == 0 ? Wait.copies(2) : Wait.none();
        CompletableFuture.allOf(
                Stream.generate(() -> http.submit(body(), wait).toCompletableFuture())
                    .limit(burst)
                    .toArray(CompletableFuture<?>[]::new))
            .get();
        accepted += burst;
      }
      return accepted;
    };
  }

  /** Receives every transaction over gRPC. */
  Callable<Long> subscription() {
    return () -> {
      var call = grpc.subscribeBatches(SubscribeRequest.newBuilder().setAfter(0).build());
      long delivered = 0;
      try {
        while (isRunning()) {
          delivered += call.read(nanosLeft(), TimeUnit.NANOSECONDS).getDeliveriesCount();
        }
      } catch (TimeoutException over) {
        // The submissions have ended, too.
      }
      call.cancel("the training is over", null);
      return delivered;
    };
  }

  /** Receives and acknowledges transactions over HTTP, as a named subscriber. */
  Callable<Long> consumer() {
    return () -> {
      LongAdder delivered = new LongAdder();
      try (var _ = http.subscriber("training").consume(_ -> delivered.increment())) {
        TimeUnit.NANOSECONDS.sleep(nanosLeft());
      }
      return delivered.sum();
    };
  }

  /** Publishes through the client: alone and in bursts, with keys, and in several topics. */
  Callable<Long> publications() {
    return () -> {
      long published = 0;
      for (int round = 0; round == 0 || isRunning(); round++) {
        Wait wait = round % 4 == 3 ? Wait.none() : Wait.copies(2);
        var receipts = new CompletableFuture<?>[BATCH_SIZES.get(round % BATCH_SIZES.size())];
        for (int i = 0; i < receipts.length; i++) {
          OutgoingMessage message = OutgoingMessage.of(body());
          receipts[i] =
              http.topic("training." + (round % 3 == 2 ? i % TOPICS : 0))
                  .withWait(wait)
                  .publish(round % 3 == 1 ? message.withKey(round + "-" + i) : message)
                  .toCompletableFuture();
        }
        CompletableFuture.allOf(receipts).get();
        published += receipts.length;
      }
      return published;
    };
  }

  /** Publishes one message at a time, as most sites do, with and without a wait for copies. */
  Callable<Long> singleMessages() {
    return () -> {
      long published = 0;
      for (; published == 0 || isRunning(); published++) {
        http.topic("training.single")
            .withWait(published % 2 == 0 ? Wait.copies(2) : Wait.none())
            .publish(OutgoingMessage.of(body()))
            .toCompletableFuture()
            .get();
      }
      return published;
    };
  }

  /** Handles the messages of all topics as a named subscriber, and at least one. */
  Callable<Long> topicConsumer() {
    return () -> {
      Semaphore handled = new Semaphore(0);
      try (var _ =
          http.topic("training.*")
              .subscriber("messages")
              .startAfter(0)
              .consume(_ -> handled.release())) {
        handled.acquire();
        TimeUnit.NANOSECONDS.sleep(nanosLeft());
      }
      return 1L + handled.availablePermits();
    };
  }

  private long nanosLeft() {
    return endNanos - System.nanoTime();
  }

  private boolean isRunning() {
    return nanosLeft() > 0;
  }

  private static SubmitRequest request(int copies) {
    return SubmitRequest.newBuilder()
        .setData(ByteString.copyFrom(body()))
        .setCopies(copies)
        .build();
  }

  private static byte[] body() {
    byte[] body = new byte[BODY_BYTES];
    ThreadLocalRandom.current().nextBytes(body);
    return body;
  }

  @Override
  public void close() {
    http.close();
    channel.shutdownNow();
  }
}
