package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.SubscriberControl;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.DeadLetterEntry;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.DeliveryHandler;
import dev.sorcha.peer.client.FailurePolicy;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.MessageHandler;
import dev.sorcha.peer.client.NamedSubscriber;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.PublishReceipt;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.client.SubscriberStatus;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.client.TransactionStatus;
import dev.sorcha.peer.client.ValueTable;
import dev.sorcha.peer.client.Values;
import dev.sorcha.peer.client.ValuesReceipt;
import dev.sorcha.peer.client.Verdict;
import dev.sorcha.peer.client.Wait;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import dev.sorcha.peer.node.NodeServices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The behaviour that every implementation of {@link Peer} must have. */
@Timeout(120)
abstract class PeerContract {

  private static final Duration SHORT = Duration.ofMillis(5);
  private static final AtomicInteger NAMES = new AtomicInteger();

  @RegisterExtension
  static final TestNetwork network =
      TestNetwork.of(2)
          .withApi()
          .with((_, changes) -> {
            TopicSettings usual = changes.topics;
            changes.topics =
                new TopicSettings(
                    usual.maxWait(),
                    usual.retryWindow(),
                    usual.priority(),
                    List.of("prices.*"),
                    usual.valuesRepeat());
          });

  private final List<Peer> peers = new ArrayList<>();
  private final List<String> handled = new CopyOnWriteArrayList<>();
  private final String name = "test-" + NAMES.incrementAndGet();
  private Peer peer;
  private NamedSubscriber subscriber;

  abstract Peer open(TestNode node) throws IOException;

  private Peer connect(TestNode node) throws IOException {
    Peer opened = open(node);
    peers.add(opened);
    return opened;
  }

  @BeforeEach
  void connectToTheFirstNode() throws IOException {
    peer = connect(network.node(0));
    subscriber = peer.subscriber(name).startAtNewest();
  }

  @AfterEach
  void closePeers() {
    peers.forEach(Peer::close);
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** Returns bytes that no other test submits. */
  private byte[] bytes(String text) {
    return (name + " " + text).getBytes(UTF_8);
  }

  private String text(Delivery delivery) {
    return new String(delivery.bytes(), UTF_8).substring(name.length() + 1);
  }

  private Receipt submit(String text) {
    return get(peer.submit(bytes(text)));
  }

  private List<String> submitMany(int count) {
    List<String> texts = IntStream.range(0, count).mapToObj(String::valueOf).toList();
    texts.stream().map(text -> peer.submit(bytes(text))).toList().forEach(PeerContract::get);
    return texts;
  }

  private void record(Delivery delivery) {
    handled.add(text(delivery));
  }

  private SubscriberStatus state() {
    return get(peer.subscribers()).stream()
        .filter(it -> it.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private TransactionStatus status(Receipt receipt) {
    return get(peer.status(receipt.hash())).orElseThrow();
  }

  @Test
  void consumerHandlesMoreThanOneWindowInOrderAndAcknowledges() {
    List<Long> sequences = new CopyOnWriteArrayList<>();
    try (Consumer _ = subscriber.consume(delivery -> sequences.add(delivery.sequence()))) {
      submitMany(600);
      network.await(() -> state().behind() == 0);
    }
    assertThat(sequences).hasSize(600).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void submissionsOfOneThreadKeepTheirOrder() {
    List<CompletionStage<Receipt>> receipts =
        IntStream.range(0, 1_200).mapToObj(i -> peer.submit(bytes("order " + i))).toList();

    assertThat(receipts.stream().map(it -> get(it).sequence()).toList()).isSorted();
  }

  @Test
  void closeWaitsForASlowHandlerAcknowledgesItAndStartsNoOther() throws Exception {
    CountDownLatch handling = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    Consumer consumer =
        subscriber.consume(delivery -> {
          handling.countDown();
          proceed.await();
          record(delivery);
        });
    Receipt first = submit("first");
    submit("second");
    handling.await();

    Thread closer = Thread.ofPlatform().start(consumer::close);
    network.await(() -> closer.getState() == Thread.State.TIMED_WAITING);
    proceed.countDown();
    closer.join();

    assertThat(handled).containsExactly("first");
    assertThat(state().acknowledged()).isEqualTo(first.sequence());
    try (Consumer _ = subscriber.consume(this::record)) {
      network.await(() -> handled.contains("second"));
    }
    assertThat(handled).containsExactly("first", "second");
  }

  @Test
  void handlerMayCloseItsOwnConsumer() {
    CompletableFuture<Consumer> self = new CompletableFuture<>();
    self.complete(subscriber.consume(delivery -> self.join().close()));
    Receipt receipt = submit("last");
    self.join().await();
    assertThat(state().acknowledged()).isEqualTo(receipt.sequence());
  }

  @Test
  void interruptEndsAwaitAndCloseStillAcknowledges() {
    Thread waiting = Thread.currentThread();
    CountDownLatch submitted = new CountDownLatch(1);
    Receipt receipt;
    try (Consumer consumer =
        subscriber.consume(delivery -> {
          submitted.await();
          waiting.interrupt();
        })) {
      receipt = submit("one");
      submitted.countDown();
      consumer.await();
    }
    assertThat(Thread.interrupted()).isTrue();
    assertThat(state().acknowledged()).isEqualTo(receipt.sequence());
  }

  @Test
  void failedDeliveryIsRetriedBeforeTheNextOne() {
    try (Consumer _ =
        subscriber
            .onFailure(FailurePolicy.retryForever().backoff(SHORT, SHORT))
            .consume(delivery -> {
              record(delivery);
              if (handled.size() < 3) {
                throw new IOException("the database is away");
              }
            })) {
      submit("a");
      submit("b");
      network.await(() -> state().behind() == 0);
    }
    assertThat(handled).containsExactly("a", "a", "a", "b");
  }

  @Test
  void rejectAfterCountsOnlyChosenFailuresThenRecordsAVerdictAndMovesOn() {
    String reason = "\"bad\"\n\\ é" + "x".repeat(300);
    FailurePolicy policy =
        FailurePolicy.rejectAfter(2)
            .backoff(SHORT, SHORT)
            .counting(IllegalArgumentException.class::isInstance);
    try (Consumer _ =
        subscriber
            .onFailure(policy)
            .consume(delivery -> {
              record(delivery);
              if (text(delivery).equals("bad")) {
                throw handled.size() <= 2
                    ? new IOException("outage")
                    : new IllegalArgumentException(reason);
              }
            })) {
      Receipt bad = submit("bad");
      Receipt good = submit("good");
      network.await(() -> state().behind() == 0);

      assertThat(handled).containsExactly("bad", "bad", "bad", "bad", "good");
      assertThat(status(bad).verdicts())
          .containsExactly(new Verdict(name, false, reason.substring(0, 200)));
      assertThat(status(good).verdicts()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void operatorSeesTheErrorSkipsTheItemRetriesItAndRewinds(boolean isShared) {
    Services services = NodeServices.of(network.node(0).peer());
    AtomicBoolean isFixed = new AtomicBoolean();
    try (Consumer _ =
        (isShared ? subscriber.shared() : subscriber)
            .onFailure(FailurePolicy.retryForever().backoff(SHORT, SHORT))
            .consume(delivery -> {
              if (text(delivery).equals("bad") && !isFixed.get()) {
                throw new IOException("unknown article");
              }
              handled.add(text(delivery) + (delivery.isRetry() ? " again" : ""));
            })) {
      long bad = submit("bad").sequence();
      submit("good");
      network.await(() -> operatorView(services).failure().isPresent());
      assertThat(operatorView(services).failure().orElseThrow().error())
          .isEqualTo("unknown article");

      services.subscriberControl().skip(name, OptionalLong.of(bad));
      network.await(() -> state().behind() == 0);
      assertThat(handled).containsExactly("good");

      isFixed.set(true);
      services.rejections().retry(name, List.of());
      network.await(() -> operatorView(services).view().retrying() == 0);
      assertThat(handled).endsWith("bad again");

      handled.clear();
      services.subscriberControl().move(name, new StartPoint.After(bad - 1, ""));
      network.await(() -> handled.size() == 2);
      assertThat(handled).containsExactly("bad", "good");
    }
  }

  private SubscriberControl.Status operatorView(Services services) {
    return services.subscriberControl().list().stream()
        .filter(it -> it.view().subscriber().name().equals(name))
        .findAny()
        .orElseThrow();
  }

  @Test
  void everyRetryIsAcknowledgedAmongNewDeliveries() {
    Services services = NodeServices.of(network.node(0).peer());
    try (Consumer _ =
        subscriber
            .onFailure(FailurePolicy.rejectAfter(1))
            .consume(delivery -> {
              if (!delivery.isRetry() && !text(delivery).startsWith("new")) {
                throw new IOException("unknown article");
              }
              record(delivery);
            })) {
      List<String> rejected = submitMany(20);
      network.await(() -> state().behind() == 0);

      services.rejections().retry(name, List.of());
      IntStream.range(0, 100).forEach(number -> submit("new " + number));

      network.await(() -> operatorView(services).view().retrying() == 0);
      assertThat(handled).containsSubsequence(rejected);
    }
  }

  @Test
  void newSubscriberStartsAtATime() {
    submit("earlier");
    Instant since = Instant.now().plusMillis(2);
    network.await(() -> Instant.now().isAfter(since));
    submit("later");

    try (Consumer _ = subscriber.startAt(since).consume(this::record)) {
      network.await(() -> !handled.isEmpty());
    }

    assertThat(handled).containsExactly("later");
  }

  @Test
  void closeDuringBackoffLeavesTheDeliveryUnacknowledged() {
    Duration hour = Duration.ofHours(1);
    try (Consumer _ =
        subscriber
            .onFailure(FailurePolicy.retryForever().backoff(hour, hour))
            .consume(delivery -> {
              record(delivery);
              throw new IOException("not now");
            })) {
      submit("one");
      network.await(() -> !handled.isEmpty());
    }
    assertThat(state().behind()).isEqualTo(1);
  }

  @Test
  void errorInTheHandlerEndsTheConsumerWithoutAnAcknowledgement() {
    Error defect = new StackOverflowError();
    try (Consumer consumer =
        subscriber.consume(delivery -> {
          throw defect;
        })) {
      submit("one");
      assertThatThrownBy(consumer::await).isSameAs(defect);
    }
    assertThat(state().behind()).isEqualTo(1);
  }

  @Test
  void consumersAndSubmissionsContinueAfterARestartAndAKill() {
    List<String> shared = new CopyOnWriteArrayList<>();
    try (Consumer _ = subscriber.consume(this::record);
        Consumer _ =
            peer.subscriber(name + "-shared")
                .startAtNewest()
                .shared()
                .consume(it -> shared.add(text(it)))) {
      submit("before");
      network.restart(0);
      submit("between");
      network.kill(0);
      CompletionStage<Receipt> pending = peer.submit(bytes("while away"));
      network.restart(0);
      get(pending);

      List<String> all = List.of("before", "between", "while away");
      network.await(() -> handled.containsAll(all) && shared.containsAll(all));
      network.await(() -> state().behind() == 0);
    }
  }

  @Test
  void secondExclusiveConsumerEndsTheFirstAndRemovalEndsTheSecond() throws Exception {
    try (Consumer first = subscriber.consume(this::record);
        Consumer second = connect(network.node(0)).subscriber(name).consume(this::record)) {
      assertThatThrownBy(first::await).isInstanceOf(PeerException.SubscriberTaken.class);
      get(peer.removeSubscriber(name));
      assertThatThrownBy(second::await).isInstanceOf(PeerException.NoSuchSubscriber.class);
    }
    assertThat(get(peer.subscribers())).extracting(SubscriberStatus::name).doesNotContain(name);
  }

  @Test
  void consumerThatIsHeldUpByAFailingDeliveryEndsWhenItIsReplacedOrRemoved() throws Exception {
    Semaphore failures = new Semaphore(0);
    DeliveryHandler failing =
        _ -> {
          failures.release();
          throw new IOException("the database is away");
        };
    try (Consumer first = subscriber.consume(failing)) {
      submitMany(300);
      failures.acquire();
      try (Consumer second = connect(network.node(0)).subscriber(name).consume(failing)) {
        assertThatThrownBy(first::await).isInstanceOf(PeerException.SubscriberTaken.class);
        failures.drainPermits();
        failures.acquire();
        get(peer.removeSubscriber(name));
        assertThatThrownBy(second::await).isInstanceOf(PeerException.NoSuchSubscriber.class);
      }
    }
  }

  @Test
  void sharedConsumersWorkAtTheSameTimeAndHandleEachDeliveryOnce() throws Exception {
    CountDownLatch bothWork = new CountDownLatch(2);
    DeliveryHandler handler =
        delivery -> {
          bothWork.countDown();
          bothWork.await();
          record(delivery);
        };
    try (Consumer _ = subscriber.shared().consume(handler);
        Consumer _ = connect(network.node(0)).subscriber(name).shared().consume(handler)) {
      assertThat(state().workers()).isEqualTo(2);
      List<String> all = submitMany(200);
      network.await(() -> state().behind() == 0);
      assertThat(handled).containsExactlyInAnyOrderElementsOf(all);
    }
  }

  @Test
  void moreFailingDeliveriesThanPrefetchSlotsStarveNoOther() {
    try (Consumer _ =
        subscriber
            .shared(2, Duration.ofHours(1))
            .consume(delivery -> {
              if (!text(delivery).equals("good")) {
                throw new IOException("poison");
              }
              record(delivery);
            })) {
      submitMany(5);
      submit("good");
      network.await(() -> handled.contains("good"));
    }
  }

  @Test
  void sharedConsumerRejectsAfterItsAttempts() {
    try (Consumer _ =
        subscriber
            .shared()
            .onFailure(FailurePolicy.rejectAfter(3).backoff(SHORT, SHORT))
            .consume(delivery -> {
              record(delivery);
              throw new IOException("poison");
            })) {
      Receipt bad = submit("bad");
      network.await(() -> state().behind() == 0);
      assertThat(status(bad).isRejected()).isTrue();
    }
    assertThat(handled).hasSize(3);
  }

  @Test
  void deliveriesOfAClosedWorkerGoToAnother() throws Exception {
    NamedSubscriber workers = subscriber.shared(32, Duration.ofHours(1));
    CompletableFuture<Consumer> first = new CompletableFuture<>();
    CountDownLatch submitted = new CountDownLatch(1);
    first.complete(
        workers.consume(delivery -> {
          submitted.await();
          record(delivery);
          first.join().close();
        }));
    List<String> all = submitMany(10);
    submitted.countDown();
    first.join().await();

    try (Consumer _ = workers.consume(this::record)) {
      network.await(() -> state().behind() == 0);
    }
    assertThat(handled).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void receiptTellsWhetherCustodyWasReached() {
    network.awaitLinked();
    Receipt kept = get(peer.submit(bytes("kept"), Wait.custody()));
    assertThat(kept.reached()).isTrue();
    assertThat(kept.nodes()).containsExactly(network.node(0).id(), network.node(1).id());
    assertThat(status(kept).custody()).isEqualTo(1);

    Wait strict = Wait.custody().strict().atMost(Duration.ofSeconds(1));
    assertThat(get(peer.submit(bytes("strict"), strict)).reached()).isFalse();
    Wait three = Wait.copies(3).atMost(Duration.ofSeconds(1));
    assertThat(get(peer.submit(bytes("three"), three)).reached()).isFalse();
    assertThat(get(peer.submit(bytes("two"), Wait.copies(2))).reached()).isTrue();

    network.partition(0);
    Receipt alone = get(peer.submit(bytes("alone"), Wait.copies(2).atMost(Duration.ofSeconds(1))));
    assertThat(alone.reached()).isFalse();
    assertThat(alone.nodes()).containsExactly(network.node(0).id());
  }

  @Test
  void largeTracedTransactionIsFoundAndDeliveredWhole() {
    byte[] large = Arrays.copyOf(bytes("large"), 3 << 20);
    CompletableFuture<Delivery> delivered = new CompletableFuture<>();
    try (Consumer _ = subscriber.consume(delivered::complete)) {
      String traceparent = "00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-01";
      Receipt receipt = get(peer.submit(large, Wait.none(), traceparent));
      assertThat(receipt.hash()).isEqualTo(Delivery.of(1, large).hash());
      assertThat(get(peer.find(receipt.hash()))).contains(large);
      assertThat(delivered.join().bytes()).isEqualTo(large);
    }
  }

  @Test
  void unknownAndInvalidInputsHaveTheSameOutcomeEverywhere() {
    String unknown = "0".repeat(64);
    assertThat(get(peer.find(unknown))).isEmpty();
    assertThat(get(peer.status(unknown))).isEmpty();
    for (String text : List.of("no hash?", "", "stream", "batch", "export")) {
      assertThatThrownBy(() -> get(peer.status(text)))
          .hasCauseInstanceOf(PeerException.BadHash.class);
      assertThatThrownBy(() -> get(peer.find(text)))
          .hasCauseInstanceOf(PeerException.BadHash.class);
    }
    assertThatThrownBy(() -> get(peer.submit(new byte[0])))
        .hasCauseInstanceOf(PeerException.Empty.class);
    assertThatThrownBy(() -> get(peer.submit(new byte[11 << 20])))
        .hasCauseInstanceOf(PeerException.TooLarge.class);
    assertThatThrownBy(() -> get(subscriber.accept(unknown)))
        .hasCauseInstanceOf(PeerException.NoSuchSubscriber.class);
  }

  @Test
  void acceptingVerdictWithdrawsTheRejection() {
    subscriber.consume(this::record).close();
    Receipt receipt = submit("one");
    get(subscriber.reject(receipt.hash(), "no funds"));
    assertThat(status(receipt).isRejected()).isTrue();
    get(subscriber.accept(receipt.hash()));
    assertThat(status(receipt).verdicts()).isEmpty();
  }

  @Test
  void deliveryHasItsSenderAndTime() {
    network.awaitLinked();
    List<Delivery> deliveries = new CopyOnWriteArrayList<>();
    Instant before = Instant.now().minusSeconds(1);
    try (Consumer _ = subscriber.consume(deliveries::add)) {
      submit("own");
      network.node(1).submit(bytes("foreign"));
      network.await(() -> deliveries.size() == 2);
    }
    assertThat(deliveries)
        .extracting(Delivery::from)
        .containsExactly(Optional.empty(), Optional.of(network.node(1).id()));
    assertThat(deliveries.getFirst().receivedAt().orElseThrow()).isAfter(before);
  }

  @Test
  void cancellationStopsDeliveriesWithinABatch() {
    long cursor = submit("start").sequence();
    submitMany(20);
    Recorder<Delivery> cancelling = new Recorder<>(Flow.Subscription::cancel);
    Recorder<Delivery> control = new Recorder<>(_ -> {});
    peer.deliveriesAfter(cursor).subscribe(cancelling);
    network.await(() -> !cancelling.items.isEmpty());
    peer.deliveriesAfter(cursor).subscribe(control);
    network.await(() -> control.items.size() == 20);
    assertThat(cancelling.items).hasSize(1);
    assertThat(cancelling.end).isNotDone();
  }

  @Test
  void errorInOnNextReachesOnError() {
    Error defect = new StackOverflowError();
    Recorder<Delivery> failing =
        new Recorder<>(_ -> {
          throw defect;
        });
    peer.deliveriesAfter(submit("one").sequence() - 1).subscribe(failing);
    assertThatThrownBy(failing.end::join).hasCause(defect);
  }

  @Test
  void callbackMayWaitForAnotherSubmission() {
    Receipt second = get(peer.submit(bytes("invoice")).thenApply(_ -> submit("payment")));
    assertThat(get(peer.find(second.hash()))).contains(bytes("payment"));
  }

  @Test
  void closeEndsOpenCallsAndRefusesLaterOnes() {
    String hash = submit("one").hash();
    Consumer consumer = subscriber.consume(this::record);
    network.kill(0);
    network.await(() -> get(peer.health().handle((_, failure) -> failure != null)));
    CompletionStage<?> open = peer.find(hash);

    peer.close();

    consumer.await();
    assertThatThrownBy(() -> get(open)).isInstanceOf(CancellationException.class);
    for (CompletionStage<?> later :
        List.of(
            peer.find(hash),
            peer.submit(bytes("two")),
            peer.submit(bytes("two"), Wait.custody()),
            subscriber.acknowledge(1))) {
      assertThatThrownBy(() -> get(later)).hasCauseInstanceOf(IllegalStateException.class);
    }
    assertThatThrownBy(() -> subscriber.consume(this::record))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void replacedTokenDoesNotInterruptAnIdlePeer() throws Exception {
    submit("before");
    Path token = network.node(0).dataFolder().resolve("api.token");
    String old = Files.readString(token);
    Files.delete(token);
    network.restart(0);
    assertThat(Files.readString(token)).isNotEqualTo(old);
    assertThat(submit("after").already()).isFalse();
  }

  @Test
  void healthReportsTheVerdict() {
    assertThat(get(peer.health()).verdict()).isIn("healthy", "connecting", "degraded", "unhealthy");
  }

  @Test
  void deadLetterIsListedRetriedAndDiscarded() throws Exception {
    try (TestNetwork refusing =
            TestNetwork.of(2)
                .withApi()
                .with((number, changes) -> {
                  changes.outbox = OutboxConfig.DEFAULT.withAttempts(1);
                  if (number == 1) {
                    changes.gossip = changes.gossip.withMaxTransactionBytes(10);
                  }
                })
                .start();
        Peer sender = open(refusing.node(0))) {
      Receipt receipt = get(sender.submit(new byte[11]));
      BooleanSupplier isDead =
          () -> get(sender.status(receipt.hash())).orElseThrow().isDeadLetter();
      refusing.await(isDead);
      assertThat(get(sender.deadLetters()))
          .extracting(DeadLetterEntry::hash)
          .containsExactly(receipt.hash());
      assertThat(get(sender.deadLetters(receipt.sequence()))).isEmpty();

      assertThat(get(sender.retryDeadLetter(receipt.hash()))).isTrue();
      refusing.await(isDead);
      assertThat(get(sender.discardDeadLetter(receipt.hash()))).isTrue();
      assertThat(get(sender.discardDeadLetter(receipt.hash()))).isFalse();
    }
  }

  @Test
  void handlerThatFailsOnEverythingRejectsOnlyThreeTransactionsInARow() {
    AtomicBoolean broken = new AtomicBoolean(true);
    try (Consumer _ =
        subscriber
            .onFailure(
                FailurePolicy.rejectAfter(1).backoff(SHORT, SHORT).maxConsecutiveRejections(3))
            .consume(delivery -> {
              record(delivery);
              if (broken.get() || text(delivery).equals("bad")) {
                throw new IOException("outage");
              }
            })) {
      List<Receipt> receipts = Stream.of("a", "b", "c", "d", "bad").map(this::submit).toList();
      network.await(() -> handled.stream().filter("d"::equals).count() >= 3);
      broken.set(false);
      network.await(() -> state().behind() == 0);

      assertThat(receipts)
          .map(it -> status(it).isRejected())
          .containsExactly(true, true, true, false, true);
    }
  }

  @Test
  void messagesOfOneThreadKeepTheirOrderAndHeadersAtAnotherNode() throws IOException {
    List<Message> received = new CopyOnWriteArrayList<>();
    connect(network.node(1))
        .topic(name + ".*")
        .subscriber(name)
        .startAfter(0)
        .consume(received::add);
    Topic topic = peer.topic(name + ".eu");
    List<String> texts = IntStream.range(0, 1_500).mapToObj(i -> "level " + i % 3).toList();

    List<CompletionStage<PublishReceipt>> receipts =
        texts.stream()
            .map(it -> topic.publish(OutgoingMessage.of(it).withHeader("till", "Käse 3%")))
            .toList();
    PublishReceipt binary = get(topic.withWait(Wait.copies(2)).publish(new byte[] {-1, 0}));

    network.await(() -> received.size() > texts.size());
    assertThat(received.subList(0, texts.size())).map(Message::text).isEqualTo(texts);
    assertThat(received.getFirst().headers()).containsExactly(Map.entry("till", "Käse 3%"));
    assertThat(received.getLast().bytes()).containsExactly(-1, 0);
    assertThat(received.getLast().origin().id()).isEqualTo(network.node(0).id());
    assertThat(get(receipts.getLast()).number()).isEqualTo(texts.size());
    assertThat(binary.reached()).isTrue();
  }

  @Test
  void messageWithAKeyIsPublishedOnceByTwoClients() throws IOException {
    OutgoingMessage message = OutgoingMessage.of("order").withKey("row-7");

    PublishReceipt first = get(peer.topic(name).publish(message));
    PublishReceipt again = get(connect(network.node(0)).topic(name).publish(message));

    assertThat(List.of(first.already(), again.already())).containsExactly(false, true);
    assertThat(again.envelope()).isEqualTo(first.envelope());
    assertThat(get(peer.topic(name).publish("next")).number()).isEqualTo(2);
  }

  @Test
  void sharedWorkersOfATopicMoveOnAfterARejectedMessage() throws IOException {
    MessageHandler handler =
        message -> {
          if (message.text().equals("bad")) {
            throw new IOException("no number");
          }
          handled.add(message.text());
        };
    for (Peer worker : List.of(peer, connect(network.node(0)))) {
      worker
          .topic(name)
          .subscriber(name)
          .startAfter(0)
          .shared()
          .onFailure(FailurePolicy.rejectAfter(1))
          .consume(handler);
    }

    Stream.of("1", "bad", "2", "3").forEach(text -> get(peer.topic(name).publish(text)));

    network.await(() -> handled.size() == 3 && state().behind() == 0);
    assertThat(handled).containsExactlyInAnyOrder("1", "2", "3");
    network.await(() -> get(peer.health()).toString().contains("subscriber.rejected"));
    get(peer.removeSubscriber(name));
  }

  @Test
  void tableIsUnknownUntilItIsReplacedAndThenKeepsAnyKeysAndBytes() {
    Values own = peer.values("prices." + name);
    String odd = "a b+c&d=%20/\"\\ü😀";
    byte[] binary = {(byte) 0xff, 0};

    assertThat(get(own.get())).isEmpty();
    assertThat(get(own.get("tea"))).isEmpty();
    assertThatThrownBy(() -> get(own.update(Map.of("tea", "1"))))
        .hasCauseInstanceOf(PeerException.NotOwner.class);
    assertThatThrownBy(() -> get(peer.values(name).get()))
        .hasCauseInstanceOf(PeerException.ValuesOff.class);

    long first =
        get(own.replace(Map.of("tea", "250", "salt", "90", odd, odd, "void", ""))).version();
    assertThat(get(own.update(Map.of("tea", "250"))))
        .isEqualTo(new ValuesReceipt(first, 0, 0, 0, 4, false));
    assertThat(get(own.update(Collections.singletonMap("salt", null))).deleted()).isOne();
    long last = get(own.updateBytes(Map.of("tea", binary))).version();
    assertThatThrownBy(() -> get(own.updateBytes(Map.of("tea", new byte[(1 << 20) + 1]))))
        .hasCauseInstanceOf(PeerException.BadParameter.class);

    ValueTable table = get(own.get()).orElseThrow();
    assertThat(table.values()).containsOnlyKeys("tea", odd, "void").containsEntry("tea", binary);
    assertThat(table.text("void")).hasValue("");
    assertThat(table.version()).isEqualTo(last).isGreaterThan(first);
    assertThat(table.complete()).isTrue();
    assertThat(table.origin().id()).isEqualTo(network.node(0).id());
    assertThat(table.confirmedAt()).isAfter(Instant.now().minus(Duration.ofHours(1)));
    assertThat(get(own.get(odd)).orElseThrow().texts()).isEqualTo(Map.of(odd, odd));
    assertThat(get(own.get("salt")).orElseThrow().values()).isEmpty();

    long ahead = last + Duration.ofHours(1).toMillis();
    var elsewhere =
        new ValueTable(
            table.topic(), table.origin(), ahead, true, table.confirmedAt(), "", table.values());
    assertThat(get(own.resume(elsewhere)).version()).isGreaterThan(ahead);
  }

  @Test
  void watchWaitsForAnotherOriginsTableAndOutlastsARestart() throws IOException {
    String topic = "prices." + name;
    Values origin = connect(network.node(1)).values(topic);
    Consumer watch =
        peer.values(topic, network.node(1).id())
            .watch(table -> handled.add(table.text("tea").orElseThrow()));

    get(origin.replace(Map.of("tea", "250")));
    network.await(() -> handled.contains("250"));
    network.restart(0);
    get(origin.update(Map.of("tea", "270")));
    network.await(() -> handled.contains("270"));

    peer.close();
    watch.await();
    assertThat(handled).containsExactly("250", "270");
  }

  @Test
  void filteredSubscriberGetsOnlyTheMessagesOfItsOrigin() throws IOException {
    Topic all = peer.topic(name);
    Topic trusted = all.fromOrigins(network.node(1).id());
    List<String> filtered = new CopyOnWriteArrayList<>();
    List<String> control = new CopyOnWriteArrayList<>();
    get(trusted.publish("foreign"));
    get(connect(network.node(1)).topic(name).publish("trusted"));

    trusted.subscriber(name).startAfter(0).consume(it -> filtered.add(it.text()));
    all.subscriber(name + "-all").startAfter(0).consume(it -> control.add(it.text()));

    network.await(() -> filtered.contains("trusted") && control.contains("foreign"));
    assertThat(filtered).containsExactly("trusted");
    assertThatThrownBy(all::fromOrigins).isInstanceOf(IllegalArgumentException.class);
  }
}
