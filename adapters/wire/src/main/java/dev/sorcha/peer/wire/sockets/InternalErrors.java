package dev.sorcha.peer.wire.sockets;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs any exception or {@link Error} that a gRPC handler throws, and ends the call with a status
 * that reveals nothing about it. A {@link StatusRuntimeException} is left to gRPC, because callers
 * can cause one at will, for example with an invalid message.
 */
public final class InternalErrors implements ServerInterceptor {

  private static final Logger log = LoggerFactory.getLogger(InternalErrors.class);

  private final Status status;

  /**
   * @param status what the caller receives
   */
  public InternalErrors(Status status) {
    this.status = status;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    try {
      return new Guarded<>(call, next.startCall(call, headers));
    } catch (RuntimeException | Error thrown) {
      fail(call, thrown);
      return new ServerCall.Listener<>() {};
    }
  }

  private void fail(ServerCall<?, ?> call, Throwable thrown) {
    if (thrown instanceof StatusRuntimeException refusal) {
      throw refusal;
    }
    log.error("{} failed", call.getMethodDescriptor().getFullMethodName(), thrown);
    try {
      call.close(status, new Metadata());
    } catch (IllegalStateException alreadyClosed) {
      // The handler had answered before it failed.
    }
  }

  /** After a failure the handler only learns that the call was cancelled, so that it cleans up. */
  private final class Guarded<Q> extends ServerCall.Listener<Q> {

    private final ServerCall<Q, ?> call;
    private final ServerCall.Listener<Q> handler;
    private boolean failed;

    Guarded(ServerCall<Q, ?> call, ServerCall.Listener<Q> handler) {
      this.call = call;
      this.handler = handler;
    }

    @Override
    public void onMessage(Q message) {
      guard(() -> handler.onMessage(message));
    }

    @Override
    public void onHalfClose() {
      guard(handler::onHalfClose);
    }

    @Override
    public void onReady() {
      guard(handler::onReady);
    }

    @Override
    public void onCancel() {
      handler.onCancel();
    }

    @Override
    public void onComplete() {
      if (failed) {
        handler.onCancel();
      } else {
        handler.onComplete();
      }
    }

    private void guard(Runnable event) {
      if (failed) {
        return;
      }
      try {
        event.run();
      } catch (RuntimeException | Error thrown) {
        fail(call, thrown);
        failed = true;
      }
    }
  }
}
