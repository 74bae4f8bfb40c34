package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.model.PeerAddress;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.LinkedHashSet;

/**
 * Compresses the streams that this node dials. A gRPC call must name its encoding before the peer
 * has said which ones it accepts. So every stream names gzip, and uses it only if the answer lists
 * it. Addresses whose peers refuse the name alone are remembered.
 */
public final class GzipStreams {

  /** Most addresses. The oldest is forgotten first, and then refuses another dial. A guess. */
  private static final int MAX = 1_024;

  private static final String GZIP = "gzip";

  private static final Metadata.Key<String> ACCEPTED =
      Metadata.Key.of("grpc-accept-encoding", Metadata.ASCII_STRING_MARSHALLER);

  private final boolean compress;
  private final LinkedHashSet<PeerAddress> refusing = new LinkedHashSet<>();

  GzipStreams(boolean compress) {
    this.compress = compress;
  }

  private synchronized boolean isOffered(PeerAddress address) {
    return compress && !refusing.contains(address);
  }

  /** A dial has failed. Returns whether gzip was the reason, so that another one may succeed. */
  public synchronized boolean onFailed(PeerAddress address, Throwable error) {
    Status status = Status.fromThrowable(error);
    if (status.getCode() != Status.Code.UNIMPLEMENTED
        || !String.valueOf(status.getDescription()).contains(GZIP)
        || !isOffered(address)) {
      return false;
    }
    refusing.add(address);
    if (refusing.size() > MAX) {
      refusing.removeFirst();
    }
    return true;
  }

  /** Compresses calls to this address. */
  ClientInterceptor at(PeerAddress address) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        // A unary call sends one small message, for which compression gains nothing.
        return method.getType().clientSendsOneMessage() || !isOffered(address)
            ? next.newCall(method, options)
            : new Offering<>(next.newCall(method, options.withCompression(GZIP)));
      }
    };
  }

  private static final class Offering<Q, A> extends SimpleForwardingClientCall<Q, A> {
    private volatile boolean isAccepted;

    Offering(ClientCall<Q, A> call) {
      super(call);
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onHeaders(Metadata answered) {
              isAccepted = String.valueOf(answered.get(ACCEPTED)).contains(GZIP);
              super.onHeaders(answered);
            }
          },
          headers);
      super.setMessageCompression(false);
    }

    @Override
    public void setMessageCompression(boolean enabled) {
      super.setMessageCompression(enabled && isAccepted);
    }
  }
}
