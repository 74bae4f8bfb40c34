package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.listener.BindErrors;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.listener.ListenerNames;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import io.javalin.Javalin;
import io.javalin.compression.CompressionStrategy;
import io.javalin.config.JavalinConfig;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.util.JavalinException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.LowResourceMonitor;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/1.1 listener with or without TLS (design/adr/0006): Javalin's routes on a minimal Jetty,
 * behind a {@link RequestFilter}. Routes may block. Every refusal is problem JSON, and no answer
 * contains a stack trace.
 */
public final class HttpListener implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(HttpListener.class);

  /** Open requests of one application. The shares of others come on top. */
  public static final int MAX_REQUESTS = 256;

  /**
   * Connections per listener: more than all requests that {@link RequestShares} lets last. Idle
   * ones are closed earlier, see {@link IdleConnectionEvictor}. If all are in use, further ones
   * wait in the system's queue.
   */
  static final int MAX_CONNECTIONS =
      (int) RequestShares.LIMIT.max() + RequestShares.MAX_QUEUED + 32;

  /** Content type of server-sent events. */
  public static final String EVENTS_TYPE = "text/event-stream";

  /** Content type of raw bytes. */
  public static final String BYTES_TYPE = "application/octet-stream";

  /** Attribute of a HEAD request that is served as GET. */
  static final String HEAD_ONLY = "head-only";

  /** Attribute of a request through a reverse proxy, with the path that was before its own. */
  static final String PREFIX = "path-prefix";

  /** The system's queue. Beyond it, a client repeats its attempt only after a second or more. */
  private static final int MAX_WAITING = 1_024;

  private static final int HEADER_BYTES = 8 << 10;

  /**
   * Time without a byte in either direction after which a connection is closed, including that of a
   * stalled stream.
   */
  private static final int IDLE_MILLIS = 30_000;

  private static final int STOP_MILLIS = 2_000;

  private final int port;
  private final ExecutorService handlers;
  private final Javalin server;

  private HttpListener(int port, ExecutorService handlers, Javalin server) {
    this.port = port;
    this.handlers = handlers;
    this.server = server;
  }

  /**
   * Binds and serves.
   *
   * @param option name of the option that sets the port, for the message
   * @param handlers runs the routes, and ends with the listener
   * @param authorizer creates the authorisation from the listener's names; empty if it serves no
   *     secrets
   * @param routes adds the routes
   * @throws BindException if the port is in use; the message names the port and the remedy
   */
  public static HttpListener open(
      String option,
      Binding binding,
      ExecutorService handlers,
      Function<ListenerNames, Optional<ApiAuthorizer>> authorizer,
      Consumer<RoutesConfig> routes)
      throws IOException {
    ServerSocketChannel socket = bind(option, binding);
    int bound = socket.socket().getLocalPort();

    try {
      ListenerNames names = new ListenerNames(binding, bound);
      RequestFilter filter =
          new RequestFilter(names, authorizer.apply(names), binding.pathPrefix());
      Javalin server =
          Javalin.create(
                  config -> configure(config, connector(binding, socket), handlers, filter, routes))
              .start();
      return new HttpListener(bound, handlers, server);
    } catch (UncheckedIOException failed) {
      socket.close();
      throw failed.getCause();
    }
  }

  /**
   * Binds the port without Jetty, because the filter must know the port and the failure needs its
   * own message.
   */
  private static ServerSocketChannel bind(String option, Binding binding) throws IOException {
    ServerSocketChannel socket = ServerSocketChannel.open();
    try {
      socket.bind(new InetSocketAddress(binding.address(), binding.port()), MAX_WAITING);
      return socket;
    } catch (IOException taken) {
      socket.close();
      BindException failure = new BindException(BindErrors.cannotBind(option, binding, taken));
      failure.initCause(taken);
      throw failure;
    }
  }

  private static void configure(
      JavalinConfig config,
      BiFunction<Server, HttpConfiguration, Connector> connector,
      ExecutorService handlers,
      RequestFilter filter,
      Consumer<RoutesConfig> routes) {
    config.startup.showJavalinBanner = false;
    config.startup.showOldJavalinVersionWarning = false;
    config.startup.startupWatcherEnabled = false;
    config.http.compressionStrategy = CompressionStrategy.NONE;
    config.http.prefer405over404 = true;
    config.jetty.threadPool = threads(handlers);
    config.jetty.modifyHttpConfiguration(HttpListener::configureHttp);
    config.jetty.addConnector(connector);
    config.jetty.modifyServer(server -> {
      server.setStopTimeout(STOP_MILLIS);
      // Javalin adds this monitor without any limit to watch, and it would poll every second.
      server.getBeans(LowResourceMonitor.class).forEach(server::removeBean);
      server.setHandler(filter);
      server.setErrorHandler(RequestFilter::onError);
    });
    config.jetty.modifyServletContextHandler(
        context -> context.getServletHandler().setDecodeAmbiguousURIs(true));
    RoutesConfig own = config.routes;
    own.exception(ApiException.class, (refused, ctx) -> refuse(ctx, refused));
    own.exception(HttpResponseException.class, (refused, ctx) -> refuse(ctx, refused));
    own.exception(IOException.class, (gone, ctx) -> cutOff(ctx, gone));
    own.error(408, HttpListener::timedOut);
    own.exception(HttpException.RuntimeException.class, (broken, ctx) -> cutOff(ctx, broken));
    own.exception(
        Exception.class,
        (bug, ctx) -> {
          log.error("{} {} failed", ctx.method(), ctx.path(), bug);
          refuse(ctx, ErrorCode.INTERNAL, "the node's log has the details");
        });
    // Javalin's exception handlers do not see an Error.
    config.router.handlerWrapper(endpoint ->
        ctx -> {
          try {
            endpoint.handler.handle(ctx);
          } catch (Error bug) {
            throw new IllegalStateException(bug);
          }
        });
    routes.accept(own);
  }

  /**
   * Creates a pool for the acceptor, the selector and two workers. Blocking code runs on the given
   * executor.
   */
  private static QueuedThreadPool threads(ExecutorService handlers) {
    QueuedThreadPool pool = new QueuedThreadPool(8, 2);
    pool.setName("http");
    pool.setDaemon(true);
    pool.setReservedThreads(0);
    pool.setVirtualThreadsExecutor(handlers);
    return pool;
  }

  private static void configureHttp(HttpConfiguration http) {
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(HEADER_BYTES);
    http.setIdleTimeout(IDLE_MILLIS);
    // A hash in Base64 may contain a slash, which clients encode as %2F; routes see one segment.
    http.setUriCompliance(
        UriCompliance.DEFAULT.with(
            "base64-in-paths", UriCompliance.Violation.AMBIGUOUS_PATH_SEPARATOR));
  }

  private static BiFunction<Server, HttpConfiguration, Connector> connector(
      Binding binding, ServerSocketChannel socket) {
    return (server, http) -> {
      // The filter checks names. Jetty would refuse those that the certificate lacks, such as the
      // address of a load balancer.
      http.addCustomizer(new SecureRequestCustomizer(false));
      HttpConnectionFactory plain = new HttpConnectionFactory(http);
      return open(
          new ServerConnector(
              server,
              1,
              1,
              binding
                  .tls()
                  .map(context ->
                      new ConnectionFactory[] {
                        new SslConnectionFactory(secured(context), plain.getProtocol()), plain
                      })
                  .orElse(new ConnectionFactory[] {plain})),
          socket);
    };
  }

  private static SslContextFactory.Server secured(SSLContext context) {
    SslContextFactory.Server factory = new SslContextFactory.Server();
    factory.setSslContext(context);
    return factory;
  }

  private static ServerConnector open(ServerConnector connector, ServerSocketChannel socket) {
    connector.setIdleTimeout(IDLE_MILLIS);
    connector.setShutdownIdleTimeout(STOP_MILLIS / 8);
    connector.addBean(new NetworkConnectionLimit(MAX_CONNECTIONS, connector));
    connector.addBean(new IdleConnectionEvictor(connector));
    try {
      connector.open(socket);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return connector;
  }

  /** Returns the number of open connections. */
  public int connections() {
    return Stream.of(server.jettyServer().server().getConnectors())
        .mapToInt(connector -> connector.getConnectedEndPoints().size())
        .sum();
  }

  /** Returns the bound port. */
  public int port() {
    return port;
  }

  /** Sends a JSON answer. */
  public static void json(Context ctx, int status, Object body) {
    ctx.status(status).contentType(ApiJson.TYPE).result(ApiJson.bytes(body));
  }

  /**
   * Starts a streamed answer. A header tells proxies not to buffer it.
   *
   * @return true for a HEAD request, which gets no content
   */
  public static boolean stream(Context ctx, String type) {
    ctx.contentType(type)
        .header("Cache-Control", "no-store, no-transform")
        .header("X-Accel-Buffering", "no");
    return isHead(ctx);
  }

  /** Returns the path by which the client of this request reaches one of this listener. */
  public static String path(Context ctx, String path) {
    Object prefix = ctx.req().getAttribute(PREFIX);
    return prefix == null ? path : prefix + path;
  }

  /** Whether this is a HEAD request. */
  public static boolean isHead(Context ctx) {
    return ctx.req().getAttribute(HEAD_ONLY) != null;
  }

  /**
   * Refuses a compressed body, whose bytes would be stored as the content.
   *
   * @throws ApiException with WRONG_CONTENT_ENCODING
   */
  public static void requirePlain(Context ctx) {
    String encoding = ctx.header("Content-Encoding");
    if (encoding != null && !encoding.isBlank() && !encoding.strip().equalsIgnoreCase("identity")) {
      ctx.header("Accept-Encoding", "identity");
      throw new ApiException(
          ErrorCode.WRONG_CONTENT_ENCODING,
          "Content-Encoding (expected: none; the node stores the bytes as they are sent)");
    }
  }

  /**
   * Handles an incomplete request: the client disconnected or sent invalid HTTP. That is no fault
   * of the node, so it is not logged as one.
   */
  private static void cutOff(Context ctx, Exception broken) {
    log.debug("{} {} was incomplete: {}", ctx.method(), ctx.path(), broken.toString());
    if (!ctx.res().isCommitted()) {
      ctx.header("Connection", "close");
      refuse(ctx, ErrorCode.BAD_REQUEST, "the body is shorter than announced, or is invalid HTTP");
    }
  }

  /** Answers for a stalled client; the router's own answer has no content. */
  private static void timedOut(Context ctx) {
    ctx.contentType(ApiJson.PROBLEM_TYPE)
        .result(
            ProblemDetails.bytes(
                408,
                ErrorCode.BAD_REQUEST,
                "the rest of the body did not arrive within " + IDLE_MILLIS / 1_000 + " s"));
  }

  private static void refuse(Context ctx, ErrorCode code, String detail) {
    refuse(ctx, new ApiException(code, detail));
  }

  private static void refuse(Context ctx, ApiException refused) {
    ErrorCode code = refused.code();
    if (code.httpStatus() == 401) {
      ctx.header("WWW-Authenticate", "Bearer");
    }
    if (code.retryAfterSeconds() > 0) {
      ctx.header("Retry-After", Integer.toString(code.retryAfterSeconds()));
    }
    ctx.status(code.httpStatus())
        .contentType(ApiJson.PROBLEM_TYPE)
        .result(ProblemDetails.bytes(refused));
  }

  private static void refuse(Context ctx, HttpResponseException refused) {
    switch (refused.getStatus()) {
      case 404 -> refuse(ctx, ErrorCode.NO_SUCH_PATH, ctx.path());
      case 405 -> {
        String allowed = refused.getDetails().getOrDefault("availableMethods", "");
        ctx.header("Allow", allowed.contains("GET") ? allowed + ", HEAD" : allowed);
        refuse(ctx, ErrorCode.METHOD_NOT_ALLOWED, ctx.method() + " " + ctx.path());
      }
      default -> refuse(ctx, ErrorCode.BAD_REQUEST, "the request failed");
    }
  }

  /**
   * Refuses new requests, waits up to two seconds for pending ones, then ends them. Ending some is
   * no failure: the listener is closed in any case.
   */
  @Override
  public void close() {
    try {
      server.stop();
    } catch (JavalinException impatient) {
      // Jetty throws this after it has stopped everything, if its time for a graceful end ran out.
      log.warn("pending requests on port {} were cancelled at shutdown", port);
    }
    handlers.shutdownNow();
  }
}
