package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.base.memory.ByteBudget;
import dev.sorcha.peer.wire.sockets.TightFrames;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory for the messages of all gRPC calls: requests that arrive or wait for their
 * answer, and whole bodies that callers read. gRPC itself only limits the size of one message.
 *
 * <p>gRPC cannot pause a message. So beyond the limit a call ends whose message is incomplete: one
 * that has stalled, or else the latest, so that the others succeed.
 */
final class CallMemory extends ServerStreamTracer.Factory implements ServerInterceptor {

  /**
   * For small messages, so that the node answers while others are full. Further ones take shared
   * memory, as large ones do.
   */
  static final int RESERVE = 4 << 20;

  /** Time without a byte, as for connections of the HTTP API. */
  static final int STALLED_SECONDS = 30;

  private static final Context.Key<Call> CALL = Context.key("memory");

  /** Bytes that a call takes from the shared memory at once. */
  private static final int STEP = 64 << 10;

  /**
   * An estimate of the heap that gRPC and the core keep for a waiting call, besides its message.
   */
  static final int WAITING_CALL_BYTES = 4 << 10;

  private final BodyMemory bodies;
  private final LongSupplier nanos;
  private final ByteBudget budget;

  /** Bytes of all calls that no shared memory covers. */
  private final AtomicLong unshared = new AtomicLong();

  /** Calls with a large incomplete request. */
  private final Set<Call> arriving = ConcurrentHashMap.newKeySet();

  CallMemory(BodyMemory bodies, LongSupplier nanos) {
    this.bodies = bodies;
    this.nanos = nanos;
    this.budget = new ByteBudget(bodies.limit() + RESERVE);
    bodies.onPressure(() -> stalled(_ -> true).ifPresent(Call::refuse));
  }

  /** Returns the most that one application can add to {@link #held}. */
  long limit() {
    return budget.limit();
  }

  /** Returns the bytes in use. */
  long held() {
    return budget.held();
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Call();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> served, Metadata headers, ServerCallHandler<Q, A> next) {
    RefusableCall<Q, A> call = new RefusableCall<>(served);
    CALL.get().call = call;
    return call.listener(next.startCall(call, headers));
  }

  /** Names the application of the current thread's call, before its first message is requested. */
  static void chargeTo(String application) {
    CALL.get().chargeTo(application);
  }

  /**
   * Reserves memory for an answer of the current thread's call, until the caller has read it.
   *
   * @throws ApiException with BUSY if there is none
   */
  static void reserve(int bytes) {
    if (!CALL.get().take(bytes)) {
      throw new ApiException(ErrorCode.BUSY, "no memory for an answer of " + bytes + " bytes");
    }
  }

  /**
   * Counts the current thread's call until its end, because it is about to wait for the core.
   *
   * @throws ApiException with BUSY if there is no memory for it
   */
  static void reserveForWaiting() {
    if (!CALL.get().take(WAITING_CALL_BYTES)) {
      throw new ApiException(ErrorCode.BUSY, "too many calls are waiting; try again later");
    }
  }

  /**
   * Tells a listener the size of each message of the current thread's call, on the connection's
   * thread and before the message is passed on. The size of a compressed one is -1.
   */
  static void onMessageRead(LongConsumer listener) {
    CALL.get().onRead = listener;
  }

  private Optional<Call> stalled(Predicate<Call> among) {
    long before = nanos.getAsLong() - TimeUnit.SECONDS.toNanos(STALLED_SECONDS);
    return arriving.stream().filter(among).filter(call -> call.latest - before < 0).findAny();
  }

  /**
   * Ends a call with an incomplete message.
   *
   * @param small the call that has just received a part, in case no other is incomplete
   */
  private void relieve(Call small) {
    // An application that has used up its share must not end the calls of others.
    boolean isWithinShare = small.shared.isWithinShare(STEP);
    Predicate<Call> among =
        call -> isWithinShare || call.shared.application().equals(small.shared.application());
    stalled(among)
        .or(() -> arriving.stream().filter(among).max(Comparator.comparingLong(call -> call.began)))
        .orElse(small)
        .refuse();
  }

  /** The memory of one call. */
  private final class Call extends ServerStreamTracer {

    /** All bytes of this call. */
    private final ByteBudget.Lease own = budget.lease();

    /** The shared memory that covers them. */
    private volatile SharedBudget.Lease shared = bodies.lease("");

    private volatile @Nullable RefusableCall<?, ?> call;

    /** Times of the first and the latest part of a large message. */
    private volatile long began;

    private volatile long latest;
    private volatile boolean over;
    private volatile LongConsumer onRead = _ -> {};

    @Override
    public Context filterContext(Context context) {
      return context.withValue(CALL, this);
    }

    private synchronized void chargeTo(String application) {
      release();
      shared = bodies.lease(application);
    }

    private synchronized boolean take(long bytes) {
      own.resize(own.bytes() + bytes);
      boolean isInReserve = unshared.addAndGet(bytes) <= RESERVE && own.bytes() <= BodyMemory.SMALL;
      return isInReserve || share();
    }

    private boolean share() {
      while (shared.amount() < own.bytes()) {
        if (!shared.tryAcquire(STEP)) {
          return false;
        }

        unshared.addAndGet(-STEP);
      }
      return true;
    }

    private synchronized void release() {
      arriving.remove(this);
      unshared.addAndGet(shared.amount() - own.bytes());
      own.close();
      shared.close();
    }

    private synchronized boolean isLarge() {
      return own.bytes() > BodyMemory.SMALL;
    }

    /** A part of a message has arrived. */
    @Override
    public void inboundWireSize(long bytes) {
      if (over) {
        return;
      }
      boolean fits = take(bytes + TightFrames.PART_BYTES);
      if (isLarge()) {
        latest = nanos.getAsLong();
        if (arriving.add(this)) {
          began = latest;
        }
      }
      if (!fits) {
        relieve(this);
      }
    }

    private void refuse() {
      RefusableCall<?, ?> refused = call;
      if (refused != null
          && refused.refuse(GrpcErrors.status(ErrorCode.BUSY, "no memory for the message"))) {
        over = true;
        release();
      }
    }

    /** A message is complete. The next one of a stream counts anew. */
    @Override
    public void inboundMessageRead(int number, long wireBytes, long inflatedBytes) {
      arriving.remove(this);
      RefusableCall<?, ?> read = call;
      if (read != null && !read.getMethodDescriptor().getType().clientSendsOneMessage()) {
        release();
      }
      onRead.accept(inflatedBytes);
    }

    @Override
    public void streamClosed(Status status) {
      release();
    }
  }
}
