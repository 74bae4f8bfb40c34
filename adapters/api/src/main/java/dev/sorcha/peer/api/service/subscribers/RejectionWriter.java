package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.RejectedItems;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.store.engine.RejectionStore;
import dev.sorcha.peer.topics.Topics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Stores rejections with a copy of their transaction. An item whose bytes are gone is kept without
 * them, so that it is on record.
 */
final class RejectionWriter {

  private static final int CHUNKS_AT_ONCE = Frame.MAX_WHOLE / Chunk.SIZE;

  private final Backend backend;
  private final RejectionStore store;
  private final DeliveryReader reader;
  private final Topics topics;

  /** Copies take turns, which limits their memory to 1 MiB each. */
  private final Semaphore copying = new Semaphore(4);

  RejectionWriter(Backend backend, DeliveryReader reader, Topics topics) {
    this.topics = topics;
    this.backend = backend;
    this.store = backend.store().rejections();
    this.reader = reader;
  }

  /** Adds or renews a rejection, and returns after the fsync; false if there is no room. */
  boolean keep(Rejection rejection, Rejection.Cause cause) {
    return copy(rejection, first -> store.add(rejection, first, cause));
  }

  /** Adds the rejections of some messages of one envelope in one commit, all or none. */
  boolean keepAll(List<Rejection> messages, Rejection.Cause cause) {
    return copy(messages.getFirst(), first -> store.addAll(messages, first, cause));
  }

  private boolean copy(Rejection of, Function<List<byte[]>, CompletableFuture<Boolean>> addition) {
    TxId id = of.item().id();
    copying.acquireUninterruptibly();
    try {
      Optional<DeliveryReader.Parts> body =
          Backend.read(() -> store.copySize(id)) > 0 ? Optional.empty() : bodyOf(of);
      List<byte[]> first = body.map(parts -> chunksFrom(parts, 0)).orElse(List.of());
      if (!backend.await(Backend.write(addition.apply(first)))) {
        return false;
      }
      int count = body.map(DeliveryReader.Parts::count).orElse(0);
      for (int next = CHUNKS_AT_ONCE; next < count; next += CHUNKS_AT_ONCE) {
        backend.await(
            Backend.write(store.addChunks(id, next, chunksFrom(body.orElseThrow(), next))));
      }
      return true;
    } finally {
      copying.release();
    }
  }

  /** Only the topic index has an envelope that the log has pruned while it waited. */
  private Optional<DeliveryReader.Parts> bodyOf(Rejection rejection) {
    return reader
        .storedParts(rejection.item().id())
        .or(() ->
            RejectedItems.rowOf(rejection)
                .message()
                .flatMap(entry -> Backend.read(() -> topics.copyOf(entry)))
                .map(body -> DeliveryReader.Parts.of(body.bytes())));
  }

  private static List<byte[]> chunksFrom(DeliveryReader.Parts body, int first) {
    return IntStream.range(first, Math.min(body.count(), first + CHUNKS_AT_ONCE))
        .mapToObj(body.part())
        .toList();
  }
}
