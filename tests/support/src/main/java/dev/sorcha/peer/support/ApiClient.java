package dev.sorcha.peer.support;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Calls the paths below one address over HTTP/1.1. It is immutable and needs no closing. By default
 * each call has its own connection, because an idle one delays the stop of a node.
 */
public final class ApiClient {

  private static final HttpClient POOL = newClient();

  private final String base;
  private final HttpRequest.Builder template;
  private final Optional<HttpClient> client;

  private ApiClient(String base, HttpRequest.Builder template, Optional<HttpClient> client) {
    this.base = base;
    this.template = template;
    this.client = client;
  }

  /** Returns a client without a token, which appends each path to this URI or text. */
  public static ApiClient at(Object base) {
    return new ApiClient(base.toString(), HttpRequest.newBuilder(), Optional.empty());
  }

  /** Returns a client of a node's {@code /api/v1}, with the token in its data folder. */
  public static ApiClient ofNode(Object api, Path dataDir) throws IOException {
    return at(api + "/api/v1").withToken(token(dataDir));
  }

  /** Returns the operator's token of a node. */
  public static String token(Path dataDir) throws IOException {
    return Files.readString(dataDir.resolve("api.token")).strip();
  }

  public ApiClient withToken(String token) {
    return withHeaders("Authorization", "Bearer " + token);
  }

  public ApiClient withHeaders(String... namesAndValues) {
    return namesAndValues.length == 0
        ? this
        : new ApiClient(base, template.copy().headers(namesAndValues), client);
  }

  /** Limits the wait for the headers of a response. */
  public ApiClient withTimeout(Duration timeout) {
    return new ApiClient(base, template.copy().timeout(timeout), client);
  }

  /** Reuses connections, for tests that make many calls. */
  public ApiClient keepAlive() {
    return over(POOL);
  }

  /** Uses the connections, HTTP version and TLS settings of a client that the caller owns. */
  public ApiClient over(HttpClient own) {
    return new ApiClient(base, template, Optional.of(own));
  }

  public HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(request(path));
  }

  public <T> HttpResponse<T> get(String path, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    return send(request(path), handler);
  }

  public HttpResponse<String> post(String path, String body)
      throws IOException, InterruptedException {
    return post(path, body.getBytes(StandardCharsets.UTF_8));
  }

  public HttpResponse<String> post(String path, byte[] body)
      throws IOException, InterruptedException {
    return send(posting(path, body));
  }

  public HttpResponse<String> call(String method, String path, String body)
      throws IOException, InterruptedException {
    return send(request(path).method(method, BodyPublishers.ofString(body)));
  }

  /** Returns a GET, which the caller may change before sending it. */
  public HttpRequest.Builder request(String path) {
    return template.copy().uri(URI.create(base + path));
  }

  /** Returns a POST, which the caller may change before sending it. */
  public HttpRequest.Builder posting(String path, byte[] body) {
    return request(path).POST(BodyPublishers.ofByteArray(body));
  }

  public HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return send(request, BodyHandlers.ofString());
  }

  public <T> HttpResponse<T> send(HttpRequest.Builder request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    HttpClient http = client.orElseGet(ApiClient::newClient);
    try {
      return http.send(request.build(), handler);
    } finally {
      release(http);
    }
  }

  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest.Builder request, BodyHandler<T> handler) {
    HttpClient http = client.orElseGet(ApiClient::newClient);
    return http.sendAsync(request.build(), handler).whenComplete((_, _) -> release(http));
  }

  /** The connection stays open until a streamed body has ended or is closed. */
  private void release(HttpClient http) {
    if (client.isEmpty()) {
      http.shutdown();
    }
  }

  private static HttpClient newClient() {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }
}
