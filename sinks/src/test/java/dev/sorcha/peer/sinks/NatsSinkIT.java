package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message.Order;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.Command;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The NATS sink and streams with replicas, whose de-duplication differs from a single server's. */
@Tag("system")
@Timeout(120)
@SuppressWarnings("try") // Closing a NATS connection can be interrupted.
final class NatsSinkIT {

  private static final String SUBJECT = "transactions";
  private static final String STREAM = "ledger";

  @TempDir Path root;
  private final List<Program> servers = new ArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(Program::close);
  }

  private String startServer(String... options) throws Exception {
    int port = Ports.unused();
    List<String> command =
        new ArrayList<>(List.of("nats-server", "--addr=127.0.0.1", "--port=" + port));
    command.addAll(List.of(options));
    servers.add(new Program(Command.of(command), root.resolve(port + ".log")));
    return "nats://127.0.0.1:" + port;
  }

  /** Returns the address of one of three servers. */
  private String startCluster() throws Exception {
    List<Integer> ports = List.of(Ports.unused(), Ports.unused(), Ports.unused());
    String routes =
        ports.stream().map(port -> "nats://127.0.0.1:" + port).collect(Collectors.joining(","));
    String url = "";
    for (int port : ports) {
      url =
          startServer(
              "--jetstream",
              "--store_dir=" + root.resolve("store-" + port),
              "--name=server-" + port,
              "--cluster_name=test",
              "--cluster=nats://127.0.0.1:" + port,
              "--routes=" + routes);
    }
    return url;
  }

  /**
   * Returns the address of a cluster that has the replicated stream. A new cluster that does not
   * manage to create it is replaced: that says nothing about the sink.
   */
  private String startClusterWithStream() throws Exception {
    StreamConfiguration replicated =
        StreamConfiguration.builder().name(STREAM).subjects(SUBJECT, "other").replicas(3).build();
    for (int attempt = 1; ; attempt++) {
      String url = startCluster();
      try (Connection connection = connect(url)) {
        JetStreamManagement streams = connection.jetStreamManagement();
        ConditionFactory soon = await().atMost(Duration.ofSeconds(25)).ignoreExceptions();
        // This request succeeds only once the cluster itself has a leader.
        soon.until(streams::getAccountStatistics, _ -> true);
        soon.until(() -> streams.addStream(replicated).getClusterInfo().getLeader() != null);
        return url;
      } catch (ConditionTimeoutException stuck) {
        if (attempt == 3) {
          throw stuck;
        }
        stopServers();
        servers.clear();
      }
    }
  }

  private static Connection connect(String url) {
    return await().ignoreExceptions().until(() -> Nats.connect(url), any -> true);
  }

  private static Void write(String url, List<Item> orders) throws Exception {
    try (Sink sink = new NatsSink(SUBJECT, Map.of("servers", url))) {
      for (int from = 0; from < orders.size(); from += 100) {
        sink.write(orders.subList(from, Math.min(orders.size(), from + 100)), Written.NONE);
      }
    }
    return null;
  }

  @Test
  @Timeout(300)
  void threeReplicasWithOtherWritersHoldEachTransactionOnceAndInOrder() throws Exception {
    String url = startClusterWithStream();
    List<Item> orders = Deliveries.orders(300);
    try (Connection other = connect(url);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      JetStreamManagement streams = other.jetStreamManagement();
      Future<Void> one = threads.submit(() -> write(url, orders));
      Future<Void> two = threads.submit(() -> write(url, orders));
      while (!one.isDone() || !two.isDone()) {
        other.jetStream().publish("other", new byte[1]);
      }
      one.get();
      two.get();

      List<String> stored = new ArrayList<>();
      long last = streams.getStreamInfo(STREAM).getStreamState().getLastSequence();
      for (long sequence = 1; sequence <= last; sequence++) {
        MessageInfo message = streams.getMessage(STREAM, sequence);
        if (message.getSubject().equals(SUBJECT)) {
          stored.add(message.getHeaders().getFirst("Nats-Msg-Id"));
          // Servers before 2.10 lose nothing with this header, so its absence is checked, too.
          assertThat(message.getHeaders().keySet()).noneMatch(key -> key.contains("Expected"));
        }
      }
      assertThat(stored).isEqualTo(orders.stream().map(Item::hash).toList());
    }
  }

  /** The responses are those of versions 2.10 and 2.11 after a leader lost a proposal. */
  @Test
  void duplicateThatTheStreamHasNotStoredIsNoSuccess() throws Exception {
    String url = startServer();
    List<String> responses =
        List.of(
            "{\"stream\":\"ledger\",\"seq\":0,\"duplicate\":true}",
            "{\"error\":{\"code\":409,\"err_code\":10158,\"description\":\"in process\"}}",
            "{\"stream\":\"ledger\",\"seq\":7,\"duplicate\":true}");
    AtomicInteger requests = new AtomicInteger();
    try (Connection stream = connect(url)) {
      stream
          .createDispatcher(message -> {
            int request = requests.getAndIncrement();
            String response = responses.get(request < responses.size() ? request : 0);
            stream.publish(message.getReplyTo(), response.getBytes(UTF_8));
          })
          .subscribe(SUBJECT);
      stream.flush(Duration.ofSeconds(30));

      write(url, Deliveries.orders(1));

      assertThat(requests).hasValue(3);
      assertThatIOException()
          .isThrownBy(() -> write(url, Deliveries.orders(1)))
          .withMessageContaining("has not stored it");
    }
  }

  private static Delivery level(long number) {
    return Deliveries.message(number, Order.NEXT, Map.of(), List.of());
  }

  @Test
  void duplicateWindowDropsNeitherARewindNorTheMessagesAfterAnOlderOne() throws Exception {
    String url = startServer("--jetstream", "--store_dir=" + root.resolve("store"));
    try (Connection connection = connect(url)) {
      JetStreamManagement streams = connection.jetStreamManagement();
      streams.addStream(StreamConfiguration.builder().name(STREAM).subjects(SUBJECT).build());
      // The server no longer knows the first message, and drops a plain repetition of the others.
      write(url, Deliveries.items(level(2), level(3)));
      write(url, Deliveries.items(level(2), level(3)));

      write(url, Deliveries.items(level(1), level(2), level(3), level(4)));
      write(url, Deliveries.items(level(3).withRewoundAt(7), level(4).withRewoundAt(7)));

      List<String> numbers = new ArrayList<>();
      long last = streams.getStreamInfo(STREAM).getStreamState().getLastSequence();
      for (long sequence = 1; sequence <= last; sequence++) {
        numbers.add(streams.getMessage(STREAM, sequence).getHeaders().getFirst("sorcha-number"));
      }
      assertThat(numbers).containsExactly("2", "3", "1", "2", "3", "4", "3", "4");
    }
    try (Sink sink = new NatsSink(SUBJECT, Map.of("servers", url))) {
      assertThat(sink.written().orElseThrow().rewoundAt()).isEqualTo(7);
    }
  }
}
