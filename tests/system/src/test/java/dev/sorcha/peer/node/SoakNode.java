package dev.sorcha.peer.node;

import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A node of the soak through all its processes, which the launcher starts. Thread-safe. */
final class SoakNode implements AutoCloseable {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /**
   * No node asks anything outside this machine, and pruning begins within minutes. The whole heap
   * is resident from the start, so that garbage does not look like a leak.
   */
  private static final Map<String, String> ENVIRONMENT =
      Map.of(
          "PeerService__NetworkAddress__StunServers", "[]",
          "PeerService__NetworkAddress__HttpLookupServices", "[]",
          "PeerService__NetworkAddress__PortMapping", "false",
          "PeerService__TransactionDistribution__TransactionCacheTTL", "300s",
          "PeerService__Retention__OwnAge", "600s",
          "SORCHA_PEER_OPTS", "-Xms256m -Xmx256m -XX:+AlwaysPreTouch");

  final String name;

  private final Path dataDir;
  private final List<String> options = new ArrayList<>();

  /** Counts the beginnings and ends of faults, so it is odd during one. */
  private final AtomicInteger faultEdges = new AtomicInteger();

  private volatile Running running;

  private record Running(NodeProcess process, ApiClient api) {}

  /**
   * What a process takes from the system.
   *
   * @param memoryBytes resident memory, which grows only outside the heap, plus the live objects
   */
  record Usage(long memoryBytes, long threads, long openFiles) {}

  SoakNode(String name, Path root, List<SoakNode> bootstrap) throws IOException {
    this.name = name;
    this.dataDir = root.resolve(name);
    for (SoakNode other : bootstrap) {
      options.addAll(List.of("--bootstrap", other.running.process().peerAddress()));
    }
    running = launch();
    String address = running.process().peerAddress();
    options.addAll(List.of("--port", address.substring(address.lastIndexOf(':') + 1)));
  }

  private Running launch() throws IOException {
    NodeProcess process = NodeProcess.launch(ENVIRONMENT, dataDir, options.toArray(String[]::new));
    if (!process.isReady()) {
      process.close();
      throw new AssertionError(name + " does not start: " + process.output());
    }
    return new Running(process, process.client().withTimeout(REQUEST_TIMEOUT));
  }

  /** Starts the node again after {@link #kill} or {@link #stop}. */
  void start() throws IOException {
    running = launch();
    faultEdges.incrementAndGet();
  }

  void kill() throws InterruptedException {
    faultEdges.incrementAndGet();
    running.process().kill();
  }

  void stop() throws InterruptedException {
    faultEdges.incrementAndGet();
    running.process().stop();
  }

  void freeze() {
    faultEdges.incrementAndGet();
    Command.signal("STOP", running.process().pid());
  }

  void thaw() {
    Command.signal("CONT", running.process().pid());
    faultEdges.incrementAndGet();
  }

  /** Returns a check that is true as long as no fault has touched this node since this call. */
  BooleanSupplier untouched() {
    int before = faultEdges.get();
    return () -> before % 2 == 0 && faultEdges.get() == before;
  }

  /** Sends a GET, or a POST with this body. Returns nothing if no response arrives in time. */
  Optional<HttpResponse<byte[]>> send(String path, Optional<byte[]> body)
      throws InterruptedException {
    ApiClient api = running.api();
    HttpRequest.Builder request = api.request("/api/v1" + path);
    body.ifPresent(bytes -> request.POST(HttpRequest.BodyPublishers.ofByteArray(bytes)));
    try {
      return Optional.of(api.send(request, HttpResponse.BodyHandlers.ofByteArray()));
    } catch (IOException unanswered) {
      return Optional.empty();
    }
  }

  /** Returns the size of the objects that survive a full collection. */
  long liveBytes() throws IOException {
    return running.process().liveBytes();
  }

  /**
   * @param liveBytes a recent result of {@link #liveBytes}, which pauses the node
   */
  Usage usage(long liveBytes) throws IOException {
    NodeProcess process = running.process();
    Path proc = Path.of("/proc", Long.toString(process.pid()));
    return new Usage(
        process.memory("VmRSS") + liveBytes,
        count(proc.resolve("task")),
        count(proc.resolve("fd")));
  }

  private static long count(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.count();
    }
  }

  @Override
  public void close() {
    running.process().close();
  }
}
