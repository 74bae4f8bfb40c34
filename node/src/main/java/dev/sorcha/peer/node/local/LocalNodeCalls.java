package dev.sorcha.peer.node.local;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.model.HealthJson;
import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.admin.DeadLetterSelection;
import dev.sorcha.peer.api.service.admin.RowQuery;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.SubmissionSource;
import dev.sorcha.peer.api.service.publishing.SubmitResult;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.TopicQuery;
import dev.sorcha.peer.client.DeadLetterEntry;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.Health;
import dev.sorcha.peer.client.NodeCalls;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PublishReceipt;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.client.RemovedSubscriber;
import dev.sorcha.peer.client.SubscriberStatus;
import dev.sorcha.peer.client.TopicPage;
import dev.sorcha.peer.client.TopicStatistics;
import dev.sorcha.peer.client.TransactionStatus;
import dev.sorcha.peer.client.ValueTable;
import dev.sorcha.peer.client.ValuesReceipt;
import dev.sorcha.peer.client.Verdict;
import dev.sorcha.peer.client.Wait;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.PeerNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Passes the calls of a client to the services of a node. Each call blocks a virtual thread of its
 * own. The results are read from the models of the HTTP API, so both transports report the same.
 */
final class LocalNodeCalls implements NodeCalls {

  /** The application's name in the outbox. Submissions through {@link PeerNode} have the same. */
  private static final String APPLICATION = "";

  private static final Executor THREADS =
      task -> Thread.ofVirtual().name("sorcha-peer-call").start(task);

  private final Supplier<LocalNode> node;
  private final Runnable onClose;

  LocalNodeCalls(Supplier<LocalNode> node, Runnable onClose) {
    this.node = node;
    this.onClose = onClose;
  }

  private <T> CompletableFuture<T> onNode(Function<LocalNode, T> call) {
    LocalNode current = node.get();
    return CompletableFuture.supplyAsync(
        () -> current.errors().call(() -> call.apply(current)), THREADS);
  }

  private <T> CompletableFuture<T> call(Function<Services, T> call) {
    return onNode(current -> call.apply(current.services()));
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] transaction, Wait wait, String traceparent) {
    CopyWait copies = copyWait(wait);
    SubmissionSource source = new SubmissionSource(APPLICATION, Optional.of(traceparent));
    return onNode(current -> receipt(current.uploads().start(transaction, source, copies).get()));
  }

  private static CopyWait copyWait(Wait wait) {
    return wait.nodes() == 1
        ? CopyWait.NONE
        : new CopyWait(wait.nodes(), wait.isStrict(), wait.timeout());
  }

  @Override
  public CompletableFuture<PublishReceipt> publish(
      String topic, List<OutgoingMessage> messages, String key, Wait wait) {
    return call(services -> LocalMessages.publish(services, topic, messages, key, copyWait(wait)));
  }

  @Override
  public CompletableFuture<List<NodeCalls.Outcome>> publishAll(
      List<NodeCalls.Batch> batches,
      Wait wait,
      java.util.function.Consumer<List<NodeCalls.Outcome>> onStored) {
    return call(services -> LocalMessages.publishAll(services, batches, copyWait(wait), onStored));
  }

  @Override
  public CompletableFuture<List<TopicStatistics>> topics() {
    return call(services -> LocalMessages.topics(services, TopicQuery.UNPAGED).topics());
  }

  @Override
  public CompletableFuture<TopicPage> topicPage(String patterns, String after, int limit) {
    return call(
        services -> LocalMessages.topics(services, TopicQuery.parse(patterns, after, limit)));
  }

  @Override
  public CompletableFuture<ValuesReceipt> replaceValues(
      String topic, Map<String, byte[]> values, long knownVersion) {
    return call(services -> LocalValues.replace(services.tables(), topic, values, knownVersion));
  }

  @Override
  public CompletableFuture<ValuesReceipt> updateValues(
      String topic, Map<String, Optional<byte[]>> changes) {
    return call(services -> LocalValues.update(services.tables(), topic, changes));
  }

  @Override
  public CompletableFuture<ValueTable> readValues(String topic, String origin, String key) {
    return call(services -> LocalValues.read(services.tables(), topic, origin, key));
  }

  @Override
  public CompletableFuture<Optional<TableUpdate>> watchValues(
      String topic, String origin, Optional<ValueTable> seen) {
    return call(services -> LocalValues.watch(services.tables(), topic, origin, seen));
  }

  @Override
  public CompletableFuture<?> reject(
      String subscriber, long position, String reason, boolean countsExcess) {
    return call(services -> services.rejections().add(subscriber, position, reason, countsExcess));
  }

  @Override
  public CompletableFuture<Boolean> reportFailure(String subscriber, long sequence, String error) {
    return call(
        services -> services.subscriberControl().reportFailure(subscriber, sequence, error));
  }

  @Override
  public CompletableFuture<List<CompletableFuture<Receipt>>> submitAll(
      List<byte[]> transactions, Wait wait, String traceparent, Runnable onStored) {
    return call(services -> {
      List<CompletableFuture<Receipt>> outcomes = new ArrayList<>();
      services
          .submitter()
          .submitAll(
              transactions,
              new SubmissionSource(APPLICATION, Optional.of(traceparent)),
              copyWait(wait),
              onStored,
              accepted -> outcomes.add(CompletableFuture.completedFuture(receipt(accepted))),
              error -> outcomes.add(CompletableFuture.failedFuture(LocalErrors.of(error))));
      return outcomes;
    });
  }

  private static Receipt receipt(SubmitResult result) {
    return new Receipt(
        result.accepted().id().hex(),
        result.accepted().sequence(),
        result.accepted().already(),
        result.copies().map(SubmitResult.Copies::reached).orElse(false),
        result.copies().map(SubmitResult.Copies::hex).orElse(List.of()));
  }

  @Override
  public CompletableFuture<byte[]> find(String hash) {
    return call(services -> services.reader().get(Ids.transaction(hash), _ -> {}).bytes().clone());
  }

  @Override
  public CompletableFuture<TransactionStatus> status(String hash) {
    return call(services -> {
      TxId id = Ids.transaction(hash);
      StatusJson status =
          StatusJson.of(
              services.submitter().status(id), services.verdicts().of(id), Optional.empty());
      return new TransactionStatus(
          status.hash(),
          status.stage(),
          status.custody(),
          status.attempts(),
          status.reason(),
          status.verdicts().stream()
              .map(it -> new Verdict(it.subscriber(), it.accepted(), it.reason()))
              .toList());
    });
  }

  @Override
  public Source open(Query query) {
    LocalNode current = node.get();
    return current.errors().call(() -> new LocalSource(current, query));
  }

  @Override
  public CompletableFuture<?> acknowledge(String subscriber, long sequence) {
    return acknowledge(subscriber, sequence, OptionalLong.empty());
  }

  @Override
  public CompletableFuture<?> acknowledge(
      String subscriber, long sequence, OptionalLong rewoundAt) {
    return call(
        services -> services.acknowledgements().acknowledge(subscriber, sequence, rewoundAt));
  }

  @Override
  public CompletableFuture<?> acknowledgeEach(String subscriber, List<Long> sequences) {
    return acknowledgeEach(subscriber, sequences, OptionalLong.empty());
  }

  @Override
  public CompletableFuture<?> acknowledgeEach(
      String subscriber, List<Long> sequences, OptionalLong rewoundAt) {
    return call(
        services -> services.acknowledgements().acknowledge(subscriber, sequences, rewoundAt));
  }

  @Override
  public CompletableFuture<?> release(String subscriber, long sequence, Duration delay) {
    return call(services ->
        services.acknowledgements().release(subscriber, List.of(sequence), delay.toMillis()));
  }

  @Override
  public CompletableFuture<Boolean> extend(String subscriber, long sequence) {
    return call(services -> services.acknowledgements().extend(subscriber, List.of(sequence)) > 0);
  }

  @Override
  public CompletableFuture<?> changeTopics(
      String subscriber, String topics, boolean withStrangers) {
    return call(services ->
        services
            .subscriberControl()
            .changeTopics(subscriber, MessageQuery.select(topics, withStrangers)));
  }

  @Override
  public CompletableFuture<?> judge(String hash, Verdict verdict) {
    return call(services ->
        services
            .verdicts()
            .write(verdict.subscriber(), hash, verdict.accepted(), verdict.reason()));
  }

  @Override
  public CompletableFuture<List<Unjudged>> exchangeVerdicts(List<Judgement> verdicts, int limit) {
    return call(services -> LocalValidation.exchange(services.validators(), verdicts, limit));
  }

  @Override
  public CompletableFuture<byte[]> findUnjudged(String hash) {
    return call(services -> services.validators().body(Ids.transaction(hash)));
  }

  @Override
  public CompletableFuture<?> confirmGap(String subscriber, long through) {
    return call(services -> services.acknowledgements().confirmGap(subscriber, through));
  }

  @Override
  public CompletableFuture<?> countExpired(String subscriber, long position) {
    return call(services -> {
      services.rejections().countExpired(subscriber, position);
      return position;
    });
  }

  @Override
  public CompletableFuture<List<SubscriberStatus>> subscribers() {
    return call(services ->
        services.subscriberControl().list().stream()
            .map(SubscriberJson.Row::of)
            .map(it ->
                new SubscriberStatus(
                    it.name(),
                    it.acknowledged(),
                    it.behind(),
                    it.streaming(),
                    it.workers(),
                    it.suspended(),
                    Optional.ofNullable(it.pendingGap())
                        .map(gap -> new Gap(gap.after(), gap.through(), gap.cause()))))
            .toList());
  }

  @Override
  public CompletableFuture<?> removeSubscriber(String subscriber) {
    return removeSubscriberWithReport(subscriber);
  }

  @Override
  public CompletableFuture<Optional<RemovedSubscriber>> removeSubscriberWithReport(
      String subscriber) {
    return call(services -> {
      var last = SubscriberJson.Removal.of(services.subscriberControl().remove(subscriber));
      return Optional.of(
          new RemovedSubscriber(last.acknowledged(), last.behind(), last.rejected()));
    });
  }

  @Override
  public CompletableFuture<List<DeadLetterEntry>> deadLetters(long after) {
    return call(services ->
        services
            .admin()
            .deadLetters(DeadLetterSelection.withReason(""), RowQuery.of(after, RowQuery.MAX))
            .rows()
            .stream()
            .map(OutboxJson.Letter::of)
            .map(it ->
                new DeadLetterEntry(
                    it.hash(),
                    it.sequence(),
                    it.size(),
                    Instant.ofEpochMilli(it.acceptedAt()),
                    it.attempts(),
                    it.reason()))
            .toList());
  }

  @Override
  public CompletableFuture<Boolean> retryDeadLetter(String hash) {
    return call(services ->
        services.admin().retry(DeadLetterSelection.toChange(List.of(hash), "", false)) > 0);
  }

  @Override
  public CompletableFuture<Boolean> discardDeadLetter(String hash) {
    return call(services ->
        services.admin().discard(DeadLetterSelection.toChange(List.of(hash), "", false)) > 0);
  }

  @Override
  public CompletableFuture<Health> health() {
    return call(services -> {
      HealthJson.Answer health = HealthJson.Answer.of(services.monitor().health());
      return new Health(
          health.verdict(),
          health.summary(),
          health.findings().stream()
              .map(it -> new Health.Finding(it.code(), it.severity(), it.cause(), it.remedy()))
              .toList());
    });
  }

  @Override
  public void onClientClosed() {
    onClose.run();
  }
}
