package dev.sorcha.peer.api.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.store.delivery.RejectionRows;
import dev.sorcha.peer.wire.node.v1.ChangeDeadLettersRequest;
import dev.sorcha.peer.wire.node.v1.GetNodeRequest;
import dev.sorcha.peer.wire.node.v1.GetRequest;
import dev.sorcha.peer.wire.node.v1.GetStatusRequest;
import dev.sorcha.peer.wire.node.v1.ListDeadLettersRequest;
import dev.sorcha.peer.wire.node.v1.ListPeersRequest;
import dev.sorcha.peer.wire.node.v1.ListQueueRequest;
import dev.sorcha.peer.wire.node.v1.ListSubscribersRequest;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.Peer;
import dev.sorcha.peer.wire.node.v1.RefreshPeersRequest;
import dev.sorcha.peer.wire.node.v1.RejectMessageRequest;
import dev.sorcha.peer.wire.node.v1.RemovePeerRequest;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.BindException;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("system")
final class GrpcApiIT {

  private static final int MAX = 1 << 20;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final GrpcApi api = node.apis.grpc();
  private final ManagedChannel channel = channel("127.0.0.1");
  private final NodeServiceGrpc.NodeServiceBlockingStub client =
      withToken(channel, node.apis.token());

  @Test
  void acceptsATransactionOnce() {
    SubmitResponse first = client.submit(submission("one"));
    SubmitResponse again = client.submit(submission("one"));

    assertThat(first.getHash()).isEqualTo(TxId.hash("one".getBytes(UTF_8)).hex());
    assertThat(first.getSequence()).isEqualTo(1);
    assertThat(first.getAlready()).isFalse();
    assertThat(again.getSequence()).isEqualTo(1);
    assertThat(again.getAlready()).isTrue();
  }

  @Test
  void rejectionWithoutRoomIsRefusedUnlessItMayBeCounted() {
    node.store.subscribers().open(ShareOwner.EMBEDDED, "shop", 0, 0, "").join();
    long position = client.submit(submission("one")).getSequence();
    var large =
        new Delivery(
            99, new TxId(1, 0, 0, 0), RejectionRows.MAX_BYTES, Instant.EPOCH, Optional.empty());
    var filler = new Rejection("shop", large, new byte[0], Optional.empty(), "", 1, false);
    node.store.rejections().add(filler, List.of(), Rejection.Cause.SET_ASIDE).join();
    var request = RejectMessageRequest.newBuilder().setSubscriber("shop").setPosition(position);

    assertThatThrownBy(() -> client.rejectMessage(request.build())).hasMessageContaining("no room");
    assertThat(client.rejectMessage(request.setCountExcess(true).build()).getOnlyCounted())
        .isTrue();
    var listed = client.listSubscribers(ListSubscribersRequest.getDefaultInstance());
    assertThat(listed.getSubscribers(0).getRejectedWithoutCopy()).isEqualTo(1);
  }

  /** Field 1 should be bytes, but this message has an unclosed group. */
  @Test
  void refusesAnInvalidMessage() {
    MethodDescriptor<byte[], SubmitResponse> odd =
        NodeServiceGrpc.getSubmitMethod().toBuilder(
                new MethodDescriptor.Marshaller<byte[]>() {
                  @Override
                  public InputStream stream(byte[] bytes) {
                    return new ByteArrayInputStream(bytes);
                  }

                  @Override
                  public byte[] parse(InputStream never) {
                    throw new UnsupportedOperationException();
                  }
                },
                NodeServiceGrpc.getSubmitMethod().getResponseMarshaller())
            .build();

    assertFails(
        () ->
            ClientCalls.blockingUnaryCall(
                client.getChannel(), odd, CallOptions.DEFAULT, new byte[] {0x0b}),
        Status.Code.INVALID_ARGUMENT,
        "BAD_REQUEST: ");
  }

  @Test
  void acceptsTheLargestTransaction() {
    ByteString largest = ByteString.copyFrom(new byte[MAX]);

    assertThat(client.submit(SubmitRequest.newBuilder().setData(largest).build()).getSequence())
        .isEqualTo(1);
  }

  @Test
  void refusesAnOversizedMessage() {
    ByteString huge = ByteString.copyFrom(new byte[2 * MAX]);

    assertFails(
        () -> client.submit(SubmitRequest.newBuilder().setData(huge).build()),
        Status.Code.RESOURCE_EXHAUSTED,
        "");
    assertThat(node.lastSequence()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "TOO_LARGE, INVALID_ARGUMENT",
    "QUEUE_FULL, RESOURCE_EXHAUSTED",
    "READ_ONLY, FAILED_PRECONDITION",
    "DISK_LOW, RESOURCE_EXHAUSTED",
    "STORAGE_ERROR, UNAVAILABLE",
    "SHUTTING_DOWN, UNAVAILABLE"
  })
  void returnsTheReasonOfARefusal(Report.Refusal refusal, Status.Code code) {
    node.refuse(refusal);

    assertFails(() -> client.submit(submission("x")), code, refusal.name() + ": ");
  }

  @Test
  void refusesEmptySubmissionsAndReportsABusyNode() {
    assertFails(() -> client.submit(submission("")), Status.Code.INVALID_ARGUMENT, "EMPTY: ");
    node.core.overload();
    assertFails(() -> client.submit(submission("x")), Status.Code.UNAVAILABLE, "BUSY: ");
  }

  @Test
  void listsAndChangesDeadLetters() {
    node.bury(ApiSamples.letter(1, "idle"), ApiSamples.letter(2, "1 peer refused"));
    var page = client.listDeadLetters(ListDeadLettersRequest.newBuilder().setLimit(1).build());
    assertThat(page.getTotal()).isEqualTo(2);
    assertThat(page.getNext()).isEqualTo(1);
    assertThat(page.getDeadLetters(0).getReason()).isEqualTo("idle");
    assertThat(page.getDeadLetters(0).getLastAttempt()).isEqualTo(3_000);
    var refused = ChangeDeadLettersRequest.newBuilder().setReason("REFUSED").build();
    assertThat(client.retryDeadLetters(refused).getCount()).isEqualTo(1);
    var first = ChangeDeadLettersRequest.newBuilder().addHashes(ApiSamples.id(1).hex()).build();
    assertThat(client.discardDeadLetters(first).getCount()).isEqualTo(1);
    assertFails(
        () -> client.discardDeadLetters(ChangeDeadLettersRequest.getDefaultInstance()),
        Status.Code.INVALID_ARGUMENT,
        "BAD_PARAMETER: ");
  }

  @Test
  void listsTheOutbox() {
    node.core.answer(
        Input.OutboxAsked.class, _ -> new Report.Waiting(ApiSamples.QUEUE, List.of(), false));
    var queue = client.listQueue(ListQueueRequest.getDefaultInstance());
    assertThat(queue.getWaiting()).isEqualTo(3);
    assertThat(queue.getCapacity()).isEqualTo(10_000);
    assertThat(queue.getDeadLetters()).isEqualTo(2);
    assertThat(queue.getOldest()).isEqualTo(1_000);
    assertFails(
        () -> client.listQueue(ListQueueRequest.newBuilder().setAfter(-1).build()),
        Status.Code.INVALID_ARGUMENT,
        "BAD_CURSOR: ");
  }

  @Test
  void returnsBytesAndStatus() {
    node.core.answer(Input.StatusAsked.class, asked -> ApiSamples.offered(asked.id()));
    node.deliver("one".getBytes(UTF_8));
    TxId id = TxId.hash("one".getBytes(UTF_8));

    assertThat(client.get(GetRequest.newBuilder().setHash(id.base64()).build()).getData())
        .isEqualTo(ByteString.copyFromUtf8("one"));
    var status = client.getStatus(GetStatusRequest.newBuilder().setHash(id.hex()).build());
    assertThat(status.getHash()).isEqualTo(id.hex());
    assertThat(status.getHeld()).isTrue();
    assertThat(status.getInOutbox()).isTrue();
    assertThat(status.getWhere().getHere()).isEqualTo("has");
    assertThat(status.getCustody()).isEqualTo(1);
    assertThat(status.getAttempts()).isEqualTo(3);
  }

  @Test
  void distinguishesUnknownFromInvalidHashes() {
    GetRequest unknown = GetRequest.newBuilder().setHash("0".repeat(64)).build();
    GetStatusRequest nobody = GetStatusRequest.newBuilder().setHash("0".repeat(64)).build();
    GetRequest nonsense = GetRequest.newBuilder().setHash("xyz").build();

    assertFails(() -> client.get(unknown), Status.Code.NOT_FOUND, "NOT_FOUND: ");
    assertFails(() -> client.getStatus(nobody), Status.Code.NOT_FOUND, "NOT_FOUND: ");
    assertFails(() -> client.get(nonsense), Status.Code.INVALID_ARGUMENT, "BAD_HASH: ");
  }

  @Test
  void describesTheNode() {
    node.deliver("one".getBytes(UTF_8));

    var now = client.getNode(GetNodeRequest.getDefaultInstance());

    assertThat(now.getId()).isEqualTo(ApiSamples.SELF.hex());
    assertThat(now.getRolesList()).containsExactly("full", "bootstrap");
    assertThat(now.getState()).isEqualTo("online");
    assertThat(now.getPeersReachable()).isEqualTo(1);
    assertThat(now.getPeersAnswering()).isEqualTo(1);
    assertThat(now.getLastSequence()).isEqualTo(1);
    assertThat(now.getNetwork().getWanted()).isEqualTo(2);
    assertThat(now.getNetwork().getPartitionSignsList()).containsExactly("a sign");
    assertThat(now.getNetwork().getPartitionSince()).isEqualTo(2_345);
    assertThat(now.getDiscovery().getPhase()).isEqualTo("active");
    assertThat(now.getDiscovery().getLastRound().getAnswered()).isEqualTo(4);
    assertThat(now.getDiscovery().getLastSuccess()).isEqualTo(3_456);
    assertThat(now.getDiscovery().hasNextRound()).isFalse();
    assertThat(now.getStartedAt()).isEqualTo(ApiSamples.STARTED.toEpochMilli());
    assertThat(now.getVerdict()).isEqualTo("healthy");
    assertThat(now.getOutboxCapacity()).isEqualTo(ApiSamples.QUEUE.capacity());
  }

  @Test
  void listsPeersPageByPage() {
    node.know(
        List.of(
            ApiSamples.away("02", Optional.empty(), 1),
            ApiSamples.away("01", Optional.of(ApiSamples.STARTED), 0)));

    var first = client.listPeers(ListPeersRequest.newBuilder().setLimit(1).build());
    var second = client.listPeers(ListPeersRequest.newBuilder().setAfter(first.getNext()).build());

    assertThat(first.getTotal()).isEqualTo(2);
    assertThat(first.getFailureThreshold()).isEqualTo(3);
    assertThat(first.getPeers(0).getState()).isEqualTo("online");
    assertThat(first.getPeers(0).getReachedAt()).isEqualTo(ApiSamples.STARTED.toEpochMilli());
    assertThat(first.getPeers(0).hasLatencyMs()).isFalse();
    assertThat(second.getPeersList()).extracting(Peer::getState).containsExactly("failing");
    assertThat(second.getPeers(0).getLastFailure()).isEqualTo("silence");
    assertThat(second.getNext()).isEmpty();
    var online = client.listPeers(ListPeersRequest.newBuilder().setState("online").build());
    assertThat(online.getPeersCount()).isEqualTo(1);
  }

  @Test
  void silentPeerHasItsLastSignOfLife() {
    node.know(List.of(ApiSamples.silent(Instant.ofEpochMilli(2_000), Instant.ofEpochMilli(1_500))));

    Peer peer = client.listPeers(ListPeersRequest.getDefaultInstance()).getPeers(0);

    assertThat(peer.getPresence()).isEqualTo("silent");
    assertThat(peer.getSince()).isEqualTo(2_000);
    assertThat(peer.getLatencyAt()).isEqualTo(1_500);
    assertThat(peer.getWays(0).getProtocol()).isEqualTo("GrpcStream");
    assertThat(client.getNode(GetNodeRequest.getDefaultInstance()).getPeersAnswering()).isZero();
  }

  @Test
  void refreshesAndRemovesPeers() {
    node.core.answer(Input.RefreshAsked.class, _ -> new Report.Refreshing(1, 2));
    var begun = client.refreshPeers(RefreshPeersRequest.getDefaultInstance());
    assertThat(begun.getChecks()).isEqualTo(1);
    assertThat(begun.getBootstrapDials()).isEqualTo(2);

    RemovePeerRequest other = RemovePeerRequest.newBuilder().setId(ApiSamples.OTHER.hex()).build();
    assertThat(client.removePeer(other).getId()).isEqualTo(ApiSamples.OTHER.hex());
    assertFails(() -> client.removePeer(other), Status.Code.NOT_FOUND, "NO_SUCH_PEER: ");
  }

  @Test
  void refusesInvalidPeerQueries() {
    assertFails(
        () -> client.removePeer(RemovePeerRequest.newBuilder().setId("bb").build()),
        Status.Code.INVALID_ARGUMENT,
        "BAD_PEER_ID: ");
    assertFails(
        () -> client.listPeers(ListPeersRequest.newBuilder().setLimit(201).build()),
        Status.Code.INVALID_ARGUMENT,
        "BAD_PARAMETER: ");
    assertFails(
        () -> client.listPeers(ListPeersRequest.newBuilder().setAfter("x").build()),
        Status.Code.INVALID_ARGUMENT,
        "BAD_CURSOR: ");
  }

  @Test
  void hidesDetailsOfADefect() {
    node.breakDown(new IllegalStateException("secret detail of a bug"));
    GetRequest any = GetRequest.newBuilder().setHash("0".repeat(64)).build();

    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(() -> client.get(any))
        .satisfies(failure -> {
          assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INTERNAL);
          assertThat(failure.getStatus().getDescription()).doesNotContain("secret");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"Bearer wrong", "Basic eDp5", ""})
  void requiresTheToken(String authorization) {
    var stranger = withToken(channel, authorization);

    assertFails(
        () -> stranger.submit(submission("x")), Status.Code.UNAUTHENTICATED, "UNAUTHORIZED: ");
    assertFails(
        () -> NodeServiceGrpc.newBlockingStub(channel).submit(submission("x")),
        Status.Code.UNAUTHENTICATED,
        "UNAUTHORIZED: ");
  }

  @Test
  void refusesAForeignAuthority() {
    ManagedChannel foreign = channel("127.0.0.1.nip.io");
    var misled = withToken(foreign, node.apis.token());

    assertFails(
        () -> misled.submit(submission("x")), Status.Code.PERMISSION_DENIED, "WRONG_HOST: ");
  }

  @Test
  void sendsStoredThenNewTransactions() {
    node.deliver("one".getBytes(UTF_8));
    Iterator<SubscribeResponse> all = client.subscribe(SubscribeRequest.getDefaultInstance());

    SubscribeResponse first = all.next();
    assertThat(first.getSequence()).isEqualTo(1);
    assertThat(first.getHash()).isEqualTo(TxId.hash("one".getBytes(UTF_8)).hex());
    assertThat(first.getSize()).isEqualTo(3);
    assertThat(first.getReceivedAt()).isEqualTo(node.receivedAt(1));
    assertThat(first.getFromPeer()).isEqualTo(ApiSamples.OTHER.hex());
    assertThat(first.getData()).isEqualTo(ByteString.copyFromUtf8("one"));
    node.deliver("two".getBytes(UTF_8));
    assertThat(all.next().getSequence()).isEqualTo(2);
  }

  @Test
  void omitsBytesOnRequest() {
    node.deliver("one".getBytes(UTF_8));

    var first = client.subscribe(SubscribeRequest.newBuilder().setWithoutData(true).build()).next();

    assertThat(first.getSize()).isEqualTo(3);
    assertThat(first.getData()).isEqualTo(ByteString.EMPTY);
  }

  @Test
  void refusesInvalidCursors() {
    node.deliver(IntStream.range(0, 10).mapToObj(i -> new byte[] {(byte) i}).toList());
    node.pruneBefore(10);

    assertFails(
        () -> client.subscribe(SubscribeRequest.newBuilder().setAfter(3).build()).next(),
        Status.Code.FAILED_PRECONDITION,
        "CURSOR_TOO_OLD: ");
    assertFails(
        () -> client.subscribe(SubscribeRequest.newBuilder().setAfter(99).build()).next(),
        Status.Code.OUT_OF_RANGE,
        "CURSOR_AHEAD: ");
    assertFails(
        () -> client.subscribe(SubscribeRequest.newBuilder().setAfter(-1).build()).next(),
        Status.Code.INVALID_ARGUMENT,
        "BAD_CURSOR: ");
  }

  /** A reader that requests one message at a time slows the writer down and loses nothing. */
  @Test
  void waitsForASlowReader() throws InterruptedException {
    int many = 40;
    for (int i = 0; i < many; i++) {
      byte[] body = new byte[256 << 10];
      body[0] = (byte) i;
      node.deliver(body);
    }
    Reader reader = new Reader(channel, node.apis.token());

    for (int i = 1; i <= many; i++) {
      reader.call.request(1);
      assertThat(reader.next().getSequence()).isEqualTo(i);
    }

    reader.call.cancel("enough", null);
  }

  @Test
  void detectsADisconnectedReader() {
    Context.CancellableContext reading = Context.current().withCancellation();
    reading.run(() -> client.subscribe(SubscribeRequest.getDefaultInstance()));
    await().atMost(ApiSamples.SOON).until(() -> api.streams() == 1);

    reading.cancel(null);

    await().atMost(ApiSamples.SOON).until(() -> api.streams() == 0);
  }

  /** The reader's window is full, so the writer waits for it and not for the node. */
  @Test
  void detectsADisconnectedSlowReader() throws InterruptedException {
    for (int i = 0; i < 40; i++) {
      byte[] body = new byte[256 << 10];
      body[0] = (byte) i;
      node.deliver(body);
    }
    Reader reader = new Reader(channel, node.apis.token());
    reader.call.request(1);
    reader.next();
    assertThat(api.streams()).isEqualTo(1);

    reader.call.cancel("gone", null);

    await().atMost(ApiSamples.SOON).until(() -> api.streams() == 0);
  }

  @Test
  void refusesStreamsAboveTheLimit() {
    for (int i = 0; i < OpenStreams.MAX; i++) {
      client.subscribe(SubscribeRequest.getDefaultInstance());
    }
    await().atMost(ApiSamples.SOON).until(() -> api.streams() == OpenStreams.MAX);

    assertFails(
        () -> client.subscribe(SubscribeRequest.getDefaultInstance()).next(),
        Status.Code.RESOURCE_EXHAUSTED,
        "TOO_MANY_STREAMS: ");
  }

  @Test
  void endsItsStreamsWhenItCloses() {
    node.deliver("one".getBytes(UTF_8));
    Iterator<SubscribeResponse> all = client.subscribe(SubscribeRequest.getDefaultInstance());
    all.next();

    api.close();

    assertFails(all::next, Status.Code.UNAVAILABLE, "SHUTTING_DOWN: ");
  }

  @Test
  void namesAPortInUse() {
    assertThatExceptionOfType(BindException.class)
        .isThrownBy(() ->
            GrpcApi.open(
                node.services(),
                node.apis.tokens(),
                ApiTestNode.loopback(api.port()),
                new BodyMemory(MAX),
                () -> true))
        .withMessageContaining("127.0.0.1:" + api.port())
        .withMessageContaining("--api-grpc-port");
  }

  /** A subscriber with manual flow control. */
  private static final class Reader extends ClientCall.Listener<SubscribeResponse> {

    private final BlockingQueue<SubscribeResponse> messages = new LinkedBlockingQueue<>();
    private final ClientCall<SubscribeRequest, SubscribeResponse> call;

    Reader(ManagedChannel channel, String token) {
      call = channel.newCall(NodeServiceGrpc.getSubscribeMethod(), CallOptions.DEFAULT);
      call.start(this, Bearer.headers(token));
      call.sendMessage(SubscribeRequest.getDefaultInstance());
      call.halfClose();
    }

    SubscribeResponse next() throws InterruptedException {
      return Objects.requireNonNull(
          messages.poll(ApiSamples.SOON.toSeconds(), TimeUnit.SECONDS), "no message came");
    }

    @Override
    public void onMessage(SubscribeResponse message) {
      messages.add(message);
    }
  }

  /** Connects to loopback, but names this host as the authority. */
  private ManagedChannel channel(String host) {
    return node.apis.channel(
        NettyChannelBuilder.forAddress("127.0.0.1", api.port())
            .overrideAuthority(host + ":" + api.port())
            .maxInboundMessageSize(2 * MAX));
  }

  private static NodeServiceGrpc.NodeServiceBlockingStub withToken(
      ManagedChannel channel, String token) {
    return NodeServiceGrpc.newBlockingStub(channel).withInterceptors(Bearer.of(token));
  }

  private static SubmitRequest submission(String text) {
    return SubmitRequest.newBuilder().setData(ByteString.copyFromUtf8(text)).build();
  }

  private static void assertFails(ThrowingCallable call, Status.Code code, String beginning) {
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(call)
        .satisfies(failure -> {
          assertThat(failure.getStatus().getCode()).isEqualTo(code);
          assertThat(failure.getStatus().getDescription()).startsWith(beginning);
        });
  }
}
