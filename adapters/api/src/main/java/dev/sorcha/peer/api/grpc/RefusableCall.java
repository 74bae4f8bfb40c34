package dev.sorcha.peer.api.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A gRPC call that any thread can refuse while its request is incomplete. Its handler then gets no
 * further message, and what it still answers is dropped.
 */
final class RefusableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

  private final boolean isSingle;

  /** Guarded by this, like all writes to the caller. */
  private boolean refused;

  /** The handler has the only request; guarded by this. */
  private boolean begun;

  RefusableCall(ServerCall<Q, A> call) {
    super(call);
    this.isSingle = call.getMethodDescriptor().getType().clientSendsOneMessage();
  }

  /** Ends the call with this status. Returns false if it is too late. */
  synchronized boolean refuse(Status status) {
    if (refused || begun) {
      return false;
    }
    try {
      delegate().close(status, new Metadata());
    } catch (IllegalStateException answered) {
      // The handler has ended the call without waiting for the rest.
      return false;
    }
    refused = true;
    return true;
  }

  private synchronized boolean begins() {
    begun = isSingle && !refused;
    return !refused;
  }

  private synchronized boolean isRefused() {
    return refused;
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!refused) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(A message) {
    if (!refused) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!refused) {
      super.close(status, trailers);
    }
  }

  /** Returns a listener before this one. */
  ServerCall.Listener<Q> listener(ServerCall.Listener<Q> handler) {
    return new SimpleForwardingServerCallListener<>(handler) {
      @Override
      public void onMessage(Q message) {
        if (begins()) {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!isRefused()) {
          super.onHalfClose();
        }
      }

      // A stream's thread ends only if its call is cancelled.
      @Override
      public void onComplete() {
        if (isRefused()) {
          super.onCancel();
        } else {
          super.onComplete();
        }
      }
    };
  }
}
