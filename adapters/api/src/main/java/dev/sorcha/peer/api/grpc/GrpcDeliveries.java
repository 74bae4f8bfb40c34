package dev.sorcha.peer.api.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.BodyPrefetcher;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.GapWatch;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.node.v1.GetResponse;
import dev.sorcha.peer.wire.node.v1.Sharing;
import dev.sorcha.peer.wire.node.v1.SubscribeBatchResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Streams deliveries after a cursor over gRPC. */
final class GrpcDeliveries {

  /** Longest sleep of an idle subscription. A cancelled one wakes at once. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  private final DeliveryReader reader;
  private final Subscriptions subscriptions;
  private final StoredSubscribers subscribers;
  private final MessageReader topics;
  private final OpenStreams streams;
  private final DeliveredMessages messages;

  GrpcDeliveries(Services services, OpenStreams streams, DeliveredMessages messages) {
    this.reader = services.reader();
    this.subscriptions = services.subscriptions();
    this.subscribers = services.subscribers();
    this.topics = services.messages();
    this.streams = streams;
    this.messages = messages;
  }

  void open(SubscribeRequest request, StreamObserver<SubscribeResponse> observer) {
    var caller = (ServerCallStreamObserver<SubscribeResponse>) observer;
    open(request, caller, caller::onNext, () -> {});
  }

  void openBatches(SubscribeRequest request, StreamObserver<SubscribeBatchResponse> observer) {
    var caller = (ServerCallStreamObserver<SubscribeBatchResponse>) observer;
    Batcher batcher = new Batcher(caller);
    open(request, caller, batcher::add, batcher::flush);
  }

  private void open(
      SubscribeRequest request,
      ServerCallStreamObserver<?> caller,
      Consumer<SubscribeResponse> send,
      Runnable flush) {
    Grant grant = GrpcAuthorizer.grant();
    GrpcStream.open(
        streams,
        caller,
        () -> {
          try (Feed feed = topics.transactions(feed(request, grant), request.getEnvelopes())) {
            GapWatch gaps = new GapWatch(feed, request.getGaps());
            while (true) {
              List<Delivered> rows = gaps.next(IDLE_TIMEOUT);
              try {
                write(grant.name(), rows, caller, send, flush, feed, request);
                gaps.take()
                    .map(NodeMessages::gap)
                    .map(gap -> SubscribeResponse.newBuilder().setGap(gap).build())
                    .ifPresent(send);
              } finally {
                // The rows before an error belong to the reader, whose cursor must reach the gap.
                flush.run();
              }
            }
          }
        });
  }

  /** Collects messages, and sends them as one. */
  private static final class Batcher {
    private static final int MAX_BYTES = 256 << 10;

    private final StreamObserver<SubscribeBatchResponse> caller;
    private SubscribeBatchResponse.Builder batch = SubscribeBatchResponse.newBuilder();
    private long bytes;

    Batcher(StreamObserver<SubscribeBatchResponse> caller) {
      this.caller = caller;
    }

    void add(SubscribeResponse message) {
      if (bytes + message.getSerializedSize() > MAX_BYTES) {
        flush();
      }
      batch.addDeliveries(message);
      bytes += message.getSerializedSize();
      if (bytes >= MAX_BYTES) {
        flush();
      }
    }

    void flush() {
      if (bytes > 0) {
        caller.onNext(batch.build());
        batch = SubscribeBatchResponse.newBuilder();
        bytes = 0;
      }
    }
  }

  private Feed feed(SubscribeRequest request, Grant grant) {
    if (request.getAfter() < 0) {
      throw new ApiException(
          ErrorCode.BAD_CURSOR,
          "after: " + request.getAfter() + " (expected: a whole number from 0)");
    }
    if (Stream.of(request.hasAfter(), request.hasSince(), request.getNewest())
            .filter(it -> it)
            .count()
        > 1) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "after, since, newest (expected: only one)");
    }
    long cursor = request.getNewest() ? reader.lastSequence() : request.getAfter();
    if (request.hasSince()) {
      cursor = reader.cursorOf(new StartPoint.Since(request.getSince()));
    }
    if (request.getSubscriber().isEmpty() && !request.hasShared()) {
      return request.hasSince()
          ? reader.feedOfStored(cursor)
          : reader.feed(cursor, request.getAfterHash());
    }
    grant.requireUse(subscribers, request.getSubscriber());
    OptionalLong after = OptionalLong.of(cursor);
    boolean acceptsLoss =
        Gate.parse(request.getAcceptList(), false).accepts(Gate.Accept.LOSS)
            && grant.mayResumeTransactions();
    return subscriptions.resumingIf(
        acceptsLoss,
        request.getSubscriber(),
        () ->
            request.hasShared()
                ? subscriptions.join(
                    grant.shareOwner(), request.getSubscriber(), after, terms(request.getShared()))
                : subscriptions.begin(grant.shareOwner(), request.getSubscriber(), after));
  }

  static SharingTerms terms(Sharing shared) {
    return SharingTerms.of(
        shared.getPrefetch() == 0 ? SharingTerms.PREFETCH : shared.getPrefetch(),
        shared.getAckSeconds() == 0 ? SharingTerms.ACK_SECONDS : shared.getAckSeconds());
  }

  private void write(
      String application,
      List<Delivered> rows,
      ServerCallStreamObserver<?> caller,
      Consumer<SubscribeResponse> send,
      Runnable flush,
      Feed feed,
      SubscribeRequest request)
      throws InterruptedException {
    BodyPrefetcher bodies = new BodyPrefetcher(reader, rows);
    for (int i = 0; i < rows.size(); i++) {
      GrpcStream.awaitReady(caller);
      Delivered row = rows.get(i);
      if (row.sizeBytes() > Frame.MAX_WHOLE) {
        // A large body may wait for memory, and the rows before it must not wait with it.
        flush.run();
      }
      if (feed.sending(row)) {
        int index = i;
        messages.write(
            row,
            feed.deliveries(row),
            topics.isEnvelope(row),
            () -> bodies.of(index),
            request,
            out(application, caller, send, feed, row));
        feed.written(row);
      }
    }
  }

  private static DeliveredMessages.Out out(
      String application,
      ServerCallStreamObserver<?> caller,
      Consumer<SubscribeResponse> send,
      Feed feed,
      Delivered row) {
    return new DeliveredMessages.Out() {
      @Override
      public String application() {
        return application;
      }

      @Override
      public void write(SubscribeResponse message) {
        if (message.getPruned()) {
          feed.requireUndamaged(row);
        }
        send.accept(message);
      }

      @Override
      public void await() throws InterruptedException {
        GrpcStream.awaitReady(caller);
      }
    };
  }

  /** Sends the bytes of a transaction in parts, at the caller's pace. */
  void parts(TxId id, StreamObserver<GetResponse> observer) {
    var caller = (ServerCallStreamObserver<GetResponse>) observer;
    GrpcStream.start("parts", caller, () -> writeParts(caller, id));
  }

  private void writeParts(ServerCallStreamObserver<GetResponse> caller, TxId id)
      throws InterruptedException {
    DeliveryReader.Parts parts = reader.parts(id);
    for (int index = 0; index < parts.count(); index++) {
      GrpcStream.awaitReady(caller);
      ByteString data = UnsafeByteOperations.unsafeWrap(parts.part().apply(index));
      caller.onNext(GetResponse.newBuilder().setData(data).build());
    }
    caller.onCompleted();
  }
}
