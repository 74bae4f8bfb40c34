package dev.sorcha.peer.api.service.reading;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.RunningHash;
import dev.sorcha.peer.store.large.OpenBody;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.envelope.Payload;
import dev.sorcha.peer.topics.index.IndexEntry;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Reads an envelope above 1 MiB from the disk, and keeps only its latest part in memory. */
final class LargeEnvelope implements Payload.Source {

  /** SQLite loads a whole copy for each part, so these parts are larger than chunks. */
  private static final int COPY_PART_BYTES = 4 * Chunk.SIZE;

  private final int partBytes;
  private final IntFunction<byte[]> parts;
  private int latestIndex = -1;
  private ByteString latest = ByteString.EMPTY;

  private LargeEnvelope(int partBytes, IntFunction<byte[]> parts) {
    this.partBytes = partBytes;
    this.parts = parts;
  }

  /**
   * Returns the bytes if this node has all of them intact, so that damage shows before a message is
   * begun. If they are lost afterwards, reading them throws an {@link ApiException} with NOT_FOUND.
   *
   * @param file keeps the bytes readable if they are pruned meanwhile
   */
  static Optional<Payload> open(
      IndexEntry entry,
      Optional<OpenBody> file,
      DeliveryReader reader,
      Topics topics,
      boolean mayRecover) {
    return reader
        .storedParts(entry.hash())
        .map(stored -> preferring(file, stored))
        .flatMap(LargeEnvelope::ifIntact)
        .or(() -> copyOf(entry, topics))
        .or(() ->
            mayRecover
                ? reader.recoverParts(entry.hash()).flatMap(LargeEnvelope::ifIntact)
                : Optional.empty());
  }

  private static DeliveryReader.Parts preferring(
      Optional<OpenBody> file, DeliveryReader.Parts stored) {
    return new DeliveryReader.Parts(
        stored.sizeBytes(),
        stored.count(),
        index ->
            file.flatMap(it -> it.chunk(index))
                .map(Chunk::toBytes)
                .orElseGet(() -> stored.part().apply(index)));
  }

  private static Optional<Payload> ifIntact(DeliveryReader.Parts stored) {
    return unlessGone(() -> {
      // Reading a chunk verifies it.
      for (int index = 0; index < stored.count(); index++) {
        var _ = stored.part().apply(index);
      }
      return Optional.of(
          new Payload(stored.sizeBytes(), new LargeEnvelope(Chunk.SIZE, stored.part())));
    });
  }

  private static Optional<Payload> copyOf(IndexEntry entry, Topics topics) {
    IntFunction<byte[]> parts =
        index -> {
          int offset = index * COPY_PART_BYTES;
          int length = Math.min(COPY_PART_BYTES, entry.sizeBytes() - offset);
          return Backend.read(() -> topics.partOfCopy(entry, offset, length))
              .filter(part -> part.length == length)
              .orElseThrow(() -> ApiException.notFound(entry.hash()));
        };
    Payload copy = new Payload(entry.sizeBytes(), new LargeEnvelope(COPY_PART_BYTES, parts));
    return unlessGone(() -> {
      RunningHash hash = new RunningHash();
      for (int offset = 0; offset < copy.size(); offset += Chunk.SIZE) {
        hash.add(Chunk.of(copy.read(offset, Chunk.SIZE).toByteArray()));
      }
      return Optional.of(copy).filter(_ -> hash.end().equals(entry.hash()));
    });
  }

  /** Returns the result of a read; empty if it has met bytes that are pruned or damaged. */
  static <T> Optional<T> unlessGone(Supplier<Optional<T>> read) {
    try {
      return read.get();
    } catch (ApiException failure) {
      if (failure.code() != ErrorCode.NOT_FOUND) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  @Override
  public ByteString read(int from, int to) {
    ByteString all = ByteString.EMPTY;
    for (int offset = from; offset < to; offset = from + all.size()) {
      int index = offset / partBytes;
      if (index != latestIndex) {
        latest = UnsafeByteOperations.unsafeWrap(parts.apply(index));
        latestIndex = index;
      }
      all =
          all.concat(
              latest.substring(offset % partBytes, Math.min(partBytes, to - index * partBytes)));
    }
    return all;
  }
}
