package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An HTTP client with limits: an answer has a maximum size and must be complete within {@link
 * #TIMEOUT}. Redirects are not followed, because they may lead to hosts that no operator
 * configured.
 */
final class BoundedHttp implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Time for all exchanges of one client together, since a server may be slow every time. */
  static final Duration IN_ALL = Duration.ofSeconds(10);

  private final HttpClient client;
  private final int maxBytes;
  private final long deadline = System.nanoTime() + IN_ALL.toNanos();

  /** An answer with its whole body. */
  record Answer(int status, ByteBuffer body) {}

  BoundedHttp(HttpClient.Builder builder, int maxBytes) {
    // Some servers refuse the Upgrade header by which the client would ask for HTTP/2.
    this.client =
        builder
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .followRedirects(HttpClient.Redirect.NEVER)
            .build();
    this.maxBytes = maxBytes;
  }

  /**
   * Sends a request once and reads the answer.
   *
   * @throws IOException if no answer arrives within the limits; the message gives the reason
   */
  Answer send(HttpRequest.Builder request) throws IOException, InterruptedException {
    CompletableFuture<Answer> answer =
        client
            .sendAsync(request.timeout(TIMEOUT).build(), BodyHandlers.ofInputStream())
            .thenApplyAsync(this::read, Thread::startVirtualThread);
    long timeout = Math.min(TIMEOUT.toNanos(), deadline - System.nanoTime());
    try {
      return answer.get(timeout, TimeUnit.NANOSECONDS);
    } catch (TimeoutException slow) {
      answer.cancel(true);
      throw new IOException("no complete answer in time", slow);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof Unreadable unreadable
          ? new IOException(unreadable.getMessage(), unreadable)
          : new IOException(String.valueOf(failed.getCause()), failed);
    }
  }

  private Answer read(HttpResponse<InputStream> response) {
    try (InputStream in = response.body()) {
      byte[] bytes = in.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw new Unreadable("more than " + maxBytes + " bytes");
      }
      return new Answer(response.statusCode(), ByteBuffer.wrap(bytes));
    } catch (IOException broken) {
      throw new Unreadable(String.valueOf(broken.getMessage()));
    }
  }

  /** Carries a reason through the future. */
  private static final class Unreadable extends RuntimeException {

    Unreadable(String why) {
      super(why);
    }
  }

  /** Aborts open exchanges without waiting for them. */
  @Override
  public void close() {
    client.shutdownNow();
  }
}
