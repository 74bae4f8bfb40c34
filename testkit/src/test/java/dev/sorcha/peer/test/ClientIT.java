package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.config.ListenerSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.NamedSubscriber;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client with a real node. */
@Timeout(120)
@Tag("system")
final class ClientIT {

  @TempDir Path root;
  private final List<PeerNode> nodes = new ArrayList<>();
  private PeerNode node;
  private PeerClient client;

  @BeforeEach
  void begin() throws Exception {
    node = start(settings("alder"));
    client = PeerClient.builder().dataFolder(root.resolve("alder")).build();
  }

  @AfterEach
  void end() {
    client.close();
    nodes.forEach(PeerNode::close);
  }

  private NodeSettings settings(String name) {
    return NodeSettings.defaults(name, root.resolve(name))
        .with(changes -> {
          changes.listenHost = "127.0.0.1";
          changes.anyPorts();
        });
  }

  private PeerNode start(NodeSettings settings) throws StartException {
    PeerNode started = PeerNode.start(settings, StartupLog.SILENT);
    nodes.add(started);
    return started;
  }

  private static <T> T get(CompletionStage<T> answer) throws Exception {
    return answer.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @Test
  void submittedTransactionIsDeliveredWithItsBytes() throws Exception {
    byte[] large = RandomBytes.of(3 << 20, 1);
    Receipt small = get(client.submit("order 1".getBytes(UTF_8)));
    Receipt again = get(client.submit("order 1".getBytes(UTF_8)));
    Receipt other = get(client.submit(large));

    assertThat(small.already()).isFalse();
    assertThat(again).isEqualTo(new Receipt(small.hash(), small.sequence(), true));
    Collected deliveries = new Collected(2);
    client.deliveriesAfter(0).subscribe(deliveries);
    assertThat(deliveries.next())
        .satisfies(next -> assertThat(next.hash()).isEqualTo(small.hash()));
    Delivery last = deliveries.next();
    assertThat(last.sequence()).isEqualTo(other.sequence());
    assertThat(last.bytes()).isEqualTo(large);
    assertThat(get(client.find(small.hash()))).contains("order 1".getBytes(UTF_8));
    assertThat(get(client.find("0".repeat(64)))).isEmpty();
  }

  @Test
  void submissionsAndDeliveriesSurviveARestartOfTheNode() throws Exception {
    Collected deliveries = new Collected(Long.MAX_VALUE);
    client.deliveriesAfter(0).subscribe(deliveries);
    List<Receipt> receipts = new ArrayList<>();
    receipts.add(get(client.submit(new byte[] {0})));
    deliveries.next();

    node.close();
    List<CompletionStage<Receipt>> waiting =
        IntStream.range(1, 50).mapToObj(i -> client.submit(new byte[] {(byte) i})).toList();
    node = start(settings("alder"));
    for (CompletionStage<Receipt> each : waiting) {
      receipts.add(get(each));
    }

    List<String> hashes = new ArrayList<>();
    for (int i = 1; i < 50; i++) {
      hashes.add(deliveries.next().hash());
    }
    assertThat(hashes)
        .containsExactlyInAnyOrderElementsOf(receipts.stream().skip(1).map(Receipt::hash).toList());
  }

  @Test
  void namedSubscriberResumesAfterItsLastAcknowledgement() throws Exception {
    NamedSubscriber orders = client.subscriber("orders");
    for (int i = 0; i < 600; i++) {
      client.submit(RandomBytes.of(10, i));
    }
    Collected first = new Collected(Long.MAX_VALUE);
    orders.deliveriesAfter(0).subscribe(first);
    long last = 0;
    for (int i = 0; i < 400; i++) {
      last = first.next().sequence();
      orders.acknowledge(last);
    }
    get(orders.acknowledge(last));
    first.cancel();

    Collected second = new Collected(Long.MAX_VALUE);
    orders.deliveries().subscribe(second);
    assertThat(second.next().sequence()).isGreaterThan(last);
    Collected third = new Collected(1);
    orders.deliveries().subscribe(third);
    third.next();
    assertThat(second.failure.get(60, TimeUnit.SECONDS))
        .isInstanceOf(PeerException.SubscriberTaken.class);
  }

  @Test
  void refusalsHaveTheirExceptions() throws Exception {
    assertThatThrownBy(() -> get(client.submit(new byte[0])))
        .hasCauseInstanceOf(PeerException.Empty.class);
    assertThatThrownBy(() -> get(client.submit(new byte[11 << 20])))
        .hasCauseInstanceOf(PeerException.TooLarge.class);
    assertThatThrownBy(() -> get(client.find("order")))
        .hasCauseInstanceOf(PeerException.BadHash.class);
    Collected ahead = new Collected(1);
    client.deliveriesAfter(1_000_000).subscribe(ahead);
    assertThat(ahead.failure.get(60, TimeUnit.SECONDS))
        .isInstanceOf(PeerException.CursorAhead.class);
    try (PeerClient stranger =
        PeerClient.builder().api(node.api().orElseThrow()).token("x".repeat(43)).build()) {
      assertThatThrownBy(() -> get(stranger.submit(new byte[1])))
          .hasCauseInstanceOf(PeerException.Unauthorized.class);
    }
  }

  @Test
  void onlyTheNodesCertificateIsAccepted() throws Exception {
    ListenerSettings beyond = ListenerSettings.DEFAULT.withApiAddress("0.0.0.0");
    PeerNode birch = start(settings("birch").with(changes -> changes.listeners = beyond));
    Path folder = root.resolve("birch");
    try (PeerClient near = PeerClient.builder().dataFolder(folder).build();
        PeerClient far =
            PeerClient.builder()
                .dataFolder(folder)
                .api(birch.api().orElseThrow())
                .authorities(folder.resolve("api.crt"))
                .build();
        PeerClient stranger =
            PeerClient.builder()
                .api(birch.api().orElseThrow())
                .token("x".repeat(43))
                .patience(Duration.ZERO)
                .build()) {
      assertThat(get(near.submit(new byte[1])).already()).isFalse();
      assertThat(get(far.submit(new byte[1])).already()).isTrue();
      assertThatThrownBy(() -> get(stranger.submit(new byte[1])))
          .hasCauseInstanceOf(PeerException.Unreachable.class)
          .hasMessageContaining("certificat");
    }
  }

  /** Asks for a number of deliveries at once. */
  static final class Collected implements Flow.Subscriber<Delivery> {

    final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final long demand;

    Collected(long demand) {
      this.demand = demand;
    }

    Delivery next() throws InterruptedException {
      Delivery next = deliveries.poll(60, TimeUnit.SECONDS);
      assertThat(next).as(() -> "a delivery; failure: " + failure).isNotNull();
      return next;
    }

    void cancel() {
      subscription.join().cancel();
    }

    @Override
    public void onSubscribe(Flow.Subscription begun) {
      subscription.complete(begun);
      begun.request(demand);
    }

    @Override
    public void onNext(Delivery delivery) {
      deliveries.add(delivery);
    }

    @Override
    public void onError(Throwable refusal) {
      failure.complete(refusal);
    }

    @Override
    public void onComplete() {
      failure.complete(new IllegalStateException("completed"));
    }
  }
}
