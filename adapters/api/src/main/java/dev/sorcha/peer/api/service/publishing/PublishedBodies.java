package dev.sorcha.peer.api.service.publishing;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.base.memory.ByteBudget;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.store.engine.StagingArea;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.List;

/**
 * Receives the bodies of requests that publish messages. One that may exceed 1 MiB arrives in a
 * staging file, so it takes memory only while the node signs and stores it, however slow its sender
 * is.
 */
public final class PublishedBodies {

  private final Submitter submitter;
  private final BodyMemory memory;

  /** The bytes of staging files. */
  private final SharedBudget disk;

  /** A body is in memory again in its envelope. Only the node's own work holds this budget. */
  private final ByteBudget envelopes;

  public PublishedBodies(Submitter submitter, BodyMemory memory) {
    this.submitter = submitter;
    this.memory = memory;
    this.disk = new SharedBudget(2 * memory.limit(), memory.limit());
    this.envelopes = new ByteBudget(memory.limit() / 2);
  }

  /** Begins a request. The caller closes it as soon as the messages have left memory. */
  public Request open(String application) {
    return new Request(application);
  }

  /** The memory of one request. Any thread may close it, also more than once. */
  public final class Request implements AutoCloseable {

    private final SharedBudget.Lease body;
    private final ByteBudget.Lease envelope = envelopes.lease();

    private Request(String application) {
      this.body = memory.lease(application);
    }

    /**
     * Reads the body.
     *
     * @param length the announced size, which {@link #requireAtMost} has checked, or -1
     * @throws ApiException with TOO_LARGE or BUSY, or if the disk fails
     */
    public byte[] read(InputStream in, long length, int maxBytes) throws IOException {
      if (length > Frame.MAX_WHOLE) {
        return readThroughFile(in, (int) length);
      }
      if (length > BodyMemory.SMALL) {
        memory.reserve(body, 2 * length);
      }
      if (length >= 0) {
        byte[] all = new byte[(int) length];
        new DataInputStream(in).readFully(all);
        return all;
      }
      byte[] start = in.readNBytes(BodyMemory.SMALL + 1);
      return start.length <= BodyMemory.SMALL
          ? start
          : readThroughFile(new SequenceInputStream(new ByteArrayInputStream(start), in), maxBytes);
    }

    private byte[] readThroughFile(InputStream in, int maxBytes) throws IOException {
      StagingArea staging = submitter.backend().store().staging();
      long stage = staging.newStage();
      try (SharedBudget.Lease file = disk.lease(body.application())) {
        requireRoom(file.tryAcquire(maxBytes, BodyMemory.TIMEOUT));
        int size = copy(in, staging, stage, maxBytes);
        memory.reserve(body, size);
        requireRoom(envelope.tryAcquire(size, BodyMemory.TIMEOUT));
        return Backend.read(() -> staging.read(stage, size));
      } catch (InterruptedException stopping) {
        throw ApiException.interrupted();
      } finally {
        staging.dropStage(stage);
      }
    }

    @Override
    public void close() {
      envelope.close();
      body.close();
    }
  }

  private int copy(InputStream in, StagingArea staging, long stage, int maxBytes)
      throws IOException {
    int size = 0;
    for (byte[] part = in.readNBytes(Chunk.SIZE);
        part.length > 0;
        part = in.readNBytes(Chunk.SIZE)) {
      requireAtMost((long) size + part.length, maxBytes);
      submitter.awaitStaged(
          Backend.write(staging.stage(stage, size / Chunk.SIZE, List.of(Chunk.of(part)))));
      size += part.length;
    }
    return size;
  }

  /** Refuses a longer body with TOO_LARGE. */
  public static void requireAtMost(long length, int maxBytes) {
    if (length > maxBytes) {
      throw new ApiException(ErrorCode.TOO_LARGE, "body (expected: <= " + maxBytes + " bytes)");
    }
  }

  private static void requireRoom(boolean hasRoom) {
    if (!hasRoom) {
      throw new ApiException(
          ErrorCode.BUSY, "too many large messages are being published; try again");
    }
  }
}
