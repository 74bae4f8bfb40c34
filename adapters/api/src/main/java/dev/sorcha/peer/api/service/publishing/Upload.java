package dev.sorcha.peer.api.service.publishing;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.RunningHash;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A submission that arrives in parts. Up to {@link Frame#MAX_WHOLE} bytes stay in memory. A larger
 * body is staged on disk in chunks, of which at most {@value #MAX_PENDING_CHUNKS} are in memory.
 * One thread uses and closes it.
 */
public final class Upload implements AutoCloseable {

  private static final int MAX_PENDING_CHUNKS = 8;

  private final Submitter submitter;
  private final Backend backend;
  private final SharedBudget.Lease largeSlot;
  private final BodyQuota quota;
  private final int maxBytes;
  private final long expectedBytes;
  private final SubmissionSource source;

  private int size;

  /** The body while it is small. The array may be longer than the body. */
  private byte[] buffer = {};

  private BodyQuota.@Nullable Reservation reservation;

  /** The number of the staging file, or 0 while the body is in memory. */
  private long stage;

  private final RunningHash hash = new RunningHash();
  private final ArrayDeque<CompletableFuture<Boolean>> pendingChunks = new ArrayDeque<>();
  private byte[] chunk = {};
  private int chunkLength;
  private int chunkIndex;

  Upload(
      Submitter submitter,
      SharedBudget.Lease largeSlot,
      BodyQuota quota,
      int maxBytes,
      long expectedBytes,
      SubmissionSource source) {
    this.submitter = submitter;
    this.backend = submitter.backend();
    this.largeSlot = largeSlot;
    this.quota = quota;
    this.maxBytes = maxBytes;
    this.expectedBytes = expectedBytes;
    this.source = source;
  }

  /**
   * Adds bytes. Blocks while the disk is behind or the memory is in use.
   *
   * @throws ApiException if the body is too large, too many large ones arrive, or the disk fails
   */
  public void add(byte[] bytes, int length) {
    if ((long) size + length > maxBytes) {
      throw submitter.tooLarge(maxBytes);
    }
    int offset = size;
    size += length;
    if (size <= Frame.MAX_WHOLE && expectedBytes <= Frame.MAX_WHOLE) {
      if (size > buffer.length) {
        growBuffer();
      }
      System.arraycopy(bytes, 0, buffer, offset, length);
      return;
    }
    if (stage == 0) {
      startStaging(offset);
    }
    addToChunks(bytes, length);
  }

  private void growBuffer() {
    if (reservation == null && (expectedBytes > 0 || size > BodyMemory.SMALL)) {
      reservation = quota.reserve(source.application(), expectedBytes);
    }
    int limit = reservation == null ? BodyMemory.SMALL : Frame.MAX_WHOLE;
    int capacity =
        expectedBytes > 0
            ? Math.max(size, (int) expectedBytes)
            : Math.min(limit, Math.max(size, 4 * buffer.length));
    buffer = Arrays.copyOf(buffer, capacity);
  }

  private void releaseMemory() {
    if (reservation != null) {
      reservation.close();
    }
  }

  private void startStaging(int bufferedBytes) {
    if (!largeSlot.tryAcquire(1)) {
      throw new ApiException(
          ErrorCode.BUSY, "the limit of concurrent large submissions is reached");
    }
    stage = backend.store().staging().newStage();
    chunk = new byte[Chunk.SIZE];
    addToChunks(buffer, bufferedBytes);
    buffer = new byte[0];
    releaseMemory();
  }

  private void addToChunks(byte[] bytes, int length) {
    for (int from = 0; from < length; ) {
      int count = Math.min(length - from, Chunk.SIZE - chunkLength);
      System.arraycopy(bytes, from, chunk, chunkLength, count);
      from += count;
      chunkLength += count;
      if (chunkLength == Chunk.SIZE) {
        writeChunk();
      }
    }
  }

  private void writeChunk() {
    Chunk complete = Chunk.of(Arrays.copyOf(chunk, chunkLength));
    hash.add(complete);
    chunkLength = 0;
    while (pendingChunks.size() >= MAX_PENDING_CHUNKS) {
      awaitOldestChunk();
    }
    pendingChunks.add(
        Backend.write(backend.store().staging().stage(stage, chunkIndex, List.of(complete))));
    chunkIndex++;
  }

  private void awaitOldestChunk() {
    submitter.awaitStaged(pendingChunks.remove());
  }

  /** Submits the complete body. Waits for the fsync, and then for copies if they are wanted. */
  public SubmitResult finish(CopyWait wait) {
    if (stage == 0) {
      // No variable holds the bytes during the wait.
      Supplier<SubmitResult> result =
          submitter.start(takeBuffer(), source, wait, this::releaseMemory);
      return result.get();
    }
    Report.Accepted accepted = submitStaged();
    return new SubmitResult(
        accepted,
        wait.isWanted()
            ? Optional.of(submitter.awaitCopies(accepted.id(), wait, source.application()))
            : Optional.empty());
  }

  private byte[] takeBuffer() {
    byte[] body = buffer.length == size ? buffer : Arrays.copyOf(buffer, size);
    buffer = new byte[0];
    return body;
  }

  private Report.Accepted submitStaged() {
    if (chunkLength > 0) {
      writeChunk();
    }
    while (!pendingChunks.isEmpty()) {
      awaitOldestChunk();
    }
    TxId id = hash.end();
    submitter.trace(id, source);
    return submitter.awaitAccepted(submitter.submitStaged(id, size, stage, source.application()));
  }

  /** Releases the memory, and deletes the staging file of an incomplete submission. */
  @Override
  public void close() {
    releaseMemory();
    if (stage != 0) {
      backend.store().staging().dropStage(stage);
      largeSlot.close();
    }
  }
}
