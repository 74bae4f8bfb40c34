package dev.sorcha.peer.api;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A connection for arbitrary bytes, including those that no HTTP client would send. */
public final class RawHttp implements AutoCloseable {

  private static final int TIMEOUT_MILLIS = 30_000;

  private final Socket socket;
  private final BufferedReader in;

  public RawHttp(int port) throws IOException {
    this(new Socket(InetAddress.ofLiteral("127.0.0.1"), port));
  }

  /** Uses a connected socket, which may be one with TLS. */
  public RawHttp(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(TIMEOUT_MILLIS);
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  /** Sends lines on a new connection and returns the answer; adds the line ends. */
  public static String exchange(int port, String... lines) throws IOException {
    try (RawHttp http = new RawHttp(port)) {
      http.send(String.join("\r\n", lines) + "\r\nConnection: close\r\n\r\n");
      return http.rest();
    }
  }

  public void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    socket.getOutputStream().flush();
  }

  /** Closes the output, but not the input. */
  public void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  /** Waits for a character, or for the end of the connection. */
  public void awaitInput() throws IOException {
    var _ = in.read();
  }

  /** Returns the next line, or "EOF". */
  public String line() {
    try {
      String line = in.readLine();
      return line == null ? "EOF" : line;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the next line with this prefix. */
  public String lineFrom(String prefix) {
    String line = line();
    while (!line.startsWith(prefix)) {
      if (line.equals("EOF")) {
        throw new IllegalStateException("the answer ended before a line with: " + prefix);
      }
      line = line();
    }
    return line;
  }

  /** Returns all text up to the end of the connection. Fails for an endless stream. */
  public String rest() {
    long begin = System.nanoTime();
    return in.lines().peek(line -> requireEnd(begin, line)).collect(Collectors.joining("\n"));
  }

  private static void requireEnd(long begin, String line) {
    if (System.nanoTime() - begin > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS)) {
      throw new IllegalStateException("the answer does not end; last line: " + line);
    }
  }

  /** Resets the connection, like a killed process. */
  public void vanish() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
