package dev.sorcha.peer.node;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.net.peerport.RawHttp2;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import dev.sorcha.peer.wire.node.v1.SubmitStreamResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Applications of the same machine that occupy the memory of a node: they never complete a request,
 * and never read an answer. Each sends a byte now and then, so that its connection stays open.
 */
final class SlowApplications implements AutoCloseable {

  /** Streams of submissions that take a quarter of the places for callers that wait for copies. */
  private static final int WAITING_STREAMS = 4;

  /** Connections with more waiting calls than the memory for messages has room for. */
  private static final int WAITING_CONNECTIONS = 88;

  private static final int CALLS_PER_CONNECTION = 100;

  /** A call waits for copies for this many pauses. */
  private static final int PAUSES_PER_WAIT = 4;

  /** Incomplete calls that begin again after each pause. */
  private static final int RENEWED = 12;

  private static final int BODY = 900_000;
  private static final long PAUSE_MILLIS = 5_000;

  private final URI http;
  private final String grpc;
  private final String token;
  private final ManagedChannel channel;
  private final NodeServiceGrpc.NodeServiceStub stub;
  private final IntFunction<byte[]> queued;
  private final List<RawHttp2> waiting = new ArrayList<>();
  private final List<RawHttp2> connections = new ArrayList<>();

  /** Requests over HTTP that go on. */
  private final List<Request> requests = new ArrayList<>();

  /** Streams of submissions that are not open. The node ends one for which it has no memory. */
  private final AtomicInteger missingStreams = new AtomicInteger(WAITING_STREAMS);

  private final Thread thread;

  /**
   * @param queued bodies in the outbox, by number
   */
  SlowApplications(NodeProcess node, long largeSequence, IntFunction<byte[]> queued)
      throws Exception {
    this.queued = queued;
    http = URI.create(node.api());
    grpc = node.grpcApi();
    token = node.token();
    channel = NettyChannelBuilder.forTarget(grpc).usePlaintext().build();
    stub =
        NodeServiceGrpc.newStub(channel)
            .withMaxInboundMessageSize(64 << 20)
            .withInterceptors(Bearer.of(token));
    SubmitRequest part =
        SubmitRequest.newBuilder().setData(ByteString.copyFrom(new byte[BODY])).build();
    for (int i = 0; i < 4; i++) {
      StreamObserver<SubmitRequest> parts =
          stub.submitParts(new Deaf<SubmitRequest, SubmitResponse>());
      parts.onNext(part);
      parts.onNext(part);
    }

    // They have begun before the memory for bodies is in use.
    TimeUnit.SECONDS.sleep(2);
    openMissingStreams();
    for (int i = 0; i < 15 - WAITING_STREAMS; i++) {
      // The large body in one message, or only headers.
      stub.subscribe(
          SubscribeRequest.newBuilder().setAfter(largeSequence - 1).setWithoutData(i > 2).build(),
          new Deaf<>());
    }
    for (int i = 0; i < 200 - WAITING_CONNECTIONS; i++) {
      connections.add(incompleteCall(i < 75 ? BODY : 100));
    }
    for (int i = 0; i < 15; i++) {
      requests.add(new Request("GET /api/v1/events/stream", 0, 0));
    }
    for (int i = 0; i < 4; i++) {
      requests.add(new Request("POST /api/v1/transactions", 3_000_000, 2_000_000));
    }
    for (int i = 0; i < 16; i++) {
      requests.add(new Request("POST /api/v1/transactions", 1_000_000, BODY));
    }
    requests.add(new Request("POST /api/v1/transactions/import", 1_000_000, 1));
    requests.add(new Request("POST /api/v1/transactions/bundle", 1_000_000, 1));
    for (int i = 0; i < 163; i++) {
      requests.add(new Request("POST /api/v1/transactions", 60_000, 50_000));
    }
    for (int i = 0; i < WAITING_CONNECTIONS; i++) {
      waiting.add(waitingCalls(i));
    }
    thread = Thread.ofPlatform().daemon().name("slow applications").start(this::run);
  }

  private void openMissingStreams() {
    for (int i = missingStreams.getAndSet(0); i > 0; i--) {
      var _ = stub.submitStream(new WaitingForCopies());
    }
  }

  /** Submits queued transactions again in single calls, which wait for copies that never come. */
  private RawHttp2 waitingCalls(int number) throws IOException {
    URI at = URI.create("http://" + grpc);
    RawHttp2 connection = RawHttp2.plain(at.getHost(), at.getPort());
    for (int i = 0; i < CALLS_PER_CONNECTION; i++) {
      ByteString body = ByteString.copyFrom(queued.apply(number * CALLS_PER_CONNECTION + i));
      byte[] request = SubmitRequest.newBuilder().setData(body).setCopies(3).build().toByteArray();
      int stream = 2 * i + 1;
      connection.frame(
          RawHttp2.HEADERS,
          RawHttp2.END_HEADERS,
          stream,
          RawHttp2.call("/sorcha.peer.node.v1.NodeService/Submit", grpc, token));
      connection.frame(
          RawHttp2.DATA,
          RawHttp2.END_STREAM,
          stream,
          ByteBuffer.allocate(5 + request.length)
              .put((byte) 0)
              .putInt(request.length)
              .put(request)
              .array());
    }
    return connection;
  }

  /** Sends a message without its last bytes. */
  private RawHttp2 incompleteCall(int bytes) throws IOException {
    URI at = URI.create("http://" + grpc);
    RawHttp2 connection = RawHttp2.plain(at.getHost(), at.getPort());
    connection.frame(
        RawHttp2.HEADERS,
        RawHttp2.END_HEADERS,
        1,
        RawHttp2.call("/sorcha.peer.node.v1.NodeService/Submit", grpc, token));
    connection.frame(
        RawHttp2.DATA, 0, 1, ByteBuffer.allocate(5).put((byte) 0).putInt(bytes + 100).array());
    for (int sent = 0; sent < bytes; sent += 10_000) {
      connection.frame(RawHttp2.DATA, 0, 1, new byte[Math.min(10_000, bytes - sent)]);
    }
    return connection;
  }

  /** A request that is repeated whenever the node ends it. */
  private final class Request {

    private final String line;
    private final int announced;
    private final int sent;
    private Socket socket;

    Request(String line, int announced, int sent) throws IOException {
      this.line = line;
      this.announced = announced;
      this.sent = sent;
      this.socket = begun();
    }

    private Socket begun() throws IOException {
      Socket begun = new Socket(http.getHost(), http.getPort());
      String head =
          "%s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n"
              .formatted(line, http.getAuthority(), token, announced);
      begun.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      // The node reads only as much as it has room for.
      Thread.ofVirtual().start(() -> send(begun, new byte[sent]));
      return begun;
    }

    private static void send(Socket to, byte[] bytes) {
      try {
        to.getOutputStream().write(bytes);
      } catch (IOException ended) {
        return;
      }
    }

    void goOn() throws IOException {
      if (announced > 0 && socket.getInputStream().available() > 0) {
        socket.close();
        socket = begun();
      } else if (announced > 0) {
        Thread.ofVirtual().start(() -> send(socket, new byte[1]));
      }
    }
  }

  private void run() {
    try {
      for (int pauses = 1; true; pauses++) {
        Thread.sleep(PAUSE_MILLIS);
        openMissingStreams();
        for (int i = 0; pauses % PAUSES_PER_WAIT == 0 && i < WAITING_CONNECTIONS; i++) {
          waiting.get(i).close();
          waiting.set(i, waitingCalls(i));
        }
        for (Request request : requests) {
          request.goOn();
        }
        // They take the memory that ended calls and requests have returned.
        for (int i = 0; i < RENEWED; i++) {
          connections.get(i).close();
          connections.set(i, incompleteCall(BODY));
        }
      }
    } catch (IOException | InterruptedException over) {
      return;
    }
  }

  /** Submits queued transactions again, and waits for copies that never come. */
  private final class WaitingForCopies
      implements ClientResponseObserver<SubmitRequest, SubmitStreamResponse> {

    private int sent;

    @Override
    public void beforeStart(ClientCallStreamObserver<SubmitRequest> call) {
      call.setOnReadyHandler(() -> {
        while (call.isReady()) {
          ByteString body = ByteString.copyFrom(queued.apply(sent++));
          call.onNext(SubmitRequest.newBuilder().setData(body).setCopies(3).build());
        }
      });
    }

    @Override
    public void onNext(SubmitStreamResponse answer) {}

    @Override
    public void onError(Throwable ended) {
      missingStreams.incrementAndGet();
    }

    @Override
    public void onCompleted() {}
  }

  /** Opens a call and reads nothing. */
  private static final class Deaf<Q, A> implements ClientResponseObserver<Q, A> {

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> call) {
      call.disableAutoRequestWithInitial(0);
    }

    @Override
    public void onNext(A answer) {}

    @Override
    public void onError(Throwable ended) {}

    @Override
    public void onCompleted() {}
  }

  @Override
  public void close() throws IOException {
    thread.interrupt();
    Uninterruptibles.joinUninterruptibly(thread, Duration.ofMillis(PAUSE_MILLIS));
    for (Request request : requests) {
      request.socket.close();
    }
    for (RawHttp2 connection : connections) {
      connection.close();
    }
    for (RawHttp2 connection : waiting) {
      connection.close();
    }
    channel.shutdownNow();
  }
}
