package dev.sorcha.peer.node.embed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.node.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("system")
final class EmbedIT {

  @TempDir Path root;
  private final List<EmbeddedNode> running = new ArrayList<>();

  @AfterEach
  void end() {
    running.forEach(EmbeddedNode::close);
  }

  private EmbeddedNode.Builder settings(String name) {
    return EmbeddedNode.builder(root.resolve(name)).name(name).listen("127.0.0.1", 0);
  }

  private EmbeddedNode start(EmbeddedNode.Builder settings) throws StartException {
    EmbeddedNode node = settings.start();
    running.add(node);
    return node;
  }

  private static Receipt submit(EmbeddedNode node, String text) throws Exception {
    try (Peer peer = node.connect()) {
      return peer.submit(text.getBytes(UTF_8)).toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void transactionReachesTheSubscriberOfAnotherNode() throws Exception {
    EmbeddedNode alder = start(settings("alder"));
    EmbeddedNode birch = start(settings("birch").bootstrap(alder.id() + "@" + alder.address()));
    Told told = new Told();
    birch.connect().deliveriesAfter(0).subscribe(told);

    Receipt receipt = submit(alder, "order 1");

    assertThat(told.next()).isEqualTo("order 1");
    assertThat(birch.connect().find(receipt.hash()).toCompletableFuture().join())
        .contains("order 1".getBytes(UTF_8));
    birch.close();
    assertThat(told.next()).isEqualTo("completed");
  }

  @Test
  void deliveriesResumeFromTheCursorAfterRestart() throws Exception {
    EmbeddedNode first = start(settings("alder"));
    Receipt receipt = submit(first, "order 1");
    submit(first, "order 2");
    first.close();

    EmbeddedNode again = start(settings("alder"));
    Told told = new Told();
    again.connect().deliveriesAfter(receipt.sequence()).subscribe(told);
    assertThat(told.next()).isEqualTo("order 2");
    Told ahead = new Told();
    again.connect().deliveriesAfter(1_000_000).subscribe(ahead);
    assertThat(ahead.next()).isEqualTo("CursorAhead");
  }

  @Test
  void lostTransactionsEndTheDeliveriesWithTheirGap() throws Exception {
    EmbeddedNode first = start(settings("alder"));
    submit(first, "order 1");
    first.close();
    // The mark says that the log once went up to 5000.
    Files.writeString(root.resolve("alder/sequence.mark"), "0000000000000005000\n");
    EmbeddedNode again = start(settings("alder"));
    submit(again, "order 2");

    Told told = new Told();
    again.connect().deliveriesAfter(0).subscribe(told);
    assertThat(told.next()).isEqualTo("order 1");
    assertThat(told.next()).isEqualTo(new Gap(1, 5000, "lost").toString());
    Told resumed = new Told();
    again.connect().deliveriesAfter(5000).subscribe(resumed);
    assertThat(resumed.next()).isEqualTo("order 2");
  }

  @Test
  void refusalsHaveTheirExceptions() throws Exception {
    Path file =
        Files.writeString(root.resolve("peer.yaml"), "transaction-distribution: {roles: []}\n");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings("alder").configuration(file).start())
        .withMessageContaining("peer.yaml:1");
    EmbeddedNode node =
        start(settings("alder").set("TransactionDistribution.MaxTransactionSize", "2000"));
    assertThatThrownBy(() -> submit(node, "")).hasCauseInstanceOf(PeerException.Empty.class);
    assertThatThrownBy(() -> submit(node, "x".repeat(2_001)))
        .hasCauseInstanceOf(PeerException.TooLarge.class);
    assertThat(node.api()).isEmpty();
    node.close();
    assertThatThrownBy(node::connect).hasMessage("the node is closed");
  }

  private static final class Told implements Flow.Subscriber<Delivery> {

    private final BlockingQueue<String> signals = new LinkedBlockingQueue<>();

    String next() throws InterruptedException {
      return String.valueOf(signals.poll(60, TimeUnit.SECONDS));
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Delivery delivery) {
      signals.add(new String(delivery.bytes(), UTF_8));
    }

    @Override
    public void onError(Throwable refusal) {
      signals.add(
          refusal instanceof PeerException.CursorTooOld missing
              ? missing.gap().orElseThrow().toString()
              : refusal.getClass().getSimpleName());
    }

    @Override
    public void onComplete() {
      signals.add("completed");
    }
  }
}
