package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.api.model.ImportJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.ProblemJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.model.TransactionJson;
import dev.sorcha.peer.app.cli.http.NodeHttp;
import dev.sorcha.peer.app.cli.http.NodeHttp.Request;
import dev.sorcha.peer.app.cli.http.NodeHttp.Response;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.client.internal.NodeVersion;
import dev.sorcha.peer.client.internal.RetryAfter;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A client for a running node's local API. Any thread may call its methods, and {@link #close} ends
 * pending calls.
 */
public final class NodeClient implements AutoCloseable {

  /** The node answers a submission after an fsync, which takes long on a busy disk. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);

  /** Ten million transactions take half a minute on an idle machine. */
  private static final Duration COMPUTE_TIMEOUT = Duration.ofMinutes(10);

  private static final Map<String, String> BYTES =
      Map.of("Content-Type", "application/octet-stream");

  private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

  /** The API never sends a longer response. */
  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  /**
   * A smaller difference between the clocks is ignored. A node on this machine never reaches it.
   */
  public static final Duration MIN_CLOCK_SKEW = Duration.ofSeconds(3);

  private final NodeHttp http;
  private final URI api;

  /** How far the node's clock is ahead of this one. */
  private volatile Duration clockSkew = Duration.ZERO;

  private String custodyQuery = "";

  private final String token;
  private final String source;

  /**
   * @param source origin of the address, for the message that no node answers there
   * @param tls trust for an {@code https} address; null for {@code http}
   */
  public NodeClient(URI api, String token, String source, @Nullable SSLSocketFactory tls) {
    this.api = api;
    this.token = token;
    this.source = source;
    this.http = new NodeHttp(api, tls);
  }

  /**
   * The node's response to an accepted transaction.
   *
   * @param already whether the node had accepted the transaction earlier
   */
  public record Accepted(TxId id, long sequence, boolean already) {}

  /** Whether a secret may be sent: the connection is encrypted, or stays on this machine. */
  public boolean isConfidential() {
    if ("https".equals(api.getScheme()) || "localhost".equalsIgnoreCase(api.getHost())) {
      return true;
    }
    try {
      return InetAddress.ofLiteral(api.getHost()).isLoopbackAddress();
    } catch (IllegalArgumentException hostName) {
      return false;
    }
  }

  /** Makes later submissions and messages ask peers to store and acknowledge them at once. */
  public void requestCustody() {
    custodyQuery = "?wait=custody&seconds=0";
  }

  /** Returns the query with which a request asks for that, or an empty text. */
  public String custodyQuery() {
    return custodyQuery;
  }

  /** Submits a transaction. When this returns, it is on the node's disk. */
  public Accepted submit(byte[] body) throws NodeUnreachable, ApiProblem {
    return submit(TxId.hash(body), bytes(body));
  }

  /** Submits the bytes of a file, without reading all of them into memory. */
  public Accepted submit(Path body) throws IOException, NodeUnreachable, ApiProblem {
    TxId id = InputFiles.hash(Files.newInputStream(body));
    long size = Files.size(body);
    return submit(
        id,
        new EntityTemplate(
            size,
            null,
            null,
            out -> {
              if (Files.copy(body, out) != size) {
                throw new IOException(body + " has changed while it was sent");
              }
            }));
  }

  private Accepted submit(TxId id, HttpEntity body) throws NodeUnreachable, ApiProblem {
    return accepted(id, json(send("POST", "/api/v1/transactions" + custodyQuery, BYTES, body)));
  }

  /** Submits transactions in one request. The outcome of each is empty unless it was accepted. */
  public List<Optional<Accepted>> submitBatch(List<byte[]> bodies)
      throws NodeUnreachable, ApiProblem {
    ByteBuffer request =
        ByteBuffer.allocate(bodies.stream().mapToInt(body -> Integer.BYTES + body.length).sum());
    bodies.forEach(body -> request.putInt(body.length).put(body));
    JsonNode response =
        json(
            send(
                "POST",
                "/api/v1/transactions/batch" + custodyQuery,
                BYTES,
                bytes(request.array())));
    List<Optional<Accepted>> outcomes = new ArrayList<>(bodies.size());
    for (int i = 0; i < bodies.size(); i++) {
      JsonNode outcome = response.path(i);
      outcomes.add(
          outcome.has("hash")
              ? Optional.of(accepted(TxId.hash(bodies.get(i)), outcome))
              : Optional.empty());
    }
    return outcomes;
  }

  private static Accepted accepted(TxId id, JsonNode json) throws ApiProblem {
    TransactionJson.Submitted response = Document.of(json, TransactionJson.Submitted.class).value();
    if (!response.hash().equals(id.hex())) {
      throw new ApiProblem(
          502, "WRONG_ANSWER", "the node answered with another hash than that of the bytes", -1);
    }
    return new Accepted(id, response.sequence(), response.already());
  }

  /** Returns the bytes of a transaction, after comparing their hash. */
  public byte[] transaction(TxId id) throws NodeUnreachable, ApiProblem {
    byte[] body = send("GET", "/api/v1/transactions/" + id.hex(), Map.of(), null);
    if (!TxId.hash(body).equals(id)) {
      throw new ApiProblem(
          502, "WRONG_ANSWER", "the node answered with bytes that do not have the hash " + id, -1);
    }
    return body;
  }

  /** Returns the node's status. */
  public Document<NodeJson.Status> status() throws NodeUnreachable, ApiProblem {
    return get("/api/v1/status", NodeJson.Status.class);
  }

  /** Sends a GET request for a document that has no record, such as the metrics. */
  public JsonNode get(String path) throws NodeUnreachable, ApiProblem {
    return json(send("GET", path, Map.of(), null));
  }

  /** Sends a GET request and returns its response. */
  public <T> Document<T> get(String path, Class<T> type) throws NodeUnreachable, ApiProblem {
    return Document.of(get(path), type);
  }

  /** Sends a POST request without arguments and returns its response. */
  public <T> Document<T> post(String path, Class<T> type) throws NodeUnreachable, ApiProblem {
    return document(send("POST", path, JSON, text("{}")), type);
  }

  /** Posts one of the records in {@link RequestJson} and returns the response. */
  public <T> Document<T> post(String path, Record request, Class<T> type)
      throws NodeUnreachable, ApiProblem {
    return document(send("POST", path, JSON, text(CliJson.request(request))), type);
  }

  /** Posts bytes with these headers and returns the response. */
  public JsonNode post(String path, Map<String, String> headers, byte[] body)
      throws NodeUnreachable, ApiProblem {
    return json(send("POST", path, headers, bytes(body)));
  }

  /** Sends the bytes of a large document with any method, and returns the response. */
  public <T> Document<T> request(String method, String path, byte[] json, Class<T> type)
      throws NodeUnreachable, ApiProblem {
    return document(send(method, path, JSON, bytes(json)), type);
  }

  /**
   * Sends a GET request for a large document, which is not parsed into a tree.
   *
   * @param parser throws an {@code IllegalArgumentException} for a wrong response
   */
  public <T> T read(String path, Function<byte[], T> parser) throws NodeUnreachable, ApiProblem {
    return parse(send("GET", path, Map.of(), null), parser);
  }

  /** Sends a DELETE request. */
  public void delete(String path) throws NodeUnreachable, ApiProblem {
    send("DELETE", path, Map.of(), null);
  }

  /** Sends a DELETE request and returns its response. */
  public <T> T delete(String path, Class<T> type) throws NodeUnreachable, ApiProblem {
    return document(send("DELETE", path, Map.of(), null), type).value();
  }

  /** Posts a document and returns a long response, which the caller closes. */
  public InputStream stream(String path, Record request) throws NodeUnreachable, ApiProblem {
    return open("POST", path, JSON, text(CliJson.request(request)), true);
  }

  /** Sends a GET request and returns a long response, which the caller closes. */
  public InputStream stream(String path) throws NodeUnreachable, ApiProblem {
    return open("GET", path, Map.of(), null, true);
  }

  /**
   * Returns a long response that the node computes from all its transactions. The caller closes it.
   *
   * @param sketch file to send; null for a GET request
   */
  public InputStream compute(String path, byte @Nullable [] sketch)
      throws NodeUnreachable, ApiProblem {
    return sketch == null
        ? open("GET", path, Map.of(), null, COMPUTE_TIMEOUT, true)
        : open("POST", path, BYTES, bytes(sketch), COMPUTE_TIMEOUT, true);
  }

  /** Returns those of the transactions whose bytes the node does not have. */
  public List<TxId> missing(List<TxId> ids) throws NodeUnreachable, ApiProblem {
    ByteBuffer request = ByteBuffer.allocate(ids.size() * TxId.BYTES);
    ids.forEach(id -> request.put(id.toBytes()));
    byte[] response = send("POST", "/api/v1/transactions/missing", BYTES, bytes(request.array()));
    List<TxId> missing = new ArrayList<>();
    for (int at = 0; at + TxId.BYTES <= response.length; at += TxId.BYTES) {
      missing.add(TxId.ofDigest(Arrays.copyOfRange(response, at, at + TxId.BYTES)));
    }
    return missing;
  }

  /** Imports a file. When this returns, its transactions are on the node's disk. */
  public ImportJson.Imported importPart(byte[] file, boolean offersOld)
      throws NodeUnreachable, ApiProblem {
    String path = "/api/v1/transactions/import" + (offersOld ? "?offer=all" : "");
    return document(send("POST", path, BYTES, bytes(file)), ImportJson.Imported.class).value();
  }

  /**
   * Opens a stream of transactions or messages. The node sends a line every ten seconds, so a read
   * fails if the connection stays silent for as long as a response may take.
   */
  public InputStream deliveries(String path) throws NodeUnreachable, ApiProblem {
    Response response =
        send("GET", path, Map.of("Accept", "text/event-stream"), null, RESPONSE_TIMEOUT, false);
    if (response.field(NodeVersion.HEADER).isPresent()) {
      return response.body();
    }
    try (InputStream _ = response.body()) {
      throw new ApiProblem(NodeVersion.STATUS, NodeVersion.CODE, NodeVersion.TOO_OLD, -1);
    } catch (IOException broken) {
      throw unreachable(broken, RESPONSE_TIMEOUT);
    }
  }

  /** Lets a subscriber's cursor pass the withheld items that belong to a gap. */
  public void confirmGap(String subscriber, long through) throws NodeUnreachable, ApiProblem {
    post(
        "/api/v1/subscribers/" + encoded(subscriber) + "/ack",
        new RequestJson.AcknowledgeRequest(null, null, through),
        SubscriberJson.Acknowledgement.class);
  }

  /**
   * Moves a subscriber's cursor. When this returns, the node has saved it.
   *
   * @param rewoundAt as in the delivery, so that the acknowledgement cannot undo a later rewind
   */
  public void acknowledge(String subscriber, long sequence, long rewoundAt)
      throws NodeUnreachable, ApiProblem {
    post(
        "/api/v1/subscribers/" + encoded(subscriber) + "/ack?rewoundAt=" + rewoundAt,
        new RequestJson.AcknowledgeRequest(sequence, null, null),
        SubscriberJson.Acknowledgement.class);
  }

  /** Whether the node says that it has no such subscriber. Releasing sequence 0 changes nothing. */
  public boolean lacksSubscriber(String subscriber) throws NodeUnreachable, ApiProblem {
    try {
      post(
          "/api/v1/subscribers/" + encoded(subscriber) + "/release",
          new RequestJson.ReleaseRequest(List.of(0L), null),
          SubscriberJson.Release.class);
      return false;
    } catch (ApiProblem problem) {
      if (problem.attempt().isTemporary()) {
        throw problem;
      }
      return problem.code().equals("NO_SUCH_SUBSCRIBER");
    }
  }

  public static String encoded(String name) {
    // In a path a plus is not a space.
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Returns the time by the node's clock, from which commands compute ages. */
  public Instant now() {
    return Instant.now().plus(clockSkew);
  }

  /**
   * Compares the clocks by the Date header, which has whole seconds only. The node may have set it
   * at any time since the request was sent.
   */
  private void compareClocks(Instant sent, Response response) {
    Instant received = Instant.now();
    response
        .field("Date")
        .flatMap(NodeClient::date)
        .filter(there -> there.isBefore(sent) || there.isAfter(received))
        .map(there -> Duration.between(there.isBefore(sent) ? sent : received, there))
        .filter(difference -> difference.abs().compareTo(MIN_CLOCK_SKEW) > 0)
        .ifPresent(difference -> clockSkew = difference);
  }

  private static Optional<Instant> date(String header) {
    try {
      return Optional.of(Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(header)));
    } catch (DateTimeException otherForm) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    http.close();
  }

  private static HttpEntity bytes(byte[] content) {
    return new ByteArrayEntity(content, null);
  }

  private static HttpEntity text(String document) {
    return bytes(document.getBytes(StandardCharsets.UTF_8));
  }

  private byte[] send(
      String method, String path, Map<String, String> headers, @Nullable HttpEntity content)
      throws NodeUnreachable, ApiProblem {
    try (InputStream body = open(method, path, headers, content, false)) {
      return body.readNBytes(MAX_RESPONSE_BYTES);
    } catch (IOException broken) {
      throw unreachable(broken, RESPONSE_TIMEOUT);
    }
  }

  /** Returns the body of a successful response, and throws for any other. */
  private InputStream open(
      String method,
      String path,
      Map<String, String> headers,
      @Nullable HttpEntity content,
      boolean streaming)
      throws NodeUnreachable, ApiProblem {
    return open(method, path, headers, content, RESPONSE_TIMEOUT, streaming);
  }

  private InputStream open(
      String method,
      String path,
      Map<String, String> headers,
      @Nullable HttpEntity content,
      Duration timeout,
      boolean streaming)
      throws NodeUnreachable, ApiProblem {
    return send(method, path, headers, content, timeout, streaming).body();
  }

  private Response send(
      String method,
      String path,
      Map<String, String> headers,
      @Nullable HttpEntity content,
      Duration timeout,
      boolean streaming)
      throws NodeUnreachable, ApiProblem {
    Map<String, String> all = new HashMap<>(headers);
    all.put("Authorization", "Bearer " + token);
    try {
      Instant sent = Instant.now();
      Response response = http.send(new Request(method, path, all, content), timeout, streaming);
      compareClocks(sent, response);
      if (response.status() / 100 == 2) {
        return response;
      }
      try (InputStream body = response.body()) {
        throw problem(response, body.readNBytes(65_536));
      }
    } catch (IOException broken) {
      throw unreachable(broken, timeout);
    }
  }

  private <T> Document<T> document(byte[] body, Class<T> type) throws ApiProblem {
    return Document.of(json(body), type);
  }

  private JsonNode json(byte[] body) throws ApiProblem {
    return parse(body, CliJson::parse);
  }

  private <T> T parse(byte[] body, Function<byte[], T> parser) throws ApiProblem {
    try {
      return parser.apply(body);
    } catch (IllegalArgumentException other) {
      throw new ApiProblem(
          502, "WRONG_ANSWER", api + " is not the API of a node: " + other.getMessage(), -1);
    }
  }

  private static ApiProblem problem(Response response, byte[] body) {
    long retryAfter = response.field("Retry-After").map(NodeClient::seconds).orElse(-1L);
    return problem(response.status(), body, retryAfter);
  }

  /**
   * Converts an error response. If its body is not a problem document, only the status is known.
   */
  public static ApiProblem problem(int status, byte[] body, long retryAfterSeconds) {
    String code = "HTTP_" + status;
    String detail =
        "a proxy or another server answered in place of the node, with status " + status;
    try {
      ProblemJson problem = Document.parse(body, ProblemJson.class).value();
      String title = problem.title().isEmpty() ? detail : problem.title();
      return new ApiProblem(
          status,
          problem.code().isEmpty() ? code : problem.code(),
          problem.detail().isEmpty() ? title : problem.detail(),
          retryAfterSeconds);
    } catch (IllegalArgumentException noProblemDocument) {
      return new ApiProblem(status, code, detail, retryAfterSeconds);
    }
  }

  /** Reads Retry-After, rounded up. Returns -1 if it asks for no pause. */
  private static long seconds(String header) {
    long millis = RetryAfter.parse(header, Instant.now()).toMillis();
    return millis > 0 ? Math.ceilDiv(millis, 1_000) : -1;
  }

  private NodeUnreachable unreachable(IOException cause, Duration timeout) {
    if (cause instanceof SocketTimeoutException) {
      return new NodeUnreachable(
          "the node at "
              + api
              + " did not answer in "
              + timeout.toSeconds()
              + " s: the outcome is unknown",
          true,
          cause);
    }
    return new NodeUnreachable(
        TlsProblem.of(api, cause)
            .orElse(
                "no node answers at "
                    + api
                    + " (from "
                    + source
                    + "): is it running? 'sorcha-peer run' starts one"),
        false,
        cause);
  }
}
