package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.api.listener.BindErrors;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.listener.ListenerNames;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.wire.sockets.Buffers;
import dev.sorcha.peer.wire.sockets.InternalErrors;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerInterceptors;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The API over gRPC ({@code node_api.proto}), with or without TLS, with a token. It has its own
 * server beside the HTTP one (design/adr/0006).
 */
public final class GrpcApi implements AutoCloseable {

  /** Largest size of a message without the body. */
  private static final int ENVELOPE = 64 << 10;

  /** These limits are stricter than for peers: one application calls, not a network. */
  private static final int HEADER_BYTES = 8 << 10;

  /** As for peers. */
  private static final int HANDSHAKE_SECONDS = 10;

  /** The least that HTTP/2 recommends (RFC 9113, 6.5.2). Clients queue further calls. */
  private static final int CALLS_PER_CONNECTION = 100;

  private static final int RESETS = 200;
  private static final int RESET_WINDOW_SECONDS = 30;

  private static final int WINDOW = 1 << 20;

  /** Passes the bytes of messages on. gRPC's own version buffers and copies each of them. */
  private static final MethodDescriptor.Marshaller<InputStream> UNPARSED =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
          return message;
        }

        @Override
        public InputStream parse(InputStream message) {
          return message;
        }
      };

  private final Binding binding;
  private final GrpcConnections connections;
  private final Tokens tokens;
  private final Server server;
  private final OpenStreams streams;
  private final Uploads uploads;
  private final WholeDeliveries whole;
  private final CallMemory memory;

  private GrpcApi(
      Binding binding,
      GrpcConnections connections,
      Tokens tokens,
      Server server,
      OpenStreams streams,
      Uploads uploads,
      WholeDeliveries whole,
      CallMemory memory) {
    this.binding = binding;
    this.connections = connections;
    this.tokens = tokens;
    this.server = server;
    this.streams = streams;
    this.uploads = uploads;
    this.whole = whole;
    this.memory = memory;
  }

  /**
   * Binds and serves.
   *
   * @param bodies shared with the API over HTTP
   * @param ready whether the node accepts submissions, for the health service
   * @throws BindException if the port is in use; the message names the port and the remedy
   */
  public static GrpcApi open(
      Services services, Tokens tokens, Binding binding, BodyMemory bodies, BooleanSupplier ready)
      throws IOException {
    // A batch may have 1 MiB, however small the limit for one transaction is.
    int largestMessage = Math.max(bodies.maxBodyBytes(), Frame.MAX_WHOLE) + ENVELOPE;
    OpenStreams streams = new OpenStreams();
    Uploads uploads = new Uploads(services.submitter(), bodies);
    WholeDeliveries whole = new WholeDeliveries(bodies);
    NodeRpc calls =
        new NodeRpc(
            services,
            uploads,
            streams,
            new GrpcDeliveries(services, streams, new DeliveredMessages(services.reader(), whole)),
            new GrpcTopics(services, streams, whole));
    AtomicReference<ListenerNames> names =
        new AtomicReference<>(new ListenerNames(binding, binding.port()));
    // Never shut down: gRPC reports the end of broken connections on it after the server has ended.
    ThreadFactory threads = Thread.ofVirtual().name("grpc-api-", 0).factory();
    Executor handlers = task -> threads.newThread(task).start();
    CallMemory memory = new CallMemory(bodies, System::nanoTime);
    GrpcConnections connections = new GrpcConnections(binding.tls());
    Server server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(binding.address(), binding.port()),
                InternalNettyServerCredentials.create(connections))
            .withChildOption(ChannelOption.ALLOCATOR, Buffers.SHARED)
            .executor(Runnable::run)
            .callExecutor(
                new ServerCallExecutorSupplier() {
                  @Override
                  public <Q, A> @Nullable Executor getExecutor(
                      ServerCall<Q, A> call, Metadata headers) {
                    String method = call.getMethodDescriptor().getFullMethodName();
                    return NodeRpc.NON_BLOCKING.contains(method) ? null : handlers;
                  }
                })
            .intercept(new GrpcAuthorizer(names::get, tokens, connections))
            .intercept(memory)
            .intercept(new InternalErrors(GrpcErrors.INTERNAL))
            .addStreamTracerFactory(memory)
            .addService(
                // Messages are parsed behind the gate, which answers for invalid ones.
                ServerInterceptors.useMarshalledMessages(calls.bindService(), UNPARSED))
            .addService(new GrpcHealth(ready, streams))
            .addService(ProtoReflectionServiceV1.newInstance())
            .addService(alphaReflection())
            .maxInboundMessageSize(largestMessage)
            .maxInboundMetadataSize(HEADER_BYTES)
            .flowControlWindow(WINDOW)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION)
            .maxRstFramesPerWindow(RESETS, RESET_WINDOW_SECONDS)
            .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(10, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .keepAliveTime(20, TimeUnit.SECONDS)
            .keepAliveTimeout(10, TimeUnit.SECONDS)
            .maxConnectionIdle(5, TimeUnit.MINUTES)
            .build();
    try {
      server.start();
    } catch (IOException taken) {
      BindException failure =
          new BindException(BindErrors.cannotBind("api-grpc-port", binding, taken));
      failure.initCause(taken);
      throw failure;
    }
    // No client can call earlier: it learns an automatically chosen port from this node.
    names.set(new ListenerNames(binding, server.getPort()));
    return new GrpcApi(binding, connections, tokens, server, streams, uploads, whole, memory);
  }

  /** Returns reflection under {@code v1alpha}, the only version that many clients ask for. */
  @SuppressWarnings("deprecation")
  private static BindableService alphaReflection() {
    return io.grpc.protobuf.services.ProtoReflectionService.newInstance();
  }

  /** Returns the number of open connections. */
  public int connections() {
    return connections.connections();
  }

  /** Returns {@code host:port} for programs of this machine. */
  public String address() {
    return binding.local(port());
  }

  /** Ends the subscriptions of tokens that are no longer accepted. */
  public void endRevoked() {
    streams.endUnless(tokens::isCurrent);
  }

  /** Returns the bound port. */
  public int port() {
    return server.getPort();
  }

  /** Limit for open subscriptions. */
  public static final int MAX_STREAMS = OpenStreams.MAX;

  /** The connections that one application can have. */
  public static final int MAX_CONNECTIONS = GrpcConnections.MAX_CONNECTIONS;

  /** Returns the number of open subscriptions. */
  public int streams() {
    return streams.count();
  }

  /** Returns the limit for {@link #messageBytes}. */
  public long maxMessageBytes() {
    return memory.limit();
  }

  /** Returns the bytes of messages that arrive, wait for their answer, or are read as a whole. */
  public long messageBytes() {
    return memory.held();
  }

  /** Returns the submissions that are arriving. */
  public Uploads uploads() {
    return uploads;
  }

  /** Returns the limit for {@link #largeBodyBytes}. */
  public long maxLargeBodyBytes() {
    return whole.transactions().share();
  }

  /** Returns the bytes of large bodies that wait in memory for subscribers. */
  public long largeBodyBytes() {
    return whole.transactions().held();
  }

  /** Ends the subscriptions, then the server. Takes about three seconds at most. */
  @Override
  public void close() {
    server.shutdown();
    streams.close();
    try {
      if (!server.awaitTermination(1, TimeUnit.SECONDS)) {
        server.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      server.shutdownNow();
    }
  }
}
