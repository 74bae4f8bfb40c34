package dev.sorcha.peer.app.cli.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.commons.io.IOUtils;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.EofSensorInputStream;
import org.apache.hc.core5.http.io.EofSensorWatcher;
import org.apache.hc.core5.http.io.entity.HttpEntityWrapper;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one node with HttpCore, without redirects and proxies. It repeats only a
 * request that was refused for its {@code Expect} field. Any thread may use and close it.
 *
 * <p>It opens the sockets itself, because HttpCore's pool would obey the JVM's SOCKS settings, and
 * would read an endless response to its end before closing it.
 */
public final class NodeHttp implements AutoCloseable {

  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  /** A server closes idle connections: Jetty after 30 seconds, a proxy perhaps after 5. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(4);

  /** Larger content waits until the server wants it, so that a refusal always arrives. */
  private static final int EXPECT_CONTINUE_BYTES = 65_536;

  /**
   * The node's heads have 300 bytes. A proxy may omit {@code 100 Continue}; the time is a guess.
   */
  private static final Http1Config LIMITS =
      Http1Config.custom()
          .setMaxLineLength(65_536)
          .setMaxHeaderCount(100)
          .setWaitForContinueTimeout(Timeout.ofSeconds(1))
          .build();

  private final HttpRequestExecutor executor = new HttpRequestExecutor(LIMITS, null, null);
  private final URI server;
  private final @Nullable SSLSocketFactory tls;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable Idle> idle = new AtomicReference<>();
  private volatile boolean closed;

  /**
   * @param socket the one below TLS, whose closing does not wait for another thread's write
   */
  private record Connection(Socket socket, DefaultBHttpClientConnection http) {}

  private record Idle(Connection connection, long sinceNanos) {}

  /**
   * A request.
   *
   * @param target path and query
   * @param fields all fields but {@code Host}, {@code Content-Length} and {@code Expect}
   * @param content of a known size; null for a request without any
   */
  public record Request(
      String method, String target, Map<String, String> fields, @Nullable HttpEntity content) {}

  /** A response. The caller closes its body. */
  public record Response(HttpResponse head, InputStream body) {

    public int status() {
      return head.getCode();
    }

    public Optional<String> field(String name) {
      return Optional.ofNullable(head.getFirstHeader(name)).map(Header::getValue);
    }
  }

  /**
   * Creates a client that has no connection yet.
   *
   * @param server its path, if any, precedes each target
   * @param tls null for {@code http}
   */
  public NodeHttp(URI server, @Nullable SSLSocketFactory tls) {
    this.server = server;
    this.tls = tls;
  }

  /**
   * Sends a request and returns its response, whatever its status.
   *
   * @param timeout limit for writing the content, and for each read
   * @param streaming whether the body may pause for ever, as a stream of events does
   * @throws SocketTimeoutException if the server may have got the request, but does not answer
   */
  public Response send(Request request, Duration timeout, boolean streaming) throws IOException {
    Response response = send(request, timeout, streaming, true);
    if (response.status() != HttpStatus.SC_EXPECTATION_FAILED) {
      return response;
    }
    // A proxy has refused the Expect field, and has passed nothing on (RFC 9110, 10.1.1).
    response.body().close();
    return send(request, timeout, streaming, false);
  }

  private Response send(Request request, Duration timeout, boolean streaming, boolean mayAsk)
      throws IOException {
    Connection connection = connection();
    Socket socket = connection.socket();
    try {
      socket.setSoTimeout((int) timeout.toMillis());
      ClassicHttpRequest message = message(request, socket, timeout, mayAsk);
      HttpCoreContext context = HttpCoreContext.create();
      ClassicHttpResponse response = executor.execute(message, connection.http(), context);
      if (streaming) {
        socket.setSoTimeout(0);
      }
      HttpEntity content = response.getEntity();
      return new Response(
          response,
          new EofSensorInputStream(
              content == null ? InputStream.nullInputStream() : content.getContent(),
              new BodyEnd(
                  connection, executor.keepAlive(message, response, connection.http(), context))));
    } catch (HttpException malformed) {
      discard(socket);
      throw new ProtocolException(malformed.getMessage());
    } catch (IOException | RuntimeException broken) {
      discard(socket);
      throw broken;
    }
  }

  private ClassicHttpRequest message(
      Request request, Socket socket, Duration timeout, boolean mayAsk) {
    String target = server.getRawPath().replaceFirst("/$", "") + request.target();
    var message = new BasicClassicHttpRequest(request.method(), null, null, target);
    message.addHeader(
        "Host", server.getHost() + (server.getPort() < 0 ? "" : ":" + server.getPort()));
    request.fields().forEach(message::addHeader);
    HttpEntity content = request.content();
    if (content != null) {
      message.addHeader("Content-Length", content.getContentLength());
      message.setEntity(content);
      if (content.getContentLength() > EXPECT_CONTINUE_BYTES) {
        if (mayAsk) {
          message.addHeader("Expect", "100-continue");
        }
        message.setEntity(timed(content, socket, timeout));
      }
    }
    return message;
  }

  /** A socket limits the time of reads only, so a timer closes it during a long write. */
  private HttpEntity timed(HttpEntity content, Socket socket, Duration timeout) {
    return new HttpEntityWrapper(content) {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        var _ =
            inTime
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((_, late) -> {
                  if (late != null) {
                    discard(socket);
                  }
                });
        try {
          super.writeTo(out);
          out.flush();
        } catch (IOException broken) {
          throw inTime.isDone()
              ? new SocketTimeoutException("the server does not read the request")
              : broken;
        } finally {
          inTime.complete(true);
        }
      }
    };
  }

  private Connection connection() throws IOException {
    Idle waiting = idle.getAndSet(null);
    if (waiting != null) {
      if (System.nanoTime() - waiting.sinceNanos() < IDLE_TIMEOUT.toNanos()) {
        return waiting.connection();
      }
      discard(waiting.connection().socket());
    }
    int port = server.getPort() >= 0 ? server.getPort() : tls == null ? 80 : 443;
    // The token must not pass a proxy.
    Socket socket = new Socket(Proxy.NO_PROXY);
    open.add(socket);
    try {
      if (closed) {
        throw new SocketException("the client is closed");
      }
      socket.connect(new InetSocketAddress(server.getHost(), port), CONNECT_TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
      var http =
          new DefaultBHttpClientConnection(LIMITS, null, StandardCharsets.UTF_8.newEncoder());
      if (tls == null) {
        http.bind(socket);
      } else {
        http.bind(secured(tls, socket, port), socket);
      }
      return new Connection(socket, http);
    } catch (SocketTimeoutException silent) {
      discard(socket);
      // To the caller a time-out means that the server may have got the request.
      throw socket.isConnected()
          ? new SSLException("no handshake in " + CONNECT_TIMEOUT_MILLIS + " ms", silent)
          : new IOException("no connection in " + CONNECT_TIMEOUT_MILLIS + " ms", silent);
    } catch (IOException | RuntimeException failed) {
      discard(socket);
      throw failed;
    }
  }

  private SSLSocket secured(SSLSocketFactory factory, Socket plain, int port) throws IOException {
    // An IPv6 address has brackets in a URI, and none in a certificate.
    String name = server.getHost().replace("[", "").replace("]", "");
    SSLSocket socket = (SSLSocket) factory.createSocket(plain, name, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /**
   * Keeps a connection whose response was read to its end, and closes any other. Each method
   * returns false, so that HttpCore does not read the rest.
   */
  private final class BodyEnd implements EofSensorWatcher {
    private final Connection connection;
    private final boolean reusable;

    BodyEnd(Connection connection, boolean reusable) {
      this.connection = connection;
      this.reusable = reusable;
    }

    @Override
    public boolean eofDetected(InputStream body) {
      if (!reusable || !idle.compareAndSet(null, new Idle(connection, System.nanoTime()))) {
        discard(connection.socket());
      }
      return false;
    }

    @Override
    public boolean streamClosed(InputStream body) {
      return streamAbort(body);
    }

    @Override
    public boolean streamAbort(InputStream body) {
      discard(connection.socket());
      return false;
    }
  }

  private void discard(Socket socket) {
    IOUtils.closeQuietly(socket);
    open.remove(socket);
  }

  /** Ends pending exchanges and open responses. */
  @Override
  public void close() {
    closed = true;
    open.forEach(this::discard);
  }
}
