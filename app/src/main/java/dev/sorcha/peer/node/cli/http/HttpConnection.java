package dev.sorcha.peer.node.cli.http;

import dev.sorcha.peer.node.cli.terminal.Formats;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a server over HTTP/1.1 (RFC 9112). One exchange at a time uses it; any thread
 * may close it, which ends a pending read or write.
 */
public final class HttpConnection implements AutoCloseable {

  /** Limit for a response's status line and fields. The node's own ones have 300 bytes. */
  private static final int MAX_HEAD_BYTES = 65_536;

  /** Larger content waits until the server wants it, so that a refusal always arrives. */
  private static final int EXPECT_CONTINUE_THRESHOLD = 65_536;

  /** Time to wait for {@code 100 Continue}, which a proxy may omit. A guess. */
  private static final Duration CONTINUE_TIMEOUT = Duration.ofSeconds(1);

  /** First byte of a TLS record with an alert. */
  private static final int TLS_ALERT = 0x15;

  private final Socket transport;
  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;
  private volatile boolean writeTimedOut;
  private boolean reusable;

  private HttpConnection(Socket transport, Socket socket) throws IOException {
    this.transport = transport;
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream());
    this.out = new BufferedOutputStream(socket.getOutputStream());
  }

  /** Content of a request, of a known size. */
  public interface Content {
    long size();

    /** Writes exactly {@link #size} bytes. */
    void writeTo(OutputStream out) throws IOException;

    static Content of(byte[] bytes) {
      return new Content() {
        @Override
        public long size() {
          return bytes.length;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
          out.write(bytes);
        }
      };
    }

    static Content of(Path file) throws IOException {
      long size = Files.size(file);
      return new Content() {
        @Override
        public long size() {
          return size;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
          try (InputStream in = Files.newInputStream(file)) {
            if (in.transferTo(out) != size) {
              throw new IOException(file + " has changed while it was sent");
            }
          }
        }
      };
    }
  }

  /**
   * A request.
   *
   * @param target path and query
   * @param fields all fields but {@code Host}, {@code Content-Length} and {@code Expect}
   * @param content null for a request without any
   */
  public record Request(
      String method, String target, Map<String, String> fields, @Nullable Content content) {}

  /**
   * A response without its body.
   *
   * @param fields first value of each field; the names have no case
   */
  public record Head(int status, Map<String, String> fields) {

    public Optional<String> field(String name) {
      return Optional.ofNullable(fields.get(name));
    }

    boolean has(String field, String value) {
      return value.equalsIgnoreCase(fields.getOrDefault(field, ""));
    }
  }

  /**
   * Connects, never through a proxy: the token must not pass one.
   *
   * @param tls null for a server without TLS
   */
  static HttpConnection open(URI server, @Nullable SSLSocketFactory tls, Duration timeout)
      throws IOException {
    int port = server.getPort() >= 0 ? server.getPort() : tls == null ? 80 : 443;
    int millis = (int) timeout.toMillis();
    Socket transport = new Socket(Proxy.NO_PROXY);
    try {
      transport.connect(new InetSocketAddress(server.getHost(), port), millis);
      transport.setTcpNoDelay(true);
      transport.setSoTimeout(millis);
      return new HttpConnection(
          transport, tls == null ? transport : secured(tls, transport, server.getHost(), port));
    } catch (SocketTimeoutException silent) {
      transport.close();
      // To the caller a time-out means that the server may have got the request.
      throw transport.isConnected()
          ? new SSLException("no handshake in " + millis + " ms", silent)
          : new IOException("no connection in " + millis + " ms", silent);
    } catch (IOException | RuntimeException failed) {
      transport.close();
      throw failed;
    }
  }

  private static Socket secured(SSLSocketFactory tls, Socket transport, String host, int port)
      throws IOException {
    // An IPv6 address has brackets in a URI, and none in a certificate.
    String name = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    SSLSocket socket = (SSLSocket) tls.createSocket(transport, name, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /**
   * Sends a request and waits for the head of its response. The caller reads the body from {@link
   * #stream} before the next exchange.
   *
   * @param timeout limit for writing the content, and for the answer after it
   * @throws SocketTimeoutException if one of them takes longer
   */
  public Head exchange(Request request, String host, Duration timeout) throws IOException {
    Content content = request.content();
    boolean expectContinue = content != null && content.size() > EXPECT_CONTINUE_THRESHOLD;
    reusable = false;
    out.write(head(request, host, expectContinue).getBytes(StandardCharsets.UTF_8));
    if (expectContinue) {
      out.flush();
      if (hasResponseWithin(CONTINUE_TIMEOUT)) {
        socket.setSoTimeout((int) timeout.toMillis());
        Head early = readHead();
        if (early.status() != 100) {
          return early;
        }
      }
    }
    if (content != null) {
      write(content, expectContinue, timeout);
    }
    out.flush();
    socket.setSoTimeout((int) timeout.toMillis());
    Head head = readHead();
    while (head.status() / 100 == 1) {
      head = readHead();
    }
    reusable = !head.has("Connection", "close");
    return head;
  }

  private static String head(Request request, String host, boolean expectContinue) {
    StringBuilder head = new StringBuilder(256);
    head.append(request.method()).append(' ').append(request.target()).append(" HTTP/1.1\r\n");
    field(head, "Host", host);
    request.fields().forEach((name, value) -> field(head, name, value));
    Content content = request.content();
    if (content != null) {
      field(head, "Content-Length", Long.toString(content.size()));
    }
    if (expectContinue) {
      field(head, "Expect", "100-continue");
    }
    return head.append("\r\n").toString();
  }

  private static void field(StringBuilder head, String name, String value) {
    head.append(name).append(": ").append(value).append("\r\n");
  }

  private boolean hasResponseWithin(Duration time) throws IOException {
    socket.setSoTimeout((int) time.toMillis());
    in.mark(1);
    try {
      in.read();
    } catch (SocketTimeoutException silent) {
      return false;
    }
    in.reset();
    return true;
  }

  /** A socket limits the time of reads only: for long writes, a thread closes it. */
  private void write(Content content, boolean isLong, Duration timeout) throws IOException {
    if (!isLong) {
      content.writeTo(out);
      return;
    }
    Thread timer =
        Thread.ofVirtual()
            .start(() -> {
              try {
                Thread.sleep(timeout);
                writeTimedOut = true;
                close();
              } catch (InterruptedException written) {
                // In time.
              }
            });
    try {
      content.writeTo(out);
      out.flush();
    } catch (IOException broken) {
      if (writeTimedOut) {
        throw new SocketTimeoutException("the server does not read the request");
      }
      throw broken;
    } finally {
      timer.interrupt();
    }
  }

  private Head readHead() throws IOException {
    String status = readLine(in, MAX_HEAD_BYTES);
    if (!status.startsWith("HTTP/1.") || status.length() < 12) {
      throw new ProtocolException(
          "not an answer of HTTP/1.1: '" + Formats.sanitize(status, 80) + "'");
    }
    Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    int remaining = MAX_HEAD_BYTES - status.length();
    for (String line = readLine(in, remaining); !line.isEmpty(); line = readLine(in, remaining)) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        fields.putIfAbsent(line.substring(0, colon), line.substring(colon + 1).strip());
      }
      remaining -= line.length();
    }
    return new Head((int) number(status.substring(9, 12), 10), fields);
  }

  /** Reads a line without its end. */
  static String readLine(InputStream in, int max) throws IOException {
    StringBuilder line = new StringBuilder(80);
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (line.isEmpty() && b == TLS_ALERT) {
        throw new SpeaksTls();
      }
      if (b < 0) {
        throw new EOFException("the connection was closed");
      }
      if (line.length() >= max) {
        throw new ProtocolException("more than " + max + " bytes in a line or head");
      }
      line.append((char) b);
    }
    int end = line.length() - 1;
    return end >= 0 && line.charAt(end) == '\r' ? line.substring(0, end) : line.toString();
  }

  /** Parses the size of a body or chunk. */
  static long number(String text, int radix) throws ProtocolException {
    try {
      long number = Long.parseLong(text, radix);
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException malformed) {
      // The message below shows the text.
    }
    throw new ProtocolException("not a size: '" + Formats.sanitize(text, 20) + "'");
  }

  /** A server without TLS was expected, and this one has it. */
  public static final class SpeaksTls extends ProtocolException {
    private static final long serialVersionUID = 1L;
  }

  /** Whether another exchange may follow once the last response was read. */
  boolean isReusable() {
    return reusable && !transport.isClosed();
  }

  /** Returns the stream that the body of the last response is read from. */
  public InputStream stream() {
    return in;
  }

  /** Sets the limit for each further read; zero for none. */
  void setReadTimeout(Duration time) throws IOException {
    socket.setSoTimeout((int) time.toMillis());
  }

  /**
   * Closes the socket below TLS, without its farewell: that would wait for a pending write of
   * another thread.
   */
  @Override
  public void close() {
    try {
      transport.close();
    } catch (IOException alreadyBroken) {
      // There is nothing left to release.
    }
  }
}
