package dev.sorcha.peer.client;

import dev.sorcha.peer.client.internal.NodeVersion;
import dev.sorcha.peer.client.internal.RetryAfter;
import dev.sorcha.peer.client.internal.Trust;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Requests to a node over HTTP/1.1. Any thread may use it. All failures are {@link PeerException}s.
 */
final class Api {

  private static final Duration CONNECT = Duration.ofSeconds(5);

  /** The node answers within 30 seconds. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Access.Source source;
  private final Optional<SSLContext> authorities;
  private final Duration timeout;
  private final Executor threads;

  /** Where the node was last; null after it did not answer. */
  private @Nullable Access access;

  private @Nullable HttpClient http;
  private Optional<?> trusted = Optional.empty();

  /**
   * @param authorities for a node with TLS; empty for those of the Java runtime
   * @param timeout longest wait for the headers of a response, and for each part of its body
   * @param threads for everything that follows an answer
   */
  Api(Access.Source source, Optional<SSLContext> authorities, Duration timeout, Executor threads) {
    this.source = source;
    this.authorities = authorities;
    this.timeout = timeout;
    this.threads = threads;
  }

  CompletableFuture<byte[]> delete(String path) {
    return send(
        new Call("DELETE", path, BodyPublishers.noBody(), Map.of()),
        this::wholeBody,
        HttpResponse::body);
  }

  CompletableFuture<byte[]> get(String path) {
    return send(Call.get(path), this::wholeBody, HttpResponse::body);
  }

  /** Returns deliveries in the node's binary form. */
  CompletableFuture<PageSource.Page> page(String path) {
    return send(
        Call.get(path), this::wholeBody, response -> PageSource.parse(requireGate(response)));
  }

  /** Sends a document or a transaction, and returns the document of the answer. */
  CompletableFuture<@Nullable Object> post(String path, byte[] body) {
    return post(path, body, Map.of());
  }

  CompletableFuture<@Nullable Object> post(String path, byte[] body, Map<String, String> headers) {
    return post(path, body, headers, head -> {});
  }

  /** Also passes the headers of the answer on, without waiting for its document. */
  CompletableFuture<@Nullable Object> post(
      String path,
      byte[] body,
      Map<String, String> headers,
      java.util.function.Consumer<HttpHeaders> onHead) {
    return send(
        new Call("POST", path, BodyPublishers.ofByteArray(body), headers),
        response -> {
          onHead.accept(response.headers());
          return wholeBody(response);
        },
        answer -> Json.parse(text(answer.body())));
  }

  /** Sends a document, and reads a binary response. */
  <T> CompletableFuture<T> postForBytes(String path, byte[] body, Function<byte[], T> reader) {
    return send(
        new Call("POST", path, BodyPublishers.ofByteArray(body), Map.of()),
        this::wholeBody,
        answer -> reader.apply(answer.body()));
  }

  /** Sends a document with any method, and returns the document of the response. */
  CompletableFuture<@Nullable Object> sendJson(String method, String path, byte[] body) {
    Map<String, String> headers = Map.of("Content-Type", "application/json");
    return send(
        new Call(method, path, BodyPublishers.ofByteArray(body), headers),
        this::wholeBody,
        answer -> Json.parse(text(answer.body())));
  }

  /** Returns the text of a response, and passes its first line on as soon as that arrives. */
  CompletableFuture<String> postForLines(
      String path, byte[] body, CompletableFuture<String> firstLine) {
    BodyHandler<byte[]> handler =
        response ->
            response.statusCode() == 200 ? new TimedBody(timeout, firstLine) : wholeBody(response);
    return send(
        new Call("POST", path, BodyPublishers.ofByteArray(body), Map.of()),
        handler,
        answer -> text(answer.body()));
  }

  /** Opens an answer without an end. */
  CompletableFuture<InputStream> open(String path) {
    BodyHandler<InputStream> handler =
        response ->
            response.statusCode() / 100 == 2
                ? BodySubscribers.ofInputStream()
                : BodySubscribers.mapping(wholeBody(response), ByteArrayInputStream::new);
    return send(Call.get(path), handler, response -> requireGate(response).body());
  }

  /** Refuses the deliveries of a node that does not decide which of them are safe to act on. */
  private static <B> HttpResponse<B> requireGate(HttpResponse<B> response) {
    if (response.headers().firstValue(NodeVersion.HEADER).isPresent()) {
      return response;
    }
    PeerException refusal =
        new Refusal(NodeVersion.CODE, NodeVersion.STATUS, NodeVersion.TOO_OLD, -1).exception();
    if (response.body() instanceof InputStream stream) {
      try {
        stream.close();
      } catch (IOException broken) {
        refusal.addSuppressed(broken);
      }
    }
    throw refusal;
  }

  private BodySubscriber<byte[]> wholeBody(HttpResponse.ResponseInfo response) {
    return new TimedBody(timeout);
  }

  private record Call(String method, String path, BodyPublisher body, Map<String, String> headers) {

    static Call get(String path) {
      return new Call("GET", path, BodyPublishers.noBody(), Map.of());
    }

    HttpRequest to(Access node) {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(node.api().toString().replaceFirst("/$", "") + path))
              .header("Authorization", "Bearer " + node.token())
              .method(method, body);
      headers.forEach(request::header);
      return request.build();
    }
  }

  /** Cancelling the result ends the request. */
  private <B, T extends @Nullable Object> CompletableFuture<T> send(
      Call call, BodyHandler<B> handler, Function<HttpResponse<B>, T> reader) {
    CompletableFuture<T> result = new CompletableFuture<>();
    send(call, handler, reader, result, true);
    return result;
  }

  private <B, T extends @Nullable Object> void send(
      Call call,
      BodyHandler<B> handler,
      Function<HttpResponse<B>, T> reader,
      CompletableFuture<T> result,
      boolean mayRenewToken) {
    Access node;
    CompletableFuture<HttpResponse<B>> sent;
    try {
      HttpClient client;
      synchronized (this) {
        node = access();
        client = client(node);
      }
      sent = exchange(client, call.to(node), handler);
    } catch (IOException absent) {
      forget();
      result.completeExceptionally(
          Refusal.silence("no node was found: " + describe(absent), absent));
      return;
    } catch (IllegalArgumentException invalid) {
      forget();
      result.completeExceptionally(
          new Refusal("BAD_REQUEST", 400, "invalid request: " + invalid.getMessage(), -1)
              .exception());
      return;
    }
    var _ =
        result.whenComplete((value, failure) -> {
          if (result.isCancelled()) {
            sent.cancel(true);
          }
        });
    var _ =
        sent.whenCompleteAsync(
            (response, failure) -> {
              try {
                if (failure != null) {
                  forget();
                  result.completeExceptionally(unreachable(node.api().toString(), failure));
                } else if (response.statusCode() / 100 == 2) {
                  result.complete(reader.apply(response));
                } else if (response.statusCode() == 401 && mayRenewToken && isReplaced(node)) {
                  send(call, handler, reader, result, false);
                } else {
                  result.completeExceptionally(refusal(response).exception());
                }
              } catch (RuntimeException unreadable) {
                result.completeExceptionally(refusal(unreadable));
              }
            },
            threads);
  }

  /**
   * Limits the wait for the headers. {@link HttpRequest#timeout} cannot do that: from JDK 26 it
   * also covers the body, and would end every event stream.
   */
  private <B> CompletableFuture<HttpResponse<B>> exchange(
      HttpClient client, HttpRequest request, BodyHandler<B> handler) {
    CompletableFuture<Boolean> inTime = new CompletableFuture<>();
    CompletableFuture<HttpResponse<B>> sent =
        client.sendAsync(
            request,
            response -> {
              inTime.complete(true);
              return handler.apply(response);
            });
    var _ = sent.whenComplete((response, failure) -> inTime.complete(true));
    var _ =
        inTime
            .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
            .thenAccept(arrived -> {
              if (!arrived) {
                sent.cancel(true);
              }
            });
    return sent;
  }

  /** Reads the token again, and returns whether the request is worth repeating. */
  private synchronized boolean isReplaced(Access refused) {
    forget();
    try {
      return !access().equals(refused);
    } catch (IOException beingReplaced) {
      // The repetition fails with a temporary error if the file is still missing.
      return true;
    }
  }

  private Access access() throws IOException {
    Access known = access;
    if (known == null) {
      known = source.find();
      access = known;
    }
    return known;
  }

  private HttpClient client(Access known) throws IOException {
    HttpClient client = http;
    if (client == null || !trusted.equals(known.certificate())) {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .connectTimeout(CONNECT)
              .executor(threads);
      if (authorities.isPresent()) {
        builder.sslContext(authorities.get());
      } else if (known.certificate().isPresent()) {
        builder.sslContext(Trust.only(known.certificate().get()));
      }
      client = builder.build();
      http = client;
      trusted = known.certificate();
    }
    return client;
  }

  private synchronized void forget() {
    access = null;
  }

  /** The message of these exceptions is only the path. */
  private static String describe(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return failure.getMessage() + ": no such file";
    }
    if (failure instanceof AccessDeniedException) {
      return failure.getMessage() + ": permission denied";
    }
    return String.valueOf(failure.getMessage());
  }

  private static PeerException unreachable(String node, Throwable failure) {
    Throwable cause = cause(failure);
    String reason = cause instanceof CancellationException ? "timed out" : cause.toString();
    return Refusal.silence("no answer from " + node + ": " + reason, cause);
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** Returns the refusal behind the failure of a request. */
  static PeerException refusal(Throwable failure) {
    Throwable cause = cause(failure);
    return cause instanceof PeerException refusal
        ? refusal
        : Refusal.silence("the request failed: " + cause, cause);
  }

  private static Refusal refusal(HttpResponse<?> answer) {
    long retryAfter =
        answer
            .headers()
            .firstValue("Retry-After")
            .map(header -> RetryAfter.parse(header, Instant.now()).toMillis())
            .orElse(-1L);
    return Refusal.parse(answer.statusCode(), text(body(answer.body())), retryAfter);
  }

  private static byte[] body(@Nullable Object body) {
    if (body instanceof byte[] bytes) {
      return bytes;
    }
    if (body instanceof InputStream stream) {
      try (stream) {
        return stream.readNBytes(65_536);
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }
    return new byte[0];
  }

  private static String text(byte[] json) {
    return new String(json, StandardCharsets.UTF_8);
  }
}
