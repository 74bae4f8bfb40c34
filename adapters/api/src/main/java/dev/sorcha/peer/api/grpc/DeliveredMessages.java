package dev.sorcha.peer.api.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes delivered transactions to gRPC subscriptions. A message without bytes gives the reason:
 * the caller did not request them, or the node has pruned them.
 */
final class DeliveredMessages {

  private static final int CHUNKS_OF_PART = Frame.MAX_WHOLE / Chunk.SIZE;

  private final DeliveryReader reader;

  private final WholeDeliveries whole;

  DeliveredMessages(DeliveryReader reader, WholeDeliveries whole) {
    this.reader = reader;
    this.whole = whole;
  }

  /** Receiver of the messages. */
  interface Out {

    /** Returns the name of its token. */
    String application();

    /** Writes a message. */
    void write(SubscribeResponse message);

    /** Returns when the caller has accepted the last message. */
    void await() throws InterruptedException;
  }

  /**
   * Writes one transaction.
   *
   * @param deliveries number of deliveries to workers, or 0
   * @param body reads a body up to 1 MiB
   * @throws ApiException with NOT_FOUND if the bytes were pruned while they were being written
   */
  void write(
      Delivered row,
      int deliveries,
      boolean isEnvelope,
      Supplier<Optional<Transaction>> body,
      SubscribeRequest request,
      Out out)
      throws InterruptedException {
    SubscribeResponse.Builder message =
        SubscribeResponse.newBuilder()
            .setSequence(row.sequence())
            .setHash(row.id().hex())
            .setSize(row.sizeBytes())
            .setReceivedAt(row.receivedAtMillis())
            .setFromPeer(row.fromPeer())
            .setDeliveries(deliveries)
            .setEnvelope(isEnvelope)
            .setRetry(row.isRetry())
            .setRewoundAt(row.rewoundAt());
    row.gap().map(NodeMessages::gap).ifPresent(message::setGap);
    if (request.getWithoutData()) {
      send(message, out);
    } else if (row.sizeBytes() <= Frame.MAX_WHOLE) {
      send(with(message, body.get().map(DeliveredMessages::data)), out);
    } else {
      writeLarge(row.id(), message, request.getInParts(), out);
    }
  }

  private void writeLarge(TxId id, SubscribeResponse.Builder message, boolean inParts, Out out)
      throws InterruptedException {
    DeliveryReader.Parts body = reader.storedParts(id).orElse(null);
    if (body == null) {
      send(with(message, Optional.empty()), out);
      return;
    }
    int chunks = body.count();
    if (inParts) {
      for (int index = 0; index < chunks; index += CHUNKS_OF_PART) {
        ByteString part = chunks(body, index, Math.min(chunks, index + CHUNKS_OF_PART));
        message.setOffset((long) index * Chunk.SIZE).setData(part);
        send(message, out);
      }
    } else {
      whole.sendTransaction(
          out.application(),
          body.sizeBytes(),
          () -> out.write(message.clone().setData(chunks(body, 0, chunks)).build()),
          out::await);
    }
  }

  /** Writes a message. While the caller reads, only the transport has its bytes. */
  private static void send(SubscribeResponse.Builder message, Out out) throws InterruptedException {
    out.write(message.build());
    message.clearData();
    out.await();
  }

  private static ByteString chunks(DeliveryReader.Parts body, int from, int to) {
    ByteString all = ByteString.EMPTY;
    for (int index = from; index < to; index++) {
      all = all.concat(UnsafeByteOperations.unsafeWrap(body.part().apply(index)));
    }
    return all;
  }

  private static SubscribeResponse.Builder with(
      SubscribeResponse.Builder message, Optional<ByteString> data) {
    data.ifPresentOrElse(message::setData, () -> message.setPruned(true));
    return message;
  }

  /** Wraps the bytes without a copy: no code modifies them. */
  static ByteString data(Transaction transaction) {
    return UnsafeByteOperations.unsafeWrap(transaction.bytes());
  }
}
