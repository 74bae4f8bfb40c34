package dev.sorcha.peer.api.grpc;

import static dev.sorcha.peer.api.grpc.NodeMessages.fill;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.DrainJson;
import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.DeadLetterSelection;
import dev.sorcha.peer.api.service.admin.DrainTimeout;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.admin.PeerQuery;
import dev.sorcha.peer.api.service.admin.RowQuery;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.SubmissionSource;
import dev.sorcha.peer.api.service.publishing.SubmitResult;
import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.subscribers.Acknowledgements;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.Verdicts;
import dev.sorcha.peer.api.service.whereabouts.Whereabouts;
import dev.sorcha.peer.core.boundary.DeadLetterMatch;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.node.v1.AcknowledgeRequest;
import dev.sorcha.peer.wire.node.v1.AcknowledgeResponse;
import dev.sorcha.peer.wire.node.v1.ChangeDeadLettersRequest;
import dev.sorcha.peer.wire.node.v1.ChangeDeadLettersResponse;
import dev.sorcha.peer.wire.node.v1.ChangeSubscriberTopicsRequest;
import dev.sorcha.peer.wire.node.v1.ChangeSubscriberTopicsResponse;
import dev.sorcha.peer.wire.node.v1.DrainRequest;
import dev.sorcha.peer.wire.node.v1.DrainResponse;
import dev.sorcha.peer.wire.node.v1.ExtendRequest;
import dev.sorcha.peer.wire.node.v1.ExtendResponse;
import dev.sorcha.peer.wire.node.v1.GetNodeRequest;
import dev.sorcha.peer.wire.node.v1.GetNodeResponse;
import dev.sorcha.peer.wire.node.v1.GetRequest;
import dev.sorcha.peer.wire.node.v1.GetResponse;
import dev.sorcha.peer.wire.node.v1.GetStatusRequest;
import dev.sorcha.peer.wire.node.v1.GetStatusResponse;
import dev.sorcha.peer.wire.node.v1.JudgeRequest;
import dev.sorcha.peer.wire.node.v1.JudgeResponse;
import dev.sorcha.peer.wire.node.v1.ListDeadLettersRequest;
import dev.sorcha.peer.wire.node.v1.ListDeadLettersResponse;
import dev.sorcha.peer.wire.node.v1.ListPeersRequest;
import dev.sorcha.peer.wire.node.v1.ListPeersResponse;
import dev.sorcha.peer.wire.node.v1.ListQueueRequest;
import dev.sorcha.peer.wire.node.v1.ListQueueResponse;
import dev.sorcha.peer.wire.node.v1.ListSubscribersRequest;
import dev.sorcha.peer.wire.node.v1.ListSubscribersResponse;
import dev.sorcha.peer.wire.node.v1.ListTopicsRequest;
import dev.sorcha.peer.wire.node.v1.ListTopicsResponse;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.PublishRequest;
import dev.sorcha.peer.wire.node.v1.PublishResponse;
import dev.sorcha.peer.wire.node.v1.RefreshPeersRequest;
import dev.sorcha.peer.wire.node.v1.RefreshPeersResponse;
import dev.sorcha.peer.wire.node.v1.RejectMessageRequest;
import dev.sorcha.peer.wire.node.v1.RejectMessageResponse;
import dev.sorcha.peer.wire.node.v1.ReleaseRequest;
import dev.sorcha.peer.wire.node.v1.ReleaseResponse;
import dev.sorcha.peer.wire.node.v1.RemovePeerRequest;
import dev.sorcha.peer.wire.node.v1.RemovePeerResponse;
import dev.sorcha.peer.wire.node.v1.RemoveSubscriberRequest;
import dev.sorcha.peer.wire.node.v1.RemoveSubscriberResponse;
import dev.sorcha.peer.wire.node.v1.ReportFailureRequest;
import dev.sorcha.peer.wire.node.v1.ReportFailureResponse;
import dev.sorcha.peer.wire.node.v1.ResumeSubscriberRequest;
import dev.sorcha.peer.wire.node.v1.ResumeSubscriberResponse;
import dev.sorcha.peer.wire.node.v1.SubmitBatchRequest;
import dev.sorcha.peer.wire.node.v1.SubmitBatchResponse;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import dev.sorcha.peer.wire.node.v1.SubmitStreamResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeBatchResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The calls of the gRPC API. Each runs on a virtual thread and may block, except for those in
 * {@link #NON_BLOCKING}.
 */
final class NodeRpc extends NodeServiceGrpc.NodeServiceImplBase {

  /** The methods that never block, so that the thread of their connection can run them. */
  static final Set<String> NON_BLOCKING =
      Set.of(
          NodeServiceGrpc.getSubmitMethod().getFullMethodName(),
          NodeServiceGrpc.getSubmitStreamMethod().getFullMethodName(),
          NodeServiceGrpc.getPublishStreamMethod().getFullMethodName(),
          NodeServiceGrpc.getSubmitBatchesMethod().getFullMethodName());

  private final Services services;
  private final NodeMonitor monitor;
  private final Admin admin;
  private final DeliveryReader reader;
  private final Submitter submitter;
  private final StoredSubscribers subscribers;
  private final Acknowledgements acknowledgements;
  private final Verdicts verdicts;
  private final Uploads uploads;
  private final GrpcDeliveries deliveries;
  private final GrpcTopics topics;
  private final OpenStreams streams;

  private final StreamWindow.Totals streamed = new StreamWindow.Totals();

  NodeRpc(
      Services services,
      Uploads uploads,
      OpenStreams streams,
      GrpcDeliveries deliveries,
      GrpcTopics topics) {
    this.topics = topics;
    this.services = services;
    this.monitor = services.monitor();
    this.admin = services.admin();
    this.reader = services.reader();
    this.submitter = services.submitter();
    this.subscribers = services.subscribers();
    this.acknowledgements = services.acknowledgements();
    this.verdicts = services.verdicts();
    this.uploads = uploads;
    this.streams = streams;
    this.deliveries = deliveries;
  }

  @Override
  public void submit(SubmitRequest request, StreamObserver<SubmitResponse> caller) {
    byte[] data = MessageBytes.of(request.getData());
    SubmissionSource source = GrpcAuthorizer.source();
    CopyWait wait;
    try {
      wait = NodeMessages.copyWait(request);
      CallMemory.reserveForWaiting();
    } catch (ApiException refused) {
      caller.onError(GrpcErrors.status(refused).asException());
      return;
    }
    // The core may keep a submission for long after its call was cancelled and stopped counting.
    var open = new AtomicReference<>(Optional.of(caller));
    ((ServerCallStreamObserver<SubmitResponse>) caller)
        .setOnCancelHandler(() -> open.set(Optional.empty()));
    if (data.length > Frame.MAX_WHOLE) {
      Supplier<SubmitResult> result = uploads.start(data, source, wait);
      Thread.ofVirtual().name("grpc-api-upload").start(() -> respond(caller, result));
    } else {
      var pending = submitter.submitBatch(List.of(data), source, wait, false);
      Supplier<SubmitResult> result =
          () -> submitter.resultOf(submitter.awaitBatch(pending, wait), 0);
      submitter.whenDone(
          pending,
          wait,
          () -> Objects.requireNonNull(open.get()).ifPresent(it -> respond(it, result)));
    }
  }

  /** Responds outside of the call's thread, where no interceptor would report a defect. */
  private static void respond(
      StreamObserver<SubmitResponse> caller, Supplier<SubmitResult> result) {
    try {
      answer(caller, () -> NodeMessages.submitted(result.get()));
    } catch (RuntimeException | Error bug) {
      caller.onError(GrpcErrors.internal(bug).asException());
    }
  }

  /** Receives the parts one at a time: gRPC reads the next one after this one was processed. */
  @Override
  public StreamObserver<SubmitRequest> submitParts(StreamObserver<SubmitResponse> caller) {
    return new SubmittedParts(uploads.open(0, GrpcAuthorizer.source()), caller);
  }

  @Override
  public StreamObserver<SubmitRequest> submitStream(StreamObserver<SubmitStreamResponse> observer) {
    return openStream(SubmissionStream.SINGLE, observer);
  }

  @Override
  public StreamObserver<SubmitBatchRequest> submitBatches(
      StreamObserver<SubmitBatchResponse> observer) {
    return openStream(SubmissionStream.BATCHES, observer);
  }

  private <Q, A> StreamObserver<Q> openStream(
      SubmissionStream.Format<Q, A> format, StreamObserver<A> observer) {
    var caller = (ServerCallStreamObserver<A>) observer;
    SubmissionStream<Q, A> stream =
        new SubmissionStream<>(
            format, submitter, uploads, streamed, GrpcAuthorizer.source(), caller);
    CallMemory.onMessageRead(stream::onRead);
    GrpcStream.open(streams, caller, stream::answer);
    return stream;
  }

  @Override
  public void publish(PublishRequest request, StreamObserver<PublishResponse> caller) {
    answer(caller, () -> topics.publish(request));
  }

  @Override
  public StreamObserver<PublishRequest> publishStream(StreamObserver<PublishResponse> observer) {
    var caller = (ServerCallStreamObserver<PublishResponse>) observer;
    PublishStream stream = new PublishStream(topics, streamed, GrpcAuthorizer.grant(), caller);
    CallMemory.onMessageRead(stream::onRead);
    GrpcStream.open(streams, caller, stream::respond);
    return stream;
  }

  @Override
  public void subscribeMessages(
      SubscribeMessagesRequest request, StreamObserver<SubscribeMessagesResponse> caller) {
    topics.subscribe(request, (ServerCallStreamObserver<SubscribeMessagesResponse>) caller);
  }

  @Override
  public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> caller) {
    answer(caller, () -> topics.list(request));
  }

  @Override
  public void rejectMessage(
      RejectMessageRequest request, StreamObserver<RejectMessageResponse> caller) {
    answer(caller, () -> topics.reject(request));
  }

  /** Checks that the caller may read what a subscriber reads. */
  private String permitted(String subscriber) {
    GrpcAuthorizer.grant().requireRead(subscribers, subscriber);
    return subscriber;
  }

  private TxId readable(GetRequest request) {
    TxId id = Ids.transaction(request.getHash());
    GrpcAuthorizer.grant().requireRead(services.messages(), id);
    return id;
  }

  @Override
  public void getParts(GetRequest request, StreamObserver<GetResponse> caller) {
    try {
      deliveries.parts(readable(request), caller);
    } catch (ApiException refused) {
      caller.onError(GrpcErrors.status(refused).asException());
    }
  }

  @Override
  public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> caller) {
    answer(
        caller,
        () -> {
          TxId id = Ids.transaction(request.getHash());
          Grant grant = GrpcAuthorizer.grant();
          grant.requireStatus(services.messages(), id);
          boolean asks = (!request.hasAsk() || request.getAsk()) && grant.has(Right.READ);
          var status = submitter.status(id);
          Optional<Whereabouts> where =
              asks ? Optional.of(services.locator().locate(status, true)) : Optional.empty();
          var document = StatusJson.of(status, grant.readableVerdicts(verdicts, id), where);
          return fill(GetStatusResponse.newBuilder(), document).build();
        });
  }

  @Override
  public void listQueue(ListQueueRequest request, StreamObserver<ListQueueResponse> caller) {
    answer(
        caller,
        () -> {
          RowQuery rows = RowQuery.of(request.getAfter(), request.getLimit());
          return fill(ListQueueResponse.newBuilder(), OutboxJson.Queue.of(admin.outbox(rows)))
              .build();
        });
  }

  @Override
  public void listDeadLetters(
      ListDeadLettersRequest request, StreamObserver<ListDeadLettersResponse> caller) {
    answer(
        caller,
        () -> {
          RowQuery rows = RowQuery.of(request.getAfter(), request.getLimit());
          DeadLetterMatch match = DeadLetterSelection.withReason(request.getReason());
          return fill(
                  ListDeadLettersResponse.newBuilder(),
                  OutboxJson.Letters.of(admin.deadLetters(match, rows)))
              .build();
        });
  }

  @Override
  public void retryDeadLetters(
      ChangeDeadLettersRequest request, StreamObserver<ChangeDeadLettersResponse> caller) {
    answer(caller, () -> changed(admin.retry(selection(request))));
  }

  @Override
  public void discardDeadLetters(
      ChangeDeadLettersRequest request, StreamObserver<ChangeDeadLettersResponse> caller) {
    answer(caller, () -> changed(admin.discard(selection(request))));
  }

  private static DeadLetterMatch selection(ChangeDeadLettersRequest request) {
    return DeadLetterSelection.toChange(
        request.getHashesList(), request.getReason(), request.getAll());
  }

  private static ChangeDeadLettersResponse changed(int count) {
    return ChangeDeadLettersResponse.newBuilder().setCount(count).build();
  }

  @Override
  public void drain(DrainRequest request, StreamObserver<DrainResponse> caller) {
    answer(
        caller,
        () -> {
          Duration timeout =
              request.hasAtMost()
                  ? DrainTimeout.ofMillis(request.getAtMost())
                  : DrainTimeout.DEFAULT;
          try {
            return drained(
                DrainJson.Line.drained(
                    admin.drain(
                        timeout,
                        waiting -> caller.onNext(drained(DrainJson.Line.draining(waiting))))));
          } catch (IOException fromProgress) {
            throw new UncheckedIOException(fromProgress);
          }
        });
  }

  private static DrainResponse drained(DrainJson.Line progress) {
    return fill(DrainResponse.newBuilder(), progress).build();
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> caller) {
    answer(
        caller,
        () ->
            GetResponse.newBuilder()
                .setData(DeliveredMessages.data(reader.get(readable(request), CallMemory::reserve)))
                .build());
  }

  @Override
  public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> caller) {
    answer(caller, () -> NodeMessages.node(services, admin.status()));
  }

  @Override
  public void listPeers(ListPeersRequest request, StreamObserver<ListPeersResponse> caller) {
    answer(
        caller,
        () -> {
          String limit = request.getLimit() == 0 ? "" : Integer.toString(request.getLimit());
          PeerQuery query = PeerQuery.of(request.getState(), request.getAfter(), limit);
          return NodeMessages.page(
              admin.peers(query), monitor.facts().failureThreshold(), monitor.names());
        });
  }

  @Override
  public void refreshPeers(
      RefreshPeersRequest request, StreamObserver<RefreshPeersResponse> caller) {
    answer(
        caller,
        () -> {
          Report.Refreshing begun = admin.refreshPeers();
          return RefreshPeersResponse.newBuilder()
              .setChecks(begun.checks())
              .setBootstrapDials(begun.bootstrapDials())
              .build();
        });
  }

  @Override
  public void removePeer(RemovePeerRequest request, StreamObserver<RemovePeerResponse> caller) {
    answer(
        caller,
        () ->
            RemovePeerResponse.newBuilder()
                .setId(admin.removePeer(Ids.peer(request.getId())).hex())
                .build());
  }

  private static <A> void answer(StreamObserver<A> caller, Supplier<A> call) {
    try {
      caller.onNext(call.get());
      caller.onCompleted();
    } catch (ApiException refused) {
      caller.onError(GrpcErrors.status(refused).asException());
    } catch (IllegalStateException bug) {
      caller.onError(GrpcErrors.internal(bug).asException());
    }
  }

  @Override
  public void subscribe(SubscribeRequest request, StreamObserver<SubscribeResponse> caller) {
    deliveries.open(request, caller);
  }

  @Override
  public void subscribeBatches(
      SubscribeRequest request, StreamObserver<SubscribeBatchResponse> caller) {
    deliveries.openBatches(request, caller);
  }

  @Override
  public void acknowledge(AcknowledgeRequest request, StreamObserver<AcknowledgeResponse> caller) {
    answer(
        caller,
        () -> AcknowledgeResponse.newBuilder().setAcknowledged(cursorAfter(request)).build());
  }

  private long cursorAfter(AcknowledgeRequest request) {
    String name = permitted(request.getSubscriber());
    OptionalLong rewoundAt =
        request.hasRewoundAt() ? OptionalLong.of(request.getRewoundAt()) : OptionalLong.empty();
    if (request.getSequencesCount() > 0) {
      return acknowledgements.acknowledge(name, request.getSequencesList(), rewoundAt);
    }
    return request.hasGap() && request.getSequence() == 0
        ? acknowledgements.confirmGap(name, request.getGap())
        : acknowledgements.acknowledge(name, request.getSequence(), rewoundAt);
  }

  @Override
  public void release(ReleaseRequest request, StreamObserver<ReleaseResponse> caller) {
    answer(
        caller,
        () -> {
          int released =
              acknowledgements.release(
                  permitted(request.getSubscriber()),
                  request.getSequencesList(),
                  request.getDelayMillis());
          return ReleaseResponse.newBuilder().setReleased(released).build();
        });
  }

  @Override
  public void extend(ExtendRequest request, StreamObserver<ExtendResponse> caller) {
    answer(
        caller,
        () -> {
          int extended =
              acknowledgements.extend(
                  permitted(request.getSubscriber()), request.getSequencesList());
          return ExtendResponse.newBuilder().setExtended(extended).build();
        });
  }

  @Override
  public void changeSubscriberTopics(
      ChangeSubscriberTopicsRequest request,
      StreamObserver<ChangeSubscriberTopicsResponse> caller) {
    answer(caller, () -> topics.changeTopics(request));
  }

  @Override
  public void reportFailure(
      ReportFailureRequest request, StreamObserver<ReportFailureResponse> caller) {
    answer(
        caller,
        () -> {
          boolean isPending =
              services
                  .subscriberControl()
                  .reportFailure(
                      permitted(request.getSubscriber()),
                      request.getSequence(),
                      request.getError());
          return ReportFailureResponse.newBuilder().setPending(isPending).build();
        });
  }

  @Override
  public void listSubscribers(
      ListSubscribersRequest request, StreamObserver<ListSubscribersResponse> caller) {
    answer(
        caller,
        () -> {
          ListSubscribersResponse.Builder all =
              ListSubscribersResponse.newBuilder().setLastSequence(reader.lastSequence());
          services.subscriberControl().list().stream()
              .filter(it -> GrpcAuthorizer.grant().mayUse(it.view().subscriber().name()))
              .forEach(it -> all.addSubscribers(NodeMessages.subscriber(it)));
          return all.build();
        });
  }

  @Override
  public void judge(JudgeRequest request, StreamObserver<JudgeResponse> caller) {
    answer(
        caller,
        () -> {
          GrpcAuthorizer.grant().requireUse(subscribers, request.getSubscriber());
          Verdicts.Written written =
              verdicts.write(
                  request.getSubscriber(),
                  request.getHash(),
                  request.getAccepted(),
                  request.getReason());
          return JudgeResponse.newBuilder()
              .setHash(written.id().hex())
              .setRejected(written.rejected())
              .build();
        });
  }

  @Override
  public void resumeSubscriber(
      ResumeSubscriberRequest request, StreamObserver<ResumeSubscriberResponse> caller) {
    answer(
        caller,
        () -> {
          GrpcAuthorizer.grant().requireResume(subscribers, request.getName());
          return ResumeSubscriberResponse.newBuilder()
              .setAcknowledged(subscribers.resume(request.getName()).acknowledged())
              .build();
        });
  }

  @Override
  public void removeSubscriber(
      RemoveSubscriberRequest request, StreamObserver<RemoveSubscriberResponse> caller) {
    answer(
        caller,
        () -> {
          var removal =
              SubscriberJson.Removal.of(services.subscriberControl().remove(request.getName()));
          return NodeMessages.fill(RemoveSubscriberResponse.newBuilder(), removal).build();
        });
  }
}
