package dev.sorcha.peer.net.peerport.link;

import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that one call has written, after compression. gRPC reports those of a message before
 * {@code onNext} returns.
 */
public final class WireBytes {

  private static final Context.Key<WireBytes> OF_CALL = Context.key("wire-bytes");

  private final AtomicLong written = new AtomicLong();

  long written() {
    return written.get();
  }

  /** Counts a call of this node. */
  ClientStreamTracer.Factory forClient() {
    return new ClientStreamTracer.Factory() {
      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void outboundWireSize(long bytes) {
            written.addAndGet(bytes);
          }
        };
      }
    };
  }

  /** Counts each served call, for {@link #ofServedCall}. */
  public static ServerStreamTracer.Factory forServer() {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        WireBytes call = new WireBytes();
        return new ServerStreamTracer() {
          @Override
          public Context filterContext(Context context) {
            return context.withValue(OF_CALL, call);
          }

          @Override
          public void outboundWireSize(long bytes) {
            call.written.addAndGet(bytes);
          }
        };
      }
    };
  }

  /** Returns the count of the call that this thread is serving. */
  static WireBytes ofServedCall() {
    return OF_CALL.get();
  }
}
