package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.internal.RetryAfter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Posts transactions to a URL, one after the other. Any answer of 200 to 299 accepts one. The
 * headers are those of the Standard Webhooks specification. A message is also a CloudEvent.
 */
final class WebhookSink implements Sink {

  private static final Duration CONNECT = Duration.ofSeconds(10);

  /** Time for a request and its whole response. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A receiver that finds this few bytes too large is taken to be broken. It is a guess. */
  private static final int SMALL_BYTES = 1 << 10;

  private final HttpClient client;
  private final Duration timeout;
  private final URI url;
  private final Map<String, String> headers;
  private final Optional<Mac> signer;

  /**
   * @param headers of each request
   * @param key signs the requests; empty for no signature
   */
  WebhookSink(URI url, Map<String, String> headers, Optional<byte[]> key, Duration timeout)
      throws GeneralSecurityException {
    // Without TLS, HTTP/2 is negotiated by an Upgrade header. Some servers refuse such a request,
    // and others accept it but drop its body.
    HttpClient.Version version =
        "https".equalsIgnoreCase(url.getScheme())
            ? HttpClient.Version.HTTP_2
            : HttpClient.Version.HTTP_1_1;
    this.client = HttpClient.newBuilder().version(version).connectTimeout(CONNECT).build();
    this.timeout = timeout;
    this.url = url;
    this.headers = headers;
    if (key.isPresent()) {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key.get(), "HmacSHA256"));
      this.signer = Optional.of(mac);
    } else {
      this.signer = Optional.empty();
    }
  }

  @Override
  public int maxBatchSize() {
    return 1;
  }

  @Override
  public void write(List<Item> transactions, Written after)
      throws IOException, InterruptedException {
    for (Item each : transactions) {
      HttpResponse<Void> response = post(each);
      int status = response.statusCode();
      if (status / 100 != 2) {
        throw new DestinationException(
            meaning(status, each),
            receiver() + " answered " + each.name() + " with status " + status,
            RetryAfter.parse(
                response.headers().firstValue("Retry-After").orElse(""), Instant.now()));
      }
    }
  }

  /** Only statuses about the body are refusals. A wrong URL or token must not reject everything. */
  private static DestinationException.Kind meaning(int status, Item item) {
    return switch (status) {
      case 400, 422 -> DestinationException.Kind.REFUSED;
      case 413 -> meaningOfTooLarge(item.bytes().length);
      // The size of the headers depends on the message.
      case 431 ->
          item.message()
              .map(it -> MessageFormat.cloudEventHeaders(it).getOrDefault("ce-sorchaheaders", ""))
              .map(ofPublisher -> meaningOfTooLarge(ofPublisher.length()))
              .orElse(DestinationException.Kind.OUTAGE);
      case 410 -> DestinationException.Kind.GONE;
      default -> DestinationException.Kind.OUTAGE;
    };
  }

  private static DestinationException.Kind meaningOfTooLarge(int bytes) {
    return bytes > SMALL_BYTES
        ? DestinationException.Kind.UNFIT
        : DestinationException.Kind.REFUSED;
  }

  /** The timeout of a request would end with the response's headers, so this waits by itself. */
  private HttpResponse<Void> post(Item transaction) throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<Void>> response =
        client.sendAsync(request(transaction), BodyHandlers.discarding());
    try {
      return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException slow) {
      throw new IOException(
          "%s sent no complete response to %s within %d s"
              .formatted(receiver(), transaction.name(), timeout.toSeconds()),
          slow);
    } catch (ExecutionException failed) {
      throw new IOException(
          "the request to " + receiver() + " failed: " + failed.getCause(), failed.getCause());
    } finally {
      response.cancel(true);
    }
  }

  /** Names the receiver in the log. The other parts of a URL may contain secrets. */
  private String receiver() {
    return url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
  }

  private HttpRequest request(Item transaction) {
    String time = Long.toString(System.currentTimeMillis() / 1_000);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .header("Content-Type", "application/octet-stream")
            .header("webhook-id", transaction.hash())
            .header("webhook-timestamp", time)
            .POST(BodyPublishers.ofByteArray(transaction.bytes()));
    transaction.headers().forEach(request::header);
    transaction
        .message()
        .map(MessageFormat::cloudEventHeaders)
        .orElse(Map.of())
        .forEach(request::header);
    headers.forEach(request::setHeader);
    signer.ifPresent(mac -> {
      mac.update((transaction.hash() + "." + time + ".").getBytes(UTF_8));
      byte[] signature = mac.doFinal(transaction.bytes());
      request.header("webhook-signature", "v1," + Base64.getEncoder().encodeToString(signature));
    });
    return request.build();
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
