package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.context.AdmittedOrigins;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.publishing.PublishResult;
import dev.sorcha.peer.topics.publishing.RequestChain;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the publisher does with each outcome of an envelope, which the test decides. */
@Timeout(60)
final class PublisherTest {

  private record Submission(
      Transaction envelope,
      String application,
      boolean hasPriority,
      CompletableFuture<Report.OfSubmission> outcome) {

    EnvelopeHeader header() throws InvalidEnvelopeException {
      return Envelope.parse(envelope.bytes()).header();
    }

    void accept() {
      outcome.complete(new Report.Accepted(envelope.id(), 1, false));
    }

    void refuse(Report.Refusal code) {
      outcome.complete(new Report.Refused(envelope.id(), code, ""));
    }
  }

  private final BlockingQueue<Submission> submissions = new LinkedBlockingQueue<>();
  private TransactionStore store;
  private TopicContext context;
  private Topics topics;

  @BeforeEach
  void open(@TempDir Path folder) throws StoreException {
    Path queueFile = folder.resolve(TransactionStore.QUEUE_FILE);
    store = TransactionStore.open(folder, queueFile, StoreConfig.DEFAULT, _ -> {}, _ -> {});
    context =
        new TopicContext(
            folder,
            store,
            new EnvelopeSigner(TestKeys.pair("self"), new KnownSignatures()),
            "",
            Set.of(""),
            10 << 20,
            key -> Origin.of(key, Optional.empty(), false),
            new CoreNeighbours(
                new EnvelopeSigner(TestKeys.pair("self"), new KnownSignatures()).id(),
                new Mailbox(),
                Optional::empty,
                _ -> {}),
            InstantSource.system(),
            System::nanoTime,
            new SplittableRandom(1),
            TopicSettings.DEFAULT.maxWait(),
            TopicSettings.DEFAULT.retryWindow(),
            new AdmittedOrigins(false, _ -> List.of()),
            new PriorityTopics(List.of("alarms")));
    createTopics();
    startTopics();
  }

  private void createTopics() {
    topics =
        new Topics(
            context,
            (envelope, application, _, hasPriority) -> {
              var submission =
                  new Submission(envelope, application, hasPriority, new CompletableFuture<>());
              submissions.add(submission);
              return submission.outcome();
            });
  }

  private void startTopics() {
    topics.start(WorkerThread.own("topic-index", true), WorkerThread.own("topic-publish", true));
  }

  @AfterEach
  void close() {
    topics.close();
    store.close();
  }

  private CompletableFuture<PublishResult> publish(String key, int size) {
    var message = new MessageContent(ByteString.copyFrom(new byte[size]), Map.of());
    return topics.publish(
        "orders", new MessageBatch("", key, List.of(message)), false, new RequestChain());
  }

  @Test
  void retryAfterAnUnknownOutcomeSubmitsTheSameBytesAndPublishesOnce() throws Exception {
    CompletableFuture<PublishResult> first = publish("k", 1);
    Submission attempt = submissions.take();
    attempt.refuse(Report.Refusal.STORAGE_ERROR);
    assertThat(first.get()).isInstanceOf(PublishResult.Refused.class);

    CompletableFuture<PublishResult> retry = publish("k", 1);
    Submission again = submissions.take();
    again.accept();

    assertThat(again.envelope().id()).isEqualTo(attempt.envelope().id());
    assertThat(retry.get())
        .isEqualTo(
            new PublishResult.Published(
                attempt.envelope().id(), attempt.header().epoch(), 1, 1, true));
    assertThat(topics.counts().published()).isEqualTo(1);
  }

  @Test
  void refusedEnvelopeLeavesNoHoleAndItsNumbersAreNotSignedAgain() throws Exception {
    var _ = publish("", 1);
    Submission accepted = submissions.take();
    accepted.accept();
    CompletableFuture<PublishResult> refused = publish("", 2);
    submissions.take().refuse(Report.Refusal.QUEUE_FULL);
    assertThat(refused.get()).isInstanceOf(PublishResult.Refused.class);

    var _ = publish("", 3);

    EnvelopeHeader next = submissions.take().header();
    assertThat(next.epoch()).isNotEqualTo(accepted.header().epoch());
    assertThat(List.of(next.firstNumber(), next.followsEpoch(), next.followsNumber()))
        .containsExactly(1L, accepted.header().epoch(), 1L);
  }

  @Test
  void stalledDiskMakesTheNodeBusyOnceItsMemoryIsFull() {
    List<CompletableFuture<PublishResult>> results = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      results.add(publish("", 8 << 20));
    }

    assertThat(results.subList(0, 5)).noneMatch(CompletableFuture::isDone);
    assertThat(results.getLast())
        .isCompletedWithValueMatching(PublishResult.Busy.class::isInstance);
  }

  @Test
  void requestThatIsAbandonedDuringTheStartIsNotOvertakenByItsChain() throws Exception {
    topics.close();
    createTopics();
    var batch = new MessageBatch("", "", List.of(new MessageContent(ByteString.EMPTY, Map.of())));
    RequestChain chain = new RequestChain();
    topics.publish("orders", batch, false, chain).cancel(false);
    CompletableFuture<PublishResult> later = topics.publish("orders", batch, false, chain);
    startTopics();

    await().atMost(Duration.ofMinutes(1)).until(() -> later.isDone() || !submissions.isEmpty());
    assertThat(later).isCompletedWithValue(new PublishResult.Skipped());
  }

  @Test
  void requestsBeforeOneThatIsTooLargeShareAnEnvelopeAndNoneFollowsIt() throws Exception {
    List<MessageBatch> batches = new ArrayList<>();
    for (int size : List.of(1, 2, 10 << 20, 3)) {
      var message = new MessageContent(ByteString.copyFrom(new byte[size]), Map.of());
      batches.add(new MessageBatch("", "key-" + size, List.of(message)));
    }

    List<CompletableFuture<PublishResult>> results = topics.publishAll("orders", batches, false);
    submissions.take().accept();

    assertThat(results).hasSize(3);
    assertThat(results.get(1).get()).isInstanceOf(PublishResult.Published.class);
    assertThat(results.get(2).get()).isInstanceOf(PublishResult.Refused.class);
    assertThat(topics.counts().published()).isEqualTo(2);
  }

  private CompletableFuture<PublishResult> publishAs(String application, String topic, int size) {
    var message = new MessageContent(ByteString.copyFrom(new byte[size]), Map.of());
    return topics.publish(
        topic, new MessageBatch(application, "", List.of(message)), false, new RequestChain());
  }

  @Test
  void excessOfOneApplicationRefusesOnlyItsOwnMessages() throws Exception {
    topics.close();
    createTopics();
    var results =
        Stream.of("photos", "till", "photos", "till")
            .map(it -> publishAs(it, "events", 1))
            .toList();
    startTopics();
    submissions.take().refuse(Report.Refusal.QUEUE_FULL);
    await().until(() -> results.get(1).isDone() || !submissions.isEmpty());
    assertThat(results).noneMatch(CompletableFuture::isDone);

    Submission photos = submissions.take();
    photos.refuse(Report.Refusal.QUEUE_FULL);
    Submission till = submissions.take();
    till.accept();

    assertThat(List.of(photos.application(), till.application())).containsExactly("photos", "till");
    assertThat(
            results.stream()
                .map(it ->
                    it.join() instanceof PublishResult.Published published
                        ? published.firstNumber()
                        : 0L))
        .containsExactly(0L, 1L, 0L, 2L);
  }

  @Test
  void priorityTopicIsPackedIntoEnvelopesThatKeepTheirPriority() throws Exception {
    topics.close();
    createTopics();
    for (int size : List.of(6_000, 6_000, 6_000, 20_000)) {
      var _ = publishAs("ship", "alarms", size);
    }
    startTopics();

    for (long firstNumber : List.of(1L, 3L, 4L)) {
      Submission next = submissions.take();
      assertThat(next.header().firstNumber()).isEqualTo(firstNumber);
      assertThat(next.hasPriority()).isEqualTo(firstNumber < 4);
      next.accept();
    }
  }

  @Test
  void readingsThatFillTheMemoryLeaveRoomForAnAlarm() {
    for (int size = 8 << 20; size > 0; ) {
      size = publishAs("ship", "readings", size).isDone() ? size / 8 : size;
    }

    assertThat(publishAs("ship", "log", 100))
        .isCompletedWithValueMatching(PublishResult.Busy.class::isInstance);
    assertThat(publishAs("ship", "alarms", 100)).isNotDone();
  }
}
