package dev.sorcha.peer.node.validation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.api.service.validation.Validation.Invalid;
import dev.sorcha.peer.api.service.validation.Validation.Unjudged;
import dev.sorcha.peer.api.service.validation.Validation.Verdict;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.ValidationFacts.Absence;
import dev.sorcha.peer.core.health.ValidationFacts.Cause;
import dev.sorcha.peer.core.health.ValidationFacts.Sender;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.Nodes;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queue before a real store, with a manual clock. */
final class ValidationQueueTest {

  private static final PeerId PEER = new PeerId("a".repeat(64));
  private static final Transaction ONE = tx("one");
  private static final Transaction TWO = tx("two");
  private static final Transaction THREE = tx("three");

  @TempDir Path folder;

  private final List<Input> responses = new ArrayList<>();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final List<Transaction> imported = new ArrayList<>();
  private CompletableFuture<Report.Imported> importResult = new CompletableFuture<>();
  private long nanos;
  private TransactionStore store;
  private ValidationQueue queue;

  @BeforeEach
  void open() throws StoreException {
    store =
        TransactionStore.open(
            folder,
            folder.resolve(TransactionStore.QUEUE_FILE),
            StoreConfig.DEFAULT.withReserveBytes(0),
            _ -> {},
            _ -> {});
    start(StoreConfig.DEFAULT);
  }

  private void start(StoreConfig limits) {
    queue =
        new ValidationQueue(
            new ValidationQueue.Node(
                folder,
                store,
                limits,
                this::respond,
                new NodeClock(() -> Instant.EPOCH.plusNanos(nanos), () -> nanos),
                background::add,
                (body, _, _) -> {
                  imported.add(body);
                  return importResult;
                }));
    queue.exemptEnvelopes(Set.of("acme"), new KnownSignatures());
  }

  private void respond(Input input) {
    if (input instanceof Input.Committed(var answers)) {
      responses.addAll(answers);
    } else {
      responses.add(input);
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void onlyValidTransactionsAreStoredAndInTheOrderOfTheirArrival() throws StoreException {
    Change.Accept forged = new Change.Accept(tx("forged"));
    arrive(keep(ONE), keep(TWO), forged, new Change.Accept(THREE));
    assertThat(queue.exchange(List.of(), 9))
        .extracting(Unjudged::isSubmitted)
        .containsExactly(false, false, true, true);

    assertThat(
            judge(
                Verdict.valid(THREE.id()),
                Verdict.invalid(forged.transaction().id(), " "),
                Verdict.invalid(TWO.id(), "bad\u001bsignature")))
        .containsExactly(ONE.id());
    assertThat(stored()).isEmpty();
    judge(Verdict.valid(ONE.id()), Verdict.invalid(ONE.id(), "too late"));

    assertThat(stored()).containsExactly(ONE.id(), THREE.id());
    assertThat(responses)
        .containsExactly(
            dropped(TWO, "bad?signature"),
            new Input.SaveRefused(forged, Report.Refusal.INVALID, "rejected by the validator"));
    assertThat(queue.invalid())
        .extracting(Invalid::sender)
        .containsExactly(Optional.of(PEER), Optional.empty());
    assertThat(queue.facts().senders()).containsExactly(new Sender(PEER, 1, "bad?signature"));
    assertThat(queue.waitingBytes()).isZero();
    pass(Duration.ofHours(1));
    assertThat(queue.facts().senders()).isEmpty();
  }

  @Test
  void verdictCountsOnlyForTheEntryThatTheValidatorHasSeen() throws StoreException {
    Change.Accept submission = new Change.Accept(ONE);
    arrive(submission, keep(ONE));

    assertThat(judge(Verdict.valid(ONE.id()))).containsExactly(ONE.id());
    assertThat(queue.exchange(List.of(Verdict.invalid(ONE.id(), "expired")), 9))
        .extracting(Unjudged::isSubmitted)
        .containsExactly(false);
    assertThat(stored()).isEmpty();
    judge(Verdict.valid(ONE.id()));

    assertThat(responses)
        .containsExactly(new Input.SaveRefused(submission, Report.Refusal.INVALID, "expired"));
    assertThat(stored()).containsExactly(ONE.id());
    assertThat(queue.invalid()).isEmpty();
  }

  @Test
  void onlyKnownIdsAndVerifiedEnvelopesOfThisNetworkPassUnasked() throws StoreException {
    store.save(keep(ONE));
    stored();
    Transaction envelope = envelope("acme", 10);
    Transaction large = envelope("acme", 2 << 20);
    Transaction foreign = envelope("other", 10);
    byte[] bytes = envelope.bytes().clone();
    bytes[bytes.length - 1] ^= 1;
    Transaction altered = Transaction.of(bytes);
    Transaction cut = Transaction.of(Arrays.copyOf(bytes, 20));

    arrive(keep(ONE), keep(envelope), staged(large), keep(foreign), keep(altered), keep(cut));

    assertThat(judge()).containsExactly(foreign.id(), altered.id(), cut.id());
    assertThat(stored()).containsExactly(ONE.id(), envelope.id(), large.id());
  }

  @Test
  void largeBodyIsReadFromItsStageWhichARejectionDeletes() throws StoreException {
    Transaction large = Nodes.transaction((1 << 20) + 5, 1);
    arrive(staged(large));
    assertThat(queue.largeBody(large.id())).isEmpty();
    assertThat(queue.exchange(List.of(), 9))
        .containsExactly(new Unjudged(large.id(), large.size(), false, Optional.empty()));
    assertThat(queue.largeBody(large.id()).map(TxId::hash)).contains(large.id());

    judge(Verdict.invalid(large.id(), "no"));
    assertThat(stored()).isEmpty();
    arrive(
        new Change.Large.Keep(
            large.id(), large.size(), PEER, Change.Purpose.COPY, Optional.empty()));

    assertThat(responses.getFirst()).isEqualTo(dropped(large, "no"));
    assertThat(responses.getLast()).isInstanceOf(Input.SaveFailed.class);
  }

  @Test
  void abandonedUploadDoesNotBlockTheQueue() throws StoreException {
    Transaction large = Nodes.transaction((1 << 20) + 5, 1);
    long stage = store.staging().newStage();
    store.staging().stage(stage, 0, Chunk.allOf(large)).join();
    arrive(new Change.Large.Accept(large.id(), large.size(), stage, OutboxAccount.NONE), keep(ONE));
    judge();
    judge(Verdict.valid(ONE.id()));
    store.staging().dropStage(stage);

    assertThat(queue.largeBody(large.id())).isEmpty();

    assertThat(stored()).containsExactly(ONE.id());
  }

  @Test
  void silentValidatorIsAbsentUntilItsNextCall() throws StoreException {
    arrive(keep(ONE));
    pass(Presence.TIMEOUT.minusMillis(1));
    assertThat(responses).isEmpty();
    pass(Duration.ofMillis(1));
    Transaction envelope = envelope("acme", 10);
    arrive(new Change.Accept(TWO), new Change.Accept(envelope));

    assertThat(responses.getFirst()).isEqualTo(new Input.ValidatorChanged(false));
    assertThat(refusals())
        .containsExactly(Report.Refusal.VALIDATOR_ABSENT, Report.Refusal.VALIDATOR_ABSENT);
    assertThat(stored()).containsExactly(envelope.id());
    assertThat(queue.retry()).isEmpty();
    pass(Duration.ofHours(1));
    assertThat(queue.facts().absence()).contains(new Absence(Cause.NO_CALL, Optional.of(ONE.id())));

    assertThat(judge()).isEmpty();
    assertThat(responses.getLast()).isEqualTo(new Input.ValidatorChanged(true));
    assertThat(queue.facts().absence()).isEmpty();
    assertThat(queue.whenWaiting()).isNotDone();
  }

  @Test
  void validatorThatLeavesTheOldestUnjudgedIsReportedUntilItJudgesIt() throws StoreException {
    arrive(keep(ONE), keep(TWO));
    for (int second = 0; second < 10; second++) {
      judge(Verdict.valid(TWO.id()));
      pass(Duration.ofSeconds(1));
    }
    assertThat(refusals()).hasSize(2);
    assertThat(stored()).isEmpty();

    arrive(keep(ONE));
    judge();
    assertThat(queue.facts().absence())
        .contains(new Absence(Cause.NO_VERDICT, Optional.of(ONE.id())));
    arrive(keep(ONE));
    judge();
    judge(Verdict.valid(ONE.id()));

    assertThat(queue.facts().absence()).isEmpty();
    assertThat(stored()).containsExactly(ONE.id());
  }

  @Test
  void slowValidatorWithALongBacklogIsNotAbsent() throws StoreException {
    List<Transaction> backlog = IntStream.range(0, 5).mapToObj(i -> tx("row " + i)).toList();
    arrive(backlog.stream().map(ValidationQueueTest::keep).toArray(Change[]::new));
    judge();
    for (Transaction next : backlog) {
      pass(Duration.ofSeconds(9));
      judge(Verdict.valid(next.id()));
    }

    assertThat(responses).isEmpty();
    assertThat(stored()).hasSize(5);
  }

  @Test
  void queueAndBatchesHaveLimits() {
    start(StoreConfig.DEFAULT.withMaxWaiting(6).withMaxWaitingBytes(5 << 20));
    CompletableFuture<Void> waiting = queue.whenWaiting();
    arrive(
        IntStream.range(0, 6)
            .mapToObj(i -> keep(Nodes.transaction(1 << 20, i)))
            .toArray(Change[]::new));
    assertThat(waiting).isDone();
    assertThat(refusals()).containsExactly(Report.Refusal.QUEUE_FULL);
    assertThat(judge()).hasSize(4);
    assertThat(queue.exchange(List.of(), 1)).hasSize(1);

    start(StoreConfig.DEFAULT.withMaxWaiting(2));
    arrive(keep(ONE), keep(TWO), keep(THREE));
    assertThat(judge()).containsExactly(ONE.id(), TWO.id());
  }

  @Test
  void copyOfAFailureSurvivesARestartAndGoesOnlyAfterItsRetryIsStored() throws IOException {
    arrive(keep(ONE), new Change.Accept(TWO));
    judge();
    queue.exchange(List.of(Verdict.failed(ONE.id(), "boom"), Verdict.failed(TWO.id(), "boom")), 0);
    assertThat(responses).as("before the copy is on the disk").isEmpty();
    work();
    assertThat(responses.getFirst()).isEqualTo(dropped(ONE, "the validator failed: boom"));
    assertThat(refusals()).containsExactly(Report.Refusal.INVALID);
    assertThat(queue.facts().senders()).isEmpty();

    start(StoreConfig.DEFAULT);
    assertThat(queue.invalid()).singleElement().matches(Invalid::isSetAside);
    importResult.complete(new Report.Imported(0, 0, 1, Optional.empty(), ""));
    assertThat(queue.retry()).hasValue(1);
    work();
    assertThat(responses.getLast()).isEqualTo(new Input.InvalidRetried());
    importResult = new CompletableFuture<>();
    assertThat(queue.retry()).hasValue(1);
    work();
    assertThat(imported).containsExactly(ONE, ONE);
    assertThat(queue.facts().setAside()).isEqualTo(1);

    importResult.complete(new Report.Imported(1, 0, 0, Optional.empty(), ""));
    work();

    assertThat(queue.facts().setAside()).isZero();
    assertThat(folder.resolve(SetAside.FOLDER)).isEmptyDirectory();
  }

  @Test
  void rejectionDeletesTheCopyOfAnEarlierFailure() {
    for (Verdict verdict : List.of(Verdict.failed(ONE.id(), ""), Verdict.invalid(ONE.id(), ""))) {
      arrive(keep(ONE));
      judge();
      judge(verdict);
      assertThat(queue.facts().setAside()).isEqualTo(verdict.kind() == Verdict.Kind.FAILED ? 1 : 0);
    }
  }

  @Test
  void validatorThatFailsWithoutRoomForACopyIsAbsent() throws IOException {
    Path copies = Files.createDirectory(folder.resolve(SetAside.FOLDER));
    for (int i = 0; i < SetAside.MAX_COPIES; i++) {
      Files.createFile(copies.resolve(tx("row " + i).id().hex() + "." + PEER.hex() + ".1"));
    }
    start(StoreConfig.DEFAULT);
    arrive(keep(ONE));

    for (int second = 0; second < 10; second++) {
      assertThat(judge(Verdict.failed(ONE.id(), "boom"))).containsExactly(ONE.id());
      pass(Duration.ofSeconds(1));
    }

    assertThat(refusals()).containsExactly(Report.Refusal.VALIDATOR_ABSENT);
    assertThat(queue.facts().absence()).contains(new Absence(Cause.NO_ROOM, Optional.of(ONE.id())));
  }

  private static Transaction tx(String text) {
    return Transaction.of(text.getBytes(UTF_8));
  }

  private static Transaction envelope(String network, int payloadBytes) {
    var message = new MessageContent(ByteString.copyFrom(new byte[payloadBytes]), Map.of());
    return Envelope.seal(
        network,
        new EnvelopeHeader("stock", 9, 3, 7, 41, 20, 10),
        List.of(new MessageBatch("till", "request", List.of(message))),
        new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures()));
  }

  private static Change keep(Transaction body) {
    return new Change.Keep(body, PEER);
  }

  private static Input dropped(Transaction body, String reason) {
    return new Input.Dropped(body.id(), body.size(), Optional.of(reason));
  }

  /** Writes the chunks of a peer's body, and returns the change that would store it. */
  private Change staged(Transaction body) {
    List<Chunk> chunks = Chunk.allOf(body);
    for (int index = 0; index < chunks.size(); index++) {
      queue.enqueue(new Change.Large.Stage(body.id(), index, chunks.get(index)));
    }
    awaitStore();
    return new Change.Large.Keep(
        body.id(), body.size(), PEER, Change.Purpose.DELIVERY, Optional.empty());
  }

  private void arrive(Change... changes) {
    Arrays.stream(changes).forEach(queue::enqueue);
    queue.onBatchEnded();
    work();
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
    arrive();
  }

  private void work() {
    while (!background.isEmpty()) {
      background.remove().run();
    }
  }

  /** Gives verdicts, and returns what waits for one. */
  private List<TxId> judge(Verdict... verdicts) {
    List<Unjudged> waiting = queue.exchange(List.of(verdicts), Validation.MAX_BATCH);
    work();
    return waiting.stream().map(Unjudged::id).toList();
  }

  private List<Report.Refusal> refusals() {
    return responses.stream()
        .filter(Input.SaveRefused.class::isInstance)
        .map(it -> ((Input.SaveRefused) it).code())
        .toList();
  }

  private void awaitStore() {
    store.flushQueue();
    await().until(() -> store.status().waitingBytes() == 0);
    store.flush().join();
  }

  private List<TxId> stored() throws StoreException {
    awaitStore();
    return store.deliveriesAfter(0, 99).stream().map(Delivery::id).toList();
  }
}
