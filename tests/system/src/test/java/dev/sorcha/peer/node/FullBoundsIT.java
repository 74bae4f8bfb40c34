package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.SlowPeer;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Checkout;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * 125 linked peers, slow callers and slow local applications fill the bounds of {@code
 * design/threats.md} together, and then the disk stalls. The archive node runs as the start script
 * runs it with 512 MiB, and knows a million transactions. It stays within that memory, leaves a
 * quarter of its heap free, and answers within a second. A minute after their end no announcement
 * is left, and the node is about as large as a minute after as many honest peers.
 *
 * <p>Needs Linux and root for the disk.
 */
@Tag("long")
@Tag("lab")
final class FullBoundsIT {

  /** Limit for the peak of the whole run, as the system records it. */
  private static final long MAX_RESIDENT = 512L << 20;

  /** The turns after which the slow callers repeat their pattern. */
  private static final int CYCLE = 5;

  /**
   * Heap reserved for the limits that this test does not fill, calculated from those limits:
   *
   * <ul>
   *   <li>5 MB for 10,000 rate-limited peers, which would all have to call within a minute
   *   <li>10 MB for removed members and certificate requests, which need a private network
   *   <li>5 MB for inputs and for requests and reads of bodies and chunks, which never pile up here
   *   <li>2 MB for events, dial-backs, retried calls, unidentified addresses and refetched bodies
   * </ul>
   *
   * <p>Imports, sketches and gRPC messages count towards the API memory, which the test does fill.
   */
  private static final long UNFILLED_BYTES = 22_000_000;

  /** Bodies of 64 KiB that peers send each second without a request, until the queue is full. */
  private static final int UNASKED = 200;

  private static final String QUEUE = "store_saves_waiting_bytes";

  private static final int LINKS = 125;
  private static final int SLOW = 64;

  /** Readers of the log. */
  private static final int READERS = 16;

  /** Further connections to the peer port, without a request. */
  private static final int IDLE = 800;

  /** The IDs that a store remembers, and nearly the limit of the outbox. */
  private static final int KNOWN = 1_000_000;

  private static final int QUEUED = 9_000;

  /** Most transactions that a round of reconciliation compares. */
  private static final int COMPARED = 32_768;

  /** Measurements after everything was full, and the longest time until then. */
  private static final int SECONDS = 30;

  private static final Duration MAX_DURATION = Duration.ofMinutes(2);

  private static final Pattern RESOURCE =
      Pattern.compile("resource_(used|limit)\\{resource=\"(\\w+)\"} (\\S+)");

  private static final Pattern GAUGE = Pattern.compile("(?m)^(\\w+(?:\\{\\S+})?) (\\S+)$");

  /** Bounds with a gauge of their own, which must have been full, too. */
  private static final Map<String, Double> TABLES =
      Map.ofEntries(
          Map.entry(QUEUE, (double) (32 << 20)),
          Map.entry("peer_count", 1_000.0),
          Map.entry("peers{standing=\"departed\"}", 1_000.0),
          Map.entry("transactions_seen", (double) GossipConfig.DEFAULT.seenCapacity()),
          Map.entry("transaction_queue_size", 10_000.0),
          Map.entry("transaction_dead_letters_size", 10_000.0));

  /** Resources that must have been full. */
  private static final List<String> FILLED =
      List.of(
          "announcements",
          "api_body_bytes",
          "api_connections",
          "api_exchanges",
          "api_streams",
          "api_uploads",
          "api_whole_body_bytes",
          "body_streams",
          "large_transactions",
          "reconciliation_rounds",
          "peer_port_connections",
          "peer_port_message_bytes",
          "peer_port_request_bytes",
          "reputations",
          "whole_body_bytes");

  @TempDir Path root;

  private final List<AutoCloseable> peers = new ArrayList<>();
  private final Map<String, Double> most = new TreeMap<>();
  private final Map<String, Double> limits = new TreeMap<>(TABLES);

  @Test
  void fullNodeStaysSmallAnswersAndRecovers() throws Exception {
    Path config =
        Files.writeString(
            root.resolve("appsettings.yaml"),
            """
            Communication:
              MaxInboundLinks: %d
            Retention:
              Archive: true
            NetworkAddress:
              StunServers: []
              HttpLookupServices: []
              PortMapping: false
            """
                .formatted(LINKS));
    assumeThat(LoopDisk.missing()).isEmpty();
    try (LoopDisk disk = LoopDisk.make(root, 2L << 30);
        Socket _ = withFullTables(disk.folder().resolve("node"));
        NodeProcess node =
            NodeProcess.run(
                StartUpCache.asLaunched(),
                disk.folder().resolve("node"),
                "--config",
                config.toString());
        AutoCloseable _ = this::end) {
      assertThat(node.isReady()).as(node.output()).isTrue();
      assertThat(Path.of("/proc", Long.toString(node.pid()), "maps")).content().contains(".aot");
      assertThat(use(node)).containsEntry("announcements", 0.0);
      fillKnown(node);
      List<TxId> bodies = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        bodies.add(submitted(node, 1_000_000));
      }
      TxId medium = submitted(node, 60_000);
      TxId large = submitted(node, 10 << 20);
      long largeSequence = lastSequence(node);
      link(node, 0, LINKS, _ -> new Guest(bodies, large));
      TimeUnit.MINUTES.sleep(1);
      end();
      TimeUnit.MINUTES.sleep(1);
      long before = node.memory("VmRSS");
      fillOutbox(node);
      AtomicInteger unasked = new AtomicInteger();
      peers.add(new SlowApplications(node, largeSequence, FullBoundsIT::queued));
      link(node, 0, READERS, _ -> holdingHistory(medium));
      // Twelve of them fill the memory for peers, which they then share with the others.
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> use(node).getOrDefault("history_readers", 0.0) > 8);
      link(node, READERS, LINKS, i -> new Filler(bodies, large, COMPARED, i % 2 == 0, unasked));
      block(node);
      long slowest = 0;
      long slowestBefore = 0;
      boolean isStalled = false;
      int full = 0;
      int turn = 0;
      for (long end = System.nanoTime() + MAX_DURATION.toNanos();
          full < SECONDS && System.nanoTime() < end; ) {
        hold(node, large, turn++);
        long began = System.nanoTime();
        use(node).forEach((name, used) -> most.merge(name, used, Math::max));
        long took = System.nanoTime() - began;
        if (isQueueFull()) {
          full++;
          slowest = Math.max(slowest, took);
        } else {
          slowestBefore = Math.max(slowestBefore, took);
        }
        if (!isStalled && FILLED.stream().allMatch(this::wasFull)) {
          isStalled = true;
          peers.addFirst(disk.stall());
        }
        unasked.set(isStalled && full == 0 ? UNASKED : 0);
        TimeUnit.SECONDS.sleep(1);
      }
      // These collections come last, because they would help the node.
      long live = 0;
      for (int i = 0; i < CYCLE; i++) {
        hold(node, large, turn++);
        TimeUnit.SECONDS.sleep(1);
        live = Math.max(live, node.liveBytes());
      }
      System.out.printf(Locale.ROOT, "%d MB of the heap are live%n", live / 1_000_000);

      System.out.printf(
          Locale.ROOT,
          "slowest answer %d ms, and %d ms while the bounds filled%n",
          slowest / 1_000_000,
          slowestBefore / 1_000_000);
      most.forEach((name, used) ->
          System.out.printf(
              Locale.ROOT, "%s %.0f of %.0f%n", name, used, limits.getOrDefault(name, 0.0)));
      assertThat(FILLED).allMatch(this::wasFull);
      // Through the API, the window of the streams and the memory for calls are full long before
      // this table.
      assertThat(most.get("copy_callers")).isGreaterThan(4_096);

      assertThat(full).as("measurements with a full queue for the disk").isEqualTo(SECONDS);
      end();
      // Without requests, because a node returns the memory of its heap only at rest.
      TimeUnit.MINUTES.sleep(1);
      long after = node.memory("VmRSS");
      long began = System.nanoTime();
      Map<String, Double> left = use(node);
      assertThat(node.submit(new byte[] {1})).isEqualTo(202);
      Duration answered = Duration.ofNanos(System.nanoTime() - began);
      System.out.printf(
          Locale.ROOT,
          "%d MB resident after honest peers, %d MB after hostile ones; two answers took %d ms%n",
          before / 1_000_000,
          after / 1_000_000,
          answered.toMillis());
      long peak = node.memory("VmHWM");
      System.out.printf(Locale.ROOT, "%d MB resident at the peak%n", peak / 1_000_000);

      assertThat(peak).isLessThan(MAX_RESIDENT);
      assertThat(live + UNFILLED_BYTES).isLessThan(heapBytes() * 3 / 4);
      assertThat(after).isLessThan(before * 5 / 4);
      assertThat(TABLES.keySet()).allMatch(this::wasFull);
      assertThat("recent_body_bytes").matches(this::wasFull);
      assertThat(most.get("inputs")).isLessThan(limits.get("inputs"));
      assertThat(left).containsEntry("announcements", 0.0);
      assertThat(answered).isLessThan(Duration.ofSeconds(1));
      assertThat(Duration.ofNanos(slowest)).isLessThan(Duration.ofSeconds(1));
    }
  }

  private void hold(NodeProcess node, TxId large, int turn) throws Exception {
    if (turn % CYCLE == 0) {
      holdLarge(node, large);
    } else if (turn % CYCLE == 3) {
      holdRequests(node);
    }
  }

  /** Writes the node's folder. Returns the socket whose port its known peers have. */
  private static Socket withFullTables(Path folder) throws Exception {
    // A bound socket that does not listen refuses every dial.
    Socket closed = new Socket();
    closed.bind(new InetSocketAddress(0));
    FullTables.write(folder, closed.getLocalPort());
    return closed;
  }

  /** A peer that asks for more bodies from the log than its line holds, and does not read them. */
  private static HostilePeer.Script holdingHistory(TxId body) {
    Optional<Duration> none = Optional.empty();
    var query =
        new LogQuery(
            0,
            1,
            0,
            true,
            false,
            none,
            none,
            false,
            Duration.ZERO,
            Instant.now(),
            Optional.empty());
    return new HostilePeer.Script() {
      private int turns;
      private volatile boolean isServed;

      @Override
      public void attacks(HostilePeer self, LinkId link) {
        if (!isServed && turns++ % 10 == 0) {
          self.send(link, new Frame.History.Ask(KNOWN, query));
          self.send(link, new Frame.History.Get(KNOWN, Collections.nCopies(1_000, body)));
        } else if (isServed) {
          self.stopReading();
        }
      }

      @Override
      public void hears(HostilePeer self, LinkId link, Frame frame) {
        if (frame instanceof Frame.History.Bodies) {
          isServed = true;
          self.stopReading();
        }
      }
    };
  }

  /** Imports as many transactions as a node remembers. */
  private void fillKnown(NodeProcess node) throws Exception {
    Path file = root.resolve("known");
    FileHead head =
        new FileHead(FileHead.Kind.TRANSACTIONS, 7, new PeerId("a".repeat(64)), "", 0, 0, 0, 0);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      TransactionWriter writer = TransactionWriter.begin(out, head);
      for (int i = 1; i <= KNOWN; i++) {
        byte[] body = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
        writer.add(i, 0, Transaction.of(body));
      }
      writer.end(KNOWN, 0);
    }
    assertThat(
            node.post(
                "/api/v1/transactions/import?offer=all", HttpRequest.BodyPublishers.ofFile(file)))
        .contains("\"complete\":true");
  }

  /** Submits transactions that no peer acknowledges. */
  private static void fillOutbox(NodeProcess node) throws Exception {
    for (int done = 0; done < QUEUED; done += 1_000) {
      ByteBuffer batch = ByteBuffer.allocate(1_000 * 3 * Integer.BYTES);
      for (int i = 0; i < 1_000; i++) {
        batch.putInt(2 * Integer.BYTES).put(queued(done + i));
      }
      node.post(
          "/api/v1/transactions/batch", HttpRequest.BodyPublishers.ofByteArray(batch.array()));
    }
  }

  private static byte[] queued(int number) {
    return ByteBuffer.allocate(2 * Integer.BYTES).putInt(-1).putInt(number % QUEUED).array();
  }

  private static long lastSequence(NodeProcess node) throws Exception {
    String subscribers = node.get("/api/v1/subscribers");
    return Long.parseLong(subscribers.replaceFirst("(?s).*\"lastSequence\":(\\d+).*", "$1"));
  }

  /** At the limit of unread messages, a link ends that occupies up to a quarter of them. */
  private boolean wasFull(String resource) {
    return most.getOrDefault(resource, 0.0) > 0.75 * limits.getOrDefault(resource, 1.0);
  }

  private boolean isQueueFull() {
    return most.getOrDefault(QUEUE, 0.0) > 0.99 * limits.getOrDefault(QUEUE, 1.0);
  }

  /** Links peers with these scripts. */
  private void link(NodeProcess node, int from, int to, IntFunction<HostilePeer.Script> scripts)
      throws Exception {
    List<PeerAddress> at = List.of(PeerAddress.parse(node.peerAddress()));
    for (int i = from; i < to; i++) {
      peers.add(new HostilePeer(root.resolve("peer-" + i), scripts.apply(i), at));
    }
  }

  /** Opens connections that send no whole request. */
  private void block(NodeProcess node) throws Exception {
    PeerAddress at = PeerAddress.parse(node.peerAddress());
    for (int i = 0; i < SLOW; i++) {
      Path other = root.resolve("slow-" + i % 8);
      SlowPeer half = connect(() -> new SlowPeer(other, at));
      peers.add(half);
      half.begin(1);
      peers.add(connect(() -> SlowPeer.overRest(other, at)));
    }
    Path key = root.resolve("idle");
    peers.add(new SlowPeer(key, at));
    // Last, and many at a time, or the node closes them before they are counted.
    try (ExecutorService dials = Executors.newFixedThreadPool(32)) {
      Callable<SlowPeer> dial = () -> connect(() -> new SlowPeer(key, at));
      for (Future<SlowPeer> each : dials.invokeAll(Collections.nCopies(IDLE, dial))) {
        peers.add(each.get());
      }
    }
  }

  /** Dials until there is room: a full peer port refuses connections until idle ones time out. */
  private static SlowPeer connect(Callable<SlowPeer> dial) {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(MAX_DURATION)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(dial, _ -> true);
  }

  /** Fetches a large body, and requests it without reading it. The node ends such calls. */
  private void holdLarge(NodeProcess node, TxId large) throws Exception {
    PeerAddress at = PeerAddress.parse(node.peerAddress());
    peers.add(connect(() -> SlowPeer.fetchingOverRest(root.resolve("rest"), at, large)));
    SlowPeer peer = connect(() -> new SlowPeer(root.resolve("deaf"), at));
    peers.add(peer);
    peer.request(large, 2);
    peer.requestChunks(large, 32);
  }

  /** Begins large requests over HTTP/1.1. The node ends them for other peers. */
  private void holdRequests(NodeProcess node) throws Exception {
    for (int i = 0; i < 8; i++) {
      Path key = root.resolve("slow-" + i);
      peers.add(connect(() -> SlowPeer.overRest(key, PeerAddress.parse(node.peerAddress()))));
    }
  }

  private static TxId submitted(NodeProcess node, int sizeBytes) throws Exception {
    Transaction body = Nodes.transaction(sizeBytes, System.nanoTime());
    assertThat(node.submit(body.bytes())).isEqualTo(202);
    return body.id();
  }

  private void end() throws Exception {
    for (AutoCloseable peer : peers) {
      peer.close();
    }
    peers.clear();
  }

  private static long heapBytes() throws IOException {
    String flags = Files.readString(Checkout.file("package/jvm/run"));
    return Long.parseLong(flags.replaceFirst("(?s).*\n-Xmx(\\d+)m\n.*", "$1")) << 20;
  }

  /** The use of all bounded resources. */
  private Map<String, Double> use(NodeProcess node) throws Exception {
    // A node that has ended keeps its sockets while a thread of it waits for the stalled disk.
    ApiClient telemetry = ApiClient.at(node.telemetry()).withTimeout(Duration.ofSeconds(20));
    String page;
    try {
      page = telemetry.keepAlive().get("/metrics").body();
    } catch (IOException silent) {
      throw new AssertionError("no answer from the node:\n" + node.output(), silent);
    }
    Map<String, Double> use = new TreeMap<>();
    for (Matcher found = RESOURCE.matcher(page); found.find(); ) {
      Map<String, Double> map = found.group(1).equals("used") ? use : limits;
      map.put(found.group(2), Double.valueOf(found.group(3)));
    }
    for (Matcher found = GAUGE.matcher(page); found.find(); ) {
      if (TABLES.containsKey(found.group(1))) {
        use.put(found.group(1), Double.valueOf(found.group(2)));
      }
    }
    return use;
  }
}
