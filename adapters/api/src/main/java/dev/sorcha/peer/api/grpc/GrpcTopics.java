package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.GapWatch;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.reading.TopicQuery;
import dev.sorcha.peer.api.service.reading.Window;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.order.NumberRange;
import dev.sorcha.peer.topics.publishing.PublishResult;
import dev.sorcha.peer.topics.publishing.RequestChain;
import dev.sorcha.peer.wire.node.v1.ChangeSubscriberTopicsRequest;
import dev.sorcha.peer.wire.node.v1.ChangeSubscriberTopicsResponse;
import dev.sorcha.peer.wire.node.v1.ExpiringMessage;
import dev.sorcha.peer.wire.node.v1.ListTopicsRequest;
import dev.sorcha.peer.wire.node.v1.ListTopicsResponse;
import dev.sorcha.peer.wire.node.v1.MessageGroup;
import dev.sorcha.peer.wire.node.v1.MessageOrigin;
import dev.sorcha.peer.wire.node.v1.MissingMessages;
import dev.sorcha.peer.wire.node.v1.NewMessage;
import dev.sorcha.peer.wire.node.v1.PublishRequest;
import dev.sorcha.peer.wire.node.v1.PublishResponse;
import dev.sorcha.peer.wire.node.v1.RejectMessageRequest;
import dev.sorcha.peer.wire.node.v1.RejectMessageResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesResponse;
import dev.sorcha.peer.wire.node.v1.TopicMessage;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The gRPC calls about topics. */
final class GrpcTopics {

  /** The longest sleep of an idle subscription. A cancelled one wakes at once. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  private static final int MAX_RESPONSE_BYTES = 256 << 10;

  /** An upper bound for what a message takes beside its content. */
  private static final int MESSAGE_BYTES = 128;

  private final Services services;
  private final OpenStreams streams;
  private final WholeDeliveries whole;

  GrpcTopics(Services services, OpenStreams streams, WholeDeliveries whole) {
    this.services = services;
    this.streams = streams;
    this.whole = whole;
  }

  PublishResponse publish(PublishRequest request) {
    return responseOf(start(request, GrpcAuthorizer.grant(), new RequestChain()).outcome().get());
  }

  Publications.Pending start(PublishRequest request, Grant caller, RequestChain chain) {
    caller.requirePublish(Publications.requireTopic(request.getTopic()));
    List<MessageContent> messages = contentsOf(request);
    CopyWait wait =
        CopyWait.ofFields(
            request.getCopies(),
            request.getCustody(),
            request.hasSeconds() ? request.getSeconds() : CopyWait.MAX_SECONDS);
    return services
        .publications()
        .start(request.getTopic(), messages, caller.name(), request.getRequestId(), wait, chain);
  }

  private static List<MessageContent> contentsOf(PublishRequest request) {
    // Two lists would leave the order of the messages open.
    if (request.getMessagesCount() > 0 && request.getExpiringMessagesCount() > 0) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "messages, expiring_messages: both given (expected: only one)");
    }
    List<MessageContent> messages = new ArrayList<>(request.getMessagesCount());
    for (NewMessage message : request.getMessagesList()) {
      messages.add(
          Publications.content(
              message.getPayload(),
              message.getHeadersCount() == 0 ? Map.of() : message.getHeadersMap()));
    }
    for (ExpiringMessage message : request.getExpiringMessagesList()) {
      messages.add(
          Publications.content(
              message.getPayload(), message.getHeadersMap(), Optional.of(message.getExpiresAt())));
    }
    return messages;
  }

  static PublishResponse responseOf(Publications.Outcome outcome) {
    PublishResult.Published published = outcome.published();
    PublishResponse.Builder response =
        PublishResponse.newBuilder()
            .setEnvelope(published.envelope().hex())
            .setEpoch(OpenedMessage.epochText(published.epoch()))
            .setFirstNumber(published.firstNumber())
            .setCount(published.count())
            .setAlready(published.already());
    outcome.copies().ifPresent(it -> response.setReached(it.reached()).addAllNodes(it.hex()));
    return response.build();
  }

  ListTopicsResponse list(ListTopicsRequest request) {
    var query =
        TopicQuery.parse(
            String.join(",", request.getTopicsList()), request.getAfter(), request.getLimit());
    var topics =
        TopicJson.TopicList.of(services.messages(), query, GrpcAuthorizer.grant().readableTopics());
    return NodeMessages.fill(ListTopicsResponse.newBuilder(), topics).build();
  }

  RejectMessageResponse reject(RejectMessageRequest request) {
    GrpcAuthorizer.grant().requireRead(services.subscribers(), request.getSubscriber());
    GrpcAuthorizer.grant()
        .requireRead(services.rejections(), request.getSubscriber(), request.getPosition());
    boolean isKept =
        services
            .rejections()
            .add(
                request.getSubscriber(),
                request.getPosition(),
                request.getReason(),
                request.getCountExcess());
    return RejectMessageResponse.newBuilder().setOnlyCounted(!isKept).build();
  }

  ChangeSubscriberTopicsResponse changeTopics(ChangeSubscriberTopicsRequest request) {
    MessageSelection selection =
        MessageQuery.select(String.join(",", request.getTopicsList()), request.getStrangers());
    GrpcAuthorizer.grant().requireRead(services.subscribers(), request.getName());
    GrpcAuthorizer.grant().requireRead(selection.topics());
    var changed =
        SubscriberJson.TopicsChanged.of(
            services.subscriberControl().changeTopics(request.getName(), selection));
    return NodeMessages.fill(ChangeSubscriberTopicsResponse.newBuilder(), changed).build();
  }

  void subscribe(
      SubscribeMessagesRequest request,
      ServerCallStreamObserver<SubscribeMessagesResponse> caller) {
    Grant grant = GrpcAuthorizer.grant();
    GrpcStream.open(
        streams,
        caller,
        () -> {
          MessageQuery query = queryOf(request);
          grant.requireRead(query.selection().topics());
          query.subscriber().ifPresent(name -> grant.requireRead(services.subscribers(), name));
          try (Feed feed =
              services
                  .subscriptions()
                  .read(grant.shareOwner(), services.messages(), query)
                  .feed()) {
            GapWatch gaps = new GapWatch(feed, request.getGaps());
            while (true) {
              write(gaps.next(IDLE_TIMEOUT), feed, caller, grant.name(), request.getInParts());
              gaps.take()
                  .map(NodeMessages::gap)
                  .map(gap -> SubscribeMessagesResponse.newBuilder().setGap(gap).build())
                  .ifPresent(caller::onNext);
            }
          }
        });
  }

  private static MessageQuery queryOf(SubscribeMessagesRequest request) {
    StartPoint usual = StartPoint.usual(!request.getSubscriber().isEmpty());
    return new MessageQuery(
        MessageQuery.select(String.join(",", request.getTopicsList()), request.getStrangers()),
        switch (request.getStartCase()) {
          case AFTER -> new StartPoint.After(request.getAfter(), request.getAfterId());
          case SINCE -> new StartPoint.Since(request.getSince());
          case NEWEST -> request.getNewest() ? new StartPoint.Newest() : usual;
          case START_NOT_SET -> usual;
        },
        Optional.of(request.getSubscriber()).filter(name -> !name.isEmpty()),
        request.hasShared()
            ? Optional.of(GrpcDeliveries.terms(request.getShared()))
            : Optional.empty(),
        Window.DEFAULT,
        Gate.parse(request.getAcceptList(), request.getCountExcess()));
  }

  private void write(
      List<Delivered> rows,
      Feed feed,
      ServerCallStreamObserver<SubscribeMessagesResponse> caller,
      String application,
      boolean inParts)
      throws InterruptedException {
    List<OpenedMessage> batch = new ArrayList<>();
    long bytes = 0;
    try (MessageOpener opener = services.messages().opener()) {
      opener.readAhead(rows);
      for (Delivered row : rows) {
        Optional<OpenedMessage> message = opener.next(feed, row);
        if (message.isPresent() && message.get().content().payload().size() > Frame.MAX_WHOLE) {
          // A large message may wait for memory, and those before it must not wait with it.
          send(batch, feed, caller);
          bytes = 0;
          sendLarge(message.get(), caller, application, inParts);
          feed.written(row);
          continue;
        }
        if (message.isPresent() && message.get().withheld().isPresent()) {
          send(batch, feed, caller);
          bytes = 0;
          caller.onNext(noticeOf(message.get()));
          continue;
        }
        long size = message.map(it -> MESSAGE_BYTES + it.content().sizeBytes()).orElse(0);
        message.ifPresent(batch::add);
        bytes += size;
        if (bytes >= MAX_RESPONSE_BYTES) {
          send(batch, feed, caller);
          bytes = 0;
          GrpcStream.awaitReady(caller);
        }
      }
    } finally {
      // The messages before an error belong to the reader, whose cursor must reach the gap.
      send(batch, feed, caller);
    }
    GrpcStream.awaitReady(caller);
  }

  private void sendLarge(
      OpenedMessage message,
      ServerCallStreamObserver<SubscribeMessagesResponse> caller,
      String application,
      boolean inParts)
      throws InterruptedException {
    int size = message.content().payload().size();
    GrpcStream.awaitReady(caller);
    if (inParts) {
      for (int offset = 0; offset < size; offset += Frame.MAX_WHOLE) {
        caller.onNext(partOf(message, offset, Frame.MAX_WHOLE));
        GrpcStream.awaitReady(caller);
      }
    } else {
      whole.send(
          application,
          size,
          () -> caller.onNext(partOf(message, 0, size)),
          () -> GrpcStream.awaitReady(caller));
    }
  }

  private static SubscribeMessagesResponse noticeOf(OpenedMessage notice) {
    return SubscribeMessagesResponse.newBuilder()
        .addWithheld(groupOf(notice).addMessages(messageOf(notice, 0, 0)))
        .build();
  }

  private static SubscribeMessagesResponse partOf(OpenedMessage message, int offset, int maxBytes) {
    return SubscribeMessagesResponse.newBuilder()
        .addGroups(groupOf(message).addMessages(messageOf(message, offset, maxBytes)))
        .build();
  }

  private static void send(
      List<OpenedMessage> batch,
      Feed feed,
      ServerCallStreamObserver<SubscribeMessagesResponse> caller) {
    if (batch.isEmpty()) {
      return;
    }
    SubscribeMessagesResponse.Builder response = SubscribeMessagesResponse.newBuilder();
    for (int i = 0; i < batch.size(); ) {
      long envelope = batch.get(i).entry().last();
      MessageGroup.Builder group = groupOf(batch.get(i));
      for (; i < batch.size() && batch.get(i).entry().last() == envelope; i++) {
        group.addMessages(messageOf(batch.get(i), 0, Frame.MAX_WHOLE));
      }
      response.addGroups(group.build());
    }
    List<Delivered> rows = batch.stream().map(OpenedMessage::row).toList();
    batch.clear();
    caller.onNext(response.build());
    rows.forEach(feed::written);
  }

  private static MessageGroup.Builder groupOf(OpenedMessage message) {
    return MessageGroup.newBuilder()
        .setTopic(message.header().topic())
        .setOrigin(
            MessageOrigin.newBuilder()
                .setId(message.origin().id().hex())
                .setName(message.origin().name())
                .setStanding(message.origin().standing().word()))
        .setEpoch(OpenedMessage.epochText(message.header().epoch()))
        .setPublishedAt(message.header().time())
        .setReceivedAt(message.entry().receivedAt())
        .setEnvelope(message.entry().hash().hex())
        .setKeyStatus(message.keyStatus().word())
        .setOrder(message.entry().placement().kind().word());
  }

  private static TopicMessage messageOf(OpenedMessage message, int offset, int maxBytes) {
    TopicMessage.Builder built =
        TopicMessage.newBuilder()
            .setPosition(message.row().sequence())
            .setId(message.id().hex())
            .setNumber(message.number())
            .setPayload(message.content().payload().read(offset, maxBytes))
            .setSize(message.content().payload().size())
            .setOffset(offset)
            .setApplication(message.application())
            .setDeliveries(message.deliveries())
            .setRetry(message.row().isRetry())
            .setRewoundAt(message.row().rewoundAt())
            .setOvertaken(message.row().isOvertaken())
            .setIdempotencyKey(message.idempotencyKey())
            .setRequestIndex(message.requestIndex())
            .setBeganEarlier(message.beganEarlier())
            .setExpiresAt(message.expiresAt())
            .setExpired(message.isExpired());
    message.content().headers().forEach(built::putHeaders);
    message.withheld().map(Gate.Reason::word).ifPresent(built::setWithheld);
    for (NumberRange range : message.missing()) {
      built.addMissing(
          MissingMessages.newBuilder()
              .setEpoch(OpenedMessage.epochText(range.epoch()))
              .setFirst(range.first())
              .setLast(range.last()));
    }
    message.row().gap().map(NodeMessages::gap).ifPresent(built::setGap);
    return built.build();
  }
}
