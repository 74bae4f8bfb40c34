package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.NamedSubscriber;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.node.NodeServices;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts readers at 0 on a node that has pruned its peer's transactions between its own. */
@Timeout(120)
@Tag("system")
final class OldestTransactionIT {

  private static final List<String> STORED = List.of("own 0", "own 1", "own 2");

  @RegisterExtension
  static final TestNetwork network =
      TestNetwork.of(2).withApi().with((_, changes) -> changes.cacheTtl = Duration.ofSeconds(2));

  private final List<Delivery> received = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void submitAndPrune() {
    List<String> expiring = new ArrayList<>();
    for (String own : STORED) {
      expiring.add(network.node(1).submit(("before " + own).getBytes(UTF_8)));
      network.await(() ->
          NodeServices.of(network.node(0).peer()).reader().maxAssignedSequence()
              >= 2L * expiring.size() - 1);
      network.node(0).submit(own.getBytes(UTF_8));
    }
    network.await(() -> network.node(0).find(expiring.getLast()).isEmpty());
  }

  private static Peer open(boolean overHttp) throws IOException {
    return overHttp
        ? PeerClient.builder().dataFolder(network.node(0).dataFolder()).build()
        : network.node(0).connect();
  }

  private void assertReceivesWhatIsStored() {
    network.await(() -> received.size() >= STORED.size());
    assertThat(received).map(it -> new String(it.bytes(), UTF_8)).isEqualTo(STORED);
    assertThat(received.getFirst().gap()).contains(new Gap(0, 5, "pruned"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void newSubscriberGetsWhatIsStoredAndTheGap(boolean overHttp) throws IOException {
    try (Peer peer = open(overHttp)) {
      NamedSubscriber alone = peer.subscriber("alone-" + overHttp).startAfter(0);
      NamedSubscriber shared = peer.subscriber("shared-" + overHttp).startAfter(0).shared();
      for (NamedSubscriber subscriber : List.of(alone, shared)) {
        received.clear();
        try (Consumer _ = subscriber.consume(received::add)) {
          assertReceivesWhatIsStored();
        }
      }
      assertThat(peer.subscribers().toCompletableFuture().join())
          .allMatch(it -> it.behind() == 0 && !it.suspended());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readerWithItsOwnCursorGetsWhatIsStoredAndTheGap(boolean overHttp) throws IOException {
    try (Peer peer = open(overHttp)) {
      peer.deliveriesAfter(0).subscribe(new OneAtATime());
      assertReceivesWhatIsStored();
    }
  }

  @Test
  void anyOtherCursorBeforePrunedTransactionsIsRefused() throws Exception {
    try (Peer peer = open(true)) {
      OneAtATime reader = new OneAtATime();
      peer.deliveriesAfter(2).subscribe(reader);
      assertThat(reader.failure.get()).isInstanceOf(PeerException.CursorTooOld.class);
    }
  }

  @Test
  void watchShowsWhatIsStoredAndTheGap() {
    CommandRun run =
        CommandRun.of(network.node(0), "watch", "--after", "0", "--raw", "--count", "3");

    assertThat(run.out()).isEqualTo(String.join("", STORED));
    assertThat(run.err()).contains("cause: pruned");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noReaderStartsInsideThePrunedRangeWithoutBeingTold(boolean overHttp) throws Exception {
    try (Peer peer = open(overHttp)) {
      for (Flow.Publisher<Delivery> deliveries :
          List.of(
              peer.deliveriesAfter(4), peer.subscriber("late-" + overHttp).deliveriesAfter(4))) {
        OneAtATime reader = new OneAtATime();
        deliveries.subscribe(reader);

        assertThat(reader.failure.get())
            .isInstanceOfSatisfying(
                PeerException.CursorTooOld.class,
                refusal -> assertThat(refusal.gap()).contains(new Gap(4, 5, "pruned")));
      }
    }
  }

  /** Makes the HTTP client ask for a page after each delivery. */
  private final class OneAtATime implements Flow.Subscriber<Delivery> {
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription.complete(given);
      given.request(1);
    }

    @Override
    public void onNext(Delivery delivery) {
      received.add(delivery);
      subscription.join().request(1);
    }

    @Override
    public void onError(Throwable error) {
      failure.complete(error);
    }

    @Override
    public void onComplete() {}
  }
}
