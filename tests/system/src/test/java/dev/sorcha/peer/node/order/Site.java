package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.node.WrongClock;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.node.released.RunningNode;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A member of a private network, which a test uses only through its HTTP API and commands. */
final class Site implements RunningNode, AutoCloseable {
  static final String NETWORK = "acme";
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  final String name;
  final PeerAddress address;
  private final Wire wire;
  private NodeSettings settings;
  private Optional<PeerNode> node = Optional.empty();
  private long cursor;

  Site(Path root, String name, Wire wire) throws IOException {
    this.name = name;
    this.wire = wire;
    this.address = new PeerAddress("127.0.0.1", Ports.unused());
    this.settings =
        NodeSettings.defaults(name, root.resolve(name))
            .with(it -> {
              it.anyPorts();
              it.listenHost = address.host();
              it.port = address.port();
              it.address = AddressSettings.NOBODY;
            });
  }

  /** Changes the settings for the next start. */
  void configure(Consumer<NodeSettings.Changes> change) {
    settings = settings.with(change);
  }

  void found() throws IOException {
    Networks.create(
        dataDir(), NETWORK, name, List.of(address.toString()), false, "", Duration.ofDays(90));
  }

  /** Becomes a member that keeps a single link, to the hub. */
  void join(Site hub) throws Exception {
    JsonNode invited =
        hub.post("/network/invitations", ("{\"name\":\"" + name + "\"}").getBytes(UTF_8));
    redeem(invited.required("invitation").asString());
    configure(it -> {
      it.bootstrap = List.of(new BootstrapNode(hub.address, Optional.empty()));
      it.membership = it.membership.withMetered(true);
    });
  }

  /** Tries once to join with an invitation. */
  void redeem(String invitation) throws IOException {
    Networks.tryToJoin(dataDir(), settings.security(), invitation);
  }

  /** Starts the node in this process. */
  void start() throws StartException {
    node = Optional.of(PeerNode.start(settings, StartupLog.SILENT, wire));
  }

  /** Starts the node with a wall clock that is ahead, or behind if the time is negative. */
  void startWithClockAhead(Duration ahead) throws StartException {
    node = Optional.of(WrongClock.start(settings, wire, ahead));
  }

  @Override
  public void stop() {
    node.ifPresent(PeerNode::close);
    node = Optional.empty();
  }

  /** Stops the node and takes its data folder away. The reader starts again from the beginning. */
  void destroy() throws IOException {
    stop();
    Files.move(dataDir(), dataDir().resolveSibling("lost-" + UUID.randomUUID()));
    cursor = 0;
  }

  /** Returns the severity of each finding, by its code. */
  Map<String, String> findings() throws Exception {
    Map<String, String> found = new TreeMap<>();
    for (JsonNode finding : get("/health").required("findings")) {
      found.put(finding.required("code").asString(), finding.required("severity").asString());
    }
    return found;
  }

  @Override
  public Path dataDir() {
    return settings.dataDir();
  }

  long status(String figure) throws Exception {
    return get("/status").required(figure).asLong();
  }

  /** Whether the bytes are on this disk. A download would fetch pruned ones from a peer. */
  boolean has(String hash) throws Exception {
    ApiClient api = client();
    var question = api.posting("/transactions/missing", HexFormat.of().parseHex(hash));
    HttpResponse<byte[]> missing = api.send(question, BodyHandlers.ofByteArray());
    assertThat(missing.statusCode()).isEqualTo(200);
    return missing.body().length == 0;
  }

  /**
   * Reads the next page of all topics. Like an operator, it continues after a gap that stops it.
   */
  List<JsonNode> nextMessages() throws Exception {
    JsonNode page = get("/messages?topics=*&accept=expired&limit=1000&after=" + cursor);
    if (page.has("resumeAfter")) {
      cursor = page.required("resumeAfter").asLong();
    } else if (page.has("code")) {
      assertThat(page.required("code").asString()).as("%s", page).isEqualTo("BUSY");
    } else {
      cursor = page.required("next").asLong();
    }
    return page.path("messages").valueStream().toList();
  }

  /** Returns all messages of a topic that the node still stores. */
  List<JsonNode> storedMessages(String topic) throws Exception {
    List<JsonNode> messages = new ArrayList<>();
    for (long after = 0; ; ) {
      JsonNode page =
          get(
              "/messages?accept=expired,retired&limit=1000&topics=%s&after=%d"
                  .formatted(topic, after));
      page.path("messages").forEach(messages::add);
      long next = page.required(page.has("resumeAfter") ? "resumeAfter" : "next").asLong();
      if (next <= after) {
        return messages;
      }
      after = next;
    }
  }

  /** Opens a stream of events, which the caller must close before this site. */
  InputStream stream(String path) throws Exception {
    var response = client().get(path, BodyHandlers.ofInputStream());
    assertThat(response.statusCode()).as(path).isEqualTo(200);
    return response.body();
  }

  JsonNode get(String path) throws Exception {
    return JsonMapper.shared().readTree(client().get(path).body());
  }

  /** Repeats the request while the node is busy. The response must then be a success. */
  JsonNode post(String path, byte[] body, String... headers) throws Exception {
    ApiClient api = client().withHeaders(headers);
    HttpResponse<String> response =
        await()
            .atMost(TIMEOUT)
            .pollDelay(Duration.ZERO)
            .pollInSameThread()
            .until(
                () -> api.post(path, body), it -> it.statusCode() != 503 && it.statusCode() != 429);
    JsonNode json = JsonMapper.shared().readTree(response.body());
    assertThat(response.statusCode()).as("%s at %s: %s", path, name, json).isBetween(200, 299);
    return json;
  }

  void command(String... arguments) {
    CommandRun run =
        CommandRun.of(
            Stream.concat(Stream.of(arguments), Stream.of("--data-dir", dataDir().toString()))
                .toArray(String[]::new));
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  void waitUntil(String what, Callable<Boolean> condition) {
    await(name + " " + what)
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250))
        .pollInSameThread()
        .until(condition);
  }

  ApiClient client() throws IOException {
    return ApiClient.ofNode(fact("api"), dataDir()).withTimeout(TIMEOUT).keepAlive();
  }

  @Override
  public void close() {
    stop();
  }
}
