package dev.sorcha.peer.node.local;

import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.service.publishing.BulkPublication;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.TopicQuery;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.NodeCalls;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PublishReceipt;
import dev.sorcha.peer.client.TopicPage;
import dev.sorcha.peer.client.TopicStatistics;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.publishing.RequestChain;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts between the messages of the client and those of the services. */
final class LocalMessages {

  private LocalMessages() {}

  static PublishReceipt publish(
      Services services, String topic, List<OutgoingMessage> messages, String key, CopyWait wait) {
    Publications.Outcome outcome =
        services
            .publications()
            .start(topic, contentsOf(messages), "", key, wait, new RequestChain())
            .outcome()
            .get();
    return receiptOf(TopicJson.Published.of(topic, outcome), 0);
  }

  static List<NodeCalls.Outcome> publishAll(
      Services services,
      List<NodeCalls.Batch> batches,
      CopyWait wait,
      java.util.function.Consumer<List<NodeCalls.Outcome>> onStored) {
    BulkPublication bulk = services.publications().bulk(wait, "");
    for (NodeCalls.Batch batch : batches) {
      bulk.start(
          batch.topic(),
          batch.groups().stream()
              .map(it -> Publications.batchOf(contentsOf(it.messages()), "", it.key()))
              .toList());
    }
    List<BulkPublication.TopicOutcome> outcomes = bulk.awaitStored();
    if (wait.isWanted()) {
      onStored.accept(outcomes.stream().map(LocalMessages::outcomeOf).toList());
      outcomes = bulk.awaitCopies(outcomes);
    }
    return outcomes.stream().map(LocalMessages::outcomeOf).toList();
  }

  private static List<MessageContent> contentsOf(List<OutgoingMessage> messages) {
    return messages.stream()
        .map(it ->
            Publications.content(
                UnsafeByteOperations.unsafeWrap(it.bytes()),
                it.headers(),
                it.expiresAt().map(Instant::toEpochMilli)))
        .toList();
  }

  private static NodeCalls.Outcome outcomeOf(BulkPublication.TopicOutcome outcome) {
    List<PublishReceipt> receipts = new ArrayList<>();
    for (Publications.Outcome run : outcome.runs()) {
      TopicJson.Published published = TopicJson.Published.of(outcome.topic(), run);
      for (int index = 0; index < published.count(); index++) {
        receipts.add(receiptOf(published, index));
      }
    }
    return new NodeCalls.Outcome(receipts, outcome.refusal().map(LocalErrors::of));
  }

  private static PublishReceipt receiptOf(TopicJson.Published published, int index) {
    return new PublishReceipt(
        published.envelope(),
        published.epoch(),
        published.firstNumber() + index,
        published.already(),
        Boolean.TRUE.equals(published.reached()),
        Objects.requireNonNullElse(published.nodes(), List.of()));
  }

  static Feed open(Services services, NodeCalls.Query query) {
    var asked =
        new MessageQuery(
            MessageQuery.select(query.topics(), query.withStrangers()),
            LocalSource.startOf(query),
            query.subscriber(),
            query.isShared()
                ? Optional.of(new SharingTerms(query.prefetch(), query.ackTimeout()))
                : Optional.empty(),
            LocalSource.windowOf(query),
            LocalSource.gateOf(query));
    return services.subscriptions().read(ShareOwner.EMBEDDED, services.messages(), asked).feed();
  }

  static Message of(OpenedMessage opened) {
    TopicJson.Message json = TopicJson.Message.withoutPayload(opened);
    return new Message(
        json.position(),
        json.id(),
        json.topic(),
        of(json.origin()),
        json.epoch(),
        json.number(),
        Message.Order.of(json.order(), opened.row().isOvertaken()),
        Instant.ofEpochMilli(json.publishedAt()),
        Instant.ofEpochMilli(json.receivedAt()),
        json.application(),
        json.envelope(),
        json.headers(),
        opened.content().payload().readAll().toByteArray(),
        Stream.ofNullable(json.missing())
            .flatMap(List::stream)
            .map(it -> new Message.Missing(it.epoch(), it.first(), it.last()))
            .toList(),
        opened.row().gap().map(LocalErrors::gap),
        opened.row().isRetry(),
        opened.idempotencyKey(),
        Objects.requireNonNullElse(json.requestIndex(), 0),
        opened.beganEarlier(),
        Message.KeyStatus.of(opened.keyStatus().word()),
        opened.expiresAt() == 0
            ? Optional.empty()
            : Optional.of(Instant.ofEpochMilli(opened.expiresAt())),
        opened.expiresAt() != 0 && opened.isExpired());
  }

  static TopicPage topics(Services services, TopicQuery query) {
    var list = TopicJson.TopicList.of(services.messages(), query, List.of(TopicFilter.ALL));
    return new TopicPage(
        list.topics().stream().map(LocalMessages::statistics).toList(),
        Optional.ofNullable(list.next()));
  }

  private static TopicStatistics statistics(TopicJson.TopicRow row) {
    return new TopicStatistics(
        row.name(),
        row.messages(),
        row.bytes(),
        Instant.ofEpochMilli(row.lastAt()),
        row.origins().stream().map(LocalMessages::of).toList());
  }

  static Message.Origin of(TopicJson.Signer origin) {
    return new Message.Origin(origin.id(), origin.name(), origin.standing());
  }
}
