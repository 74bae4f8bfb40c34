package dev.sorcha.peer.net.peerport.unary;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Assembles bodies above 1 MiB for callers that want a body in one message, as the original
 * services define it. The bodies are in memory, so all such answers share one limit.
 *
 * <p>A body counts as memory of peers before its first chunk is read. Slow peers thus give way
 * before it takes their place, and the two limits do not add up. The transport then copies it, for
 * which there is no room beside a nearly full write queue.
 */
public final class WholeBodies {

  private final CoreInbox inbox;
  private final Chunks chunks;
  private final PeerMemory memory;
  private final AtomicLong held = new AtomicLong();

  public WholeBodies(CoreInbox inbox, Chunks chunks, PeerMemory memory) {
    this.inbox = inbox;
    this.chunks = chunks;
    this.memory = memory;
  }

  /** Bytes of the bodies that are being sent. */
  public long held() {
    return held.get();
  }

  /** The result of a request for a large body. */
  public sealed interface Found {

    /**
     * The whole body.
     *
     * @param over must be called once with whether the answer was written
     */
    record Whole(ByteString bytes, Consumer<Boolean> over) implements Found {}

    /** This node does not have the body. */
    record Absent() implements Found {}

    /** Such answers already occupy too much memory. */
    record Busy(String detail) implements Found {}
  }

  /** Reads a body that the core does not serve in one message. The answer never fails. */
  public CompletableFuture<Found> read(Caller caller, TxId id) {
    CompletableFuture<Found> answer = new CompletableFuture<>();
    FailedAnswers.whenComplete(
        inbox.call(replyTo -> new Input.Received(caller, Request.Stream.forGet(id), replyTo)),
        (response, problem) -> {
          if (problem != null) {
            answer.complete(new Found.Busy(String.valueOf(problem.getMessage())));
          } else if (response instanceof Response.Contents(var request, var manifest)) {
            begin(caller, id, manifest, answer);
          } else {
            answer.complete(new Found.Absent());
          }
        },
        () -> answer.complete(new Found.Busy("internal error")));
    return answer;
  }

  private void begin(Caller caller, TxId id, Manifest manifest, CompletableFuture<Found> answer) {
    int size = manifest.sizeBytes();
    if (held.addAndGet(size) > PortLimits.WHOLE_BODIES_BYTES || memory.isDiskBehind()) {
      held.addAndGet(-size);
      answer.complete(busy(size));
      return;
    }
    new Reading(caller, id, manifest, answer).begin();
  }

  /** A body on its way from the disk. */
  private final class Reading {

    private final Caller caller;
    private final TxId id;
    private final Manifest manifest;
    private final CompletableFuture<Found> answer;
    private final PeerMemory.Holder holder = memory.holder(this::bytes, this::displace);
    private volatile boolean isOver;
    private volatile boolean isDisplaced;

    Reading(Caller caller, TxId id, Manifest manifest, CompletableFuture<Found> answer) {
      this.caller = caller;
      this.id = id;
      this.manifest = manifest;
      this.answer = answer;
    }

    private long bytes() {
      return isOver ? 0 : manifest.sizeBytes();
    }

    private void displace() {
      isDisplaced = true;
    }

    void begin() {
      holder.update();
      readOn(0, ByteString.EMPTY);
    }

    private void readOn(int place, ByteString before) {
      if (isDisplaced) {
        fail(busy(manifest.sizeBytes()));
      } else if (place == manifest.digests().size()) {
        end(new Found.Whole(before, answered(caller, id, manifest.sizeBytes())));
      } else {
        chunks.read(
            id,
            place,
            chunk ->
                chunk
                    .map(Chunk::buffer)
                    .map(UnsafeByteOperations::unsafeWrap)
                    .ifPresentOrElse(
                        bytes -> readOn(place + 1, before.concat(bytes)),
                        () -> fail(new Found.Absent())));
      }
    }

    private void fail(Found found) {
      held.addAndGet(-manifest.sizeBytes());
      end(found);
    }

    /** The call counts the memory of its answer. */
    private void end(Found found) {
      isOver = true;
      holder.update();
      answer.complete(found);
    }
  }

  /** Ends an answer. It must not refer to the bytes, of which the transport has a copy. */
  private Consumer<Boolean> answered(Caller caller, TxId id, int sizeBytes) {
    return written -> {
      held.addAndGet(-sizeBytes);
      if (written) {
        inbox.put(new Input.Served(caller.id(), id));
      }
    };
  }

  private static Found busy(int sizeBytes) {
    return new Found.Busy("no memory for a body of " + sizeBytes + " bytes in one message");
  }
}
