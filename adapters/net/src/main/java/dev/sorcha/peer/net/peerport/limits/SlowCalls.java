package dev.sorcha.peer.net.peerport.limits;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Iterator;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends a unary call whose request is not complete in time (threat U2). The core watches streams
 * between peers.
 *
 * <p>All calls are checked together once a second. Most requests arrive with the headers of their
 * call, so a timer for each would cost more than the call.
 */
public final class SlowCalls implements ServerInterceptor {

  private final LongSupplier nanos;
  private final int seconds;

  /** Calls without a complete request. Completed ones are removed at the next check. */
  private final ConcurrentLinkedQueue<Begun> begun = new ConcurrentLinkedQueue<>();

  private record Begun(AtomicReference<@Nullable ServerCall<?, ?>> waiting, long at) {}

  /**
   * @param seconds time for a request to arrive
   */
  public SlowCalls(LongSupplier nanos, int seconds) {
    this.nanos = nanos;
    this.seconds = seconds;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    ServerCall.Listener<Q> listener = next.startCall(call, headers);
    MethodDescriptor.MethodType type = call.getMethodDescriptor().getType();
    if (!type.clientSendsOneMessage()) {
      return listener;
    }
    AtomicReference<@Nullable ServerCall<?, ?>> waiting = new AtomicReference<>(call);
    begun.add(new Begun(waiting, nanos.getAsLong()));
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onHalfClose() {
        waiting.set(null);
        super.onHalfClose();
      }

      @Override
      public void onCancel() {
        waiting.set(null);
        super.onCancel();
      }
    };
  }

  /** Ends late calls. Only one thread at a time may call this. */
  public void look() {
    long latest = nanos.getAsLong() - TimeUnit.SECONDS.toNanos(seconds);
    for (Iterator<Begun> all = begun.iterator(); all.hasNext(); ) {
      Begun one = all.next();
      boolean late = one.at() - latest <= 0;
      ServerCall<?, ?> call = late ? one.waiting().getAndSet(null) : one.waiting().get();
      if (call == null) {
        all.remove();
      } else if (late) {
        all.remove();
        end(call);
      }
    }
  }

  /** Number of remembered calls. */
  public int size() {
    return begun.size();
  }

  /** Ends a call. No answer has begun, because the request is incomplete. */
  private void end(ServerCall<?, ?> call) {
    try {
      call.close(
          Status.DEADLINE_EXCEEDED.withDescription("no request within " + seconds + " s"),
          new Metadata());
    } catch (IllegalStateException closed) {
      // The call ended at this moment; the check continues with the others.
    }
  }
}
