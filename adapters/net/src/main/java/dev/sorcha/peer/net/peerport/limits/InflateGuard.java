package dev.sorcha.peer.net.peerport.limits;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection that sent a message which inflates beyond the limit. gRPC ends only the call,
 * so the sender could repeat it at once.
 */
public final class InflateGuard extends ServerStreamTracer.Factory {

  private static final Metadata.Key<String> ENCODING =
      Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);

  /** For calls without compression. */
  private static final ServerStreamTracer NOTHING_TO_WATCH = new ServerStreamTracer() {};

  /** Open connections by remote address; admission limits their number. */
  private final Map<SocketAddress, Channel> open = new ConcurrentHashMap<>();

  private final Consumer<Channel> abused;

  /**
   * @param abused receives each connection that is closed for this
   */
  public InflateGuard(Consumer<Channel> abused) {
    this.abused = abused;
  }

  /** Adds a connection that may carry calls. */
  public void onOpen(Channel channel) {
    SocketAddress from = channel.remoteAddress();
    open.put(from, channel);
    var _ = channel.closeFuture().addListener(closed -> open.remove(from, channel));
  }

  /** Closes the connection from an address. Begins below gRPC, which would wait for its calls. */
  public void disconnect(SocketAddress from) {
    Optional.ofNullable(open.get(from))
        .map(connection -> connection.pipeline().firstContext())
        .ifPresent(below -> {
          var _ = below.close();
        });
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return headers.containsKey(ENCODING) ? new Watch() : NOTHING_TO_WATCH;
  }

  private final class Watch extends ServerStreamTracer {

    private volatile @Nullable SocketAddress from;

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
      from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    }

    @Override
    public void streamClosed(Status status) {
      SocketAddress caller = from;
      Channel channel =
          caller != null && OversizedLog.isOversized(status.getCause()) ? open.get(caller) : null;
      if (channel != null) {
        abused.accept(channel);
        var _ = channel.close();
      }
    }
  }
}
