package durable;

import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.wire.node.v1.GetNodeRequest;
import dev.sorcha.peer.wire.node.v1.GetNodeResponse;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitBatchRequest;
import dev.sorcha.peer.wire.node.v1.SubmitBatchResponse;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import dev.sorcha.peer.wire.node.v1.SubmitStreamResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeBatchResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A private network of three nodes, with submissions at the first and a subscription at the second.
 *
 * <p>{@code accept} waits for the disk of the first node, {@code two-copies} for one more, {@code
 * custody} for all three. These send batches over a stream, the fastest way to submit. With the
 * prefix {@code stream-} each message is a request on a stream, with {@code call-} a gRPC call of
 * its own, and with {@code http-} an HTTP request.
 */
final class Sorcha implements Target {

  private static final int PORT = 24101;

  /** Bytes that may wait in the client before the stream counts as pushing back. */
  private static final int STREAM_BUFFER_BYTES = 1 << 20;

  private static final int MAX_BATCH = 256;

  private final boolean usesLibrary;
  private final Path dir;
  private final String program;
  private final Path config;
  private final Map<String, String> environment;
  private final List<List<String>> commands = new ArrayList<>();
  private final List<Server> servers = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<NodeServiceGrpc.NodeServiceBlockingStub> nodes = new ArrayList<>();
  private final List<NodeServiceGrpc.NodeServiceStub> stubs = new ArrayList<>();
  private final ScheduledExecutorService timer =
      new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final AtomicLong refusals = new AtomicLong();
  private final Queue<Submission> streamed = new ConcurrentLinkedQueue<>();
  private final Queue<Submission> batched = new ConcurrentLinkedQueue<>();
  private final SubmitBatchRequest.Builder batch = SubmitBatchRequest.newBuilder();
  private ClientCallStreamObserver<SubmitRequest> stream;
  private ClientCallStreamObserver<SubmitBatchRequest> batches;
  private NodeServiceGrpc.NodeServiceStub submits;
  private SorchaLibrary library;
  private Sink consumer;
  private AutoCloseable reading = () -> {};
  private String readingFor;
  private String token = "";

  /** A message that waits for its response. */
  private record Submission(int copies, byte[] body, Ack ack) {

    SubmitRequest request() {
      return SubmitRequest.newBuilder()
          .setData(UnsafeByteOperations.unsafeWrap(body))
          .setCopies(copies)
          .build();
    }

    void done(SubmitResponse answer) {
      boolean isReached = copies == 0 || answer.getReached();
      ack.done(isReached ? null : new IOException("too few copies after 20 s"));
    }
  }

  /**
   * @param usesLibrary whether loads are messages in topics, unless their prefix says otherwise
   * @param program start script
   * @param environment variables of the first node
   */
  Sorcha(
      Path dir, String program, Path config, Map<String, String> environment, boolean usesLibrary) {
    this.usesLibrary = usesLibrary;
    this.dir = dir;
    this.program = program;
    this.config = config;
    this.environment = environment;
  }

  @Override
  public void start(Sink sink) throws Exception {
    String founder = "--data-dir=" + dir.resolve("n0/data");
    Server.run(dir, List.of(program, "network", "create", "bench", founder));
    String invitation = "";
    for (int i = 0; i < 3; i++) {
      int port = PORT + 10 * i;
      Path own = dir.resolve("n" + i);
      Path data = dataFolder(i);
      List<String> command =
          new ArrayList<>(
              List.of(
                  program,
                  "run",
                  "--name=n" + i,
                  "--data-dir=" + data,
                  "--config=" + config,
                  "--port=" + port,
                  "--api-port=" + (port + 1),
                  "--telemetry-port=" + (port + 2),
                  "--api-grpc-port=" + (port + 3)));
      commands.add(List.copyOf(command));
      if (i > 0) {
        command.add("--join=" + invitation);
      }
      Server server = Server.start("n" + i, own, environmentOf(i), command);
      servers.add(server);
      awaitReady(server, own.resolve("log"));
      connect(i, port, Files.readString(data.resolve("api.token")).strip(), sink);
      if (i == 0) {
        invitation =
            Server.run(
                dir,
                List.of(
                    program,
                    "network",
                    "invite",
                    founder,
                    "--name=member",
                    "--uses=2",
                    "--address=127.0.0.1:" + PORT));
      }
    }
    awaitLinks();
  }

  Path dataFolder(int node) {
    return dir.resolve("n" + node).resolve("data");
  }

  private Map<String, String> environmentOf(int node) {
    return node == 0 ? environment : Map.of();
  }

  /** Starts a killed node again. Its streams stay closed, but {@link #status} works. */
  void restart(int node) throws Exception {
    Path own = dir.resolve("n" + node);
    servers.set(node, Server.start("n" + node, own, environmentOf(node), commands.get(node)));
    awaitReady(servers.get(node), own.resolve("log"));
    channels.get(node).resetConnectBackoff();
  }

  GetNodeResponse status(int node) {
    return nodes
        .get(node)
        .withWaitForReady()
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .getNode(GetNodeRequest.getDefaultInstance());
  }

  /** Reads a node's deliveries from the beginning, until the caller closes the result. */
  AutoCloseable read(int node, Sink sink) {
    return read(node, 0, sink);
  }

  private AutoCloseable read(int node, long after, Sink sink) {
    var context = Context.current().withCancellation();
    context.run(() -> subscribe(stubs.get(node), after, sink));
    return context;
  }

  /** Lets the consumer use the same interface as the producer. */
  @Override
  public void prepare(Load load) throws Exception {
    String prefix = prefixOf(load);
    if (usesLibrary && !prefix.equals(readingFor)) {
      stopReading();
      reading =
          switch (prefix) {
            case Load.GRPC -> read(1, status(1).getLastSequence(), consumer);
            case Load.JAVA -> library.readTransactions(consumer);
            default -> library.readMessages(consumer);
          };
      readingFor = prefix;
    }
  }

  private static String prefixOf(Load load) {
    return load.how().startsWith(Load.GRPC)
        ? Load.GRPC
        : load.how().startsWith(Load.JAVA) ? Load.JAVA : "";
  }

  void stopReading() throws Exception {
    reading.close();
    reading = () -> {};
    readingFor = null;
  }

  private void connect(int node, int port, String secret, Sink sink) throws IOException {
    Metadata metadata = new Metadata();
    metadata.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + secret);
    ManagedChannel channel = Grpc.channel(port + 3);
    channels.add(channel);
    var headers = MetadataUtils.newAttachHeadersInterceptor(metadata);
    nodes.add(NodeServiceGrpc.newBlockingStub(channel).withInterceptors(headers));
    var stub = NodeServiceGrpc.newStub(channel).withInterceptors(headers);
    stubs.add(stub);
    if (node == 0) {
      token = secret;
      submits = stub.withOnReadyThreshold(STREAM_BUFFER_BYTES);
      stream = (ClientCallStreamObserver<SubmitRequest>) submits.submitStream(new Responses());
      batches =
          (ClientCallStreamObserver<SubmitBatchRequest>)
              submits.submitBatches(new BatchResponses());
    } else if (node == 1 && usesLibrary) {
      library = new SorchaLibrary(dataFolder(0), dataFolder(1));
      consumer = sink;
    } else if (node == 1) {
      subscribe(stub, 0, sink);
    }
  }

  private static void awaitReady(Server server, Path log) throws Exception {
    for (int tries = 0; tries < 6_000 && server.isAlive(); tries++) {
      if (Files.readString(log).lines().anyMatch(line -> line.startsWith("ready"))) {
        return;
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("the node does not start, see " + log);
  }

  private void awaitLinks() throws Exception {
    for (int tries = 0; tries < 300; tries++) {
      int linked = 0;
      for (var node : nodes) {
        linked +=
            node.getNode(GetNodeRequest.getDefaultInstance()).getPeersReachable() == 2 ? 1 : 0;
      }
      if (linked == 3) {
        return;
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("the nodes have no links after 30 s");
  }

  private static void subscribe(NodeServiceGrpc.NodeServiceStub node, long after, Sink sink) {
    node.subscribeBatches(
        SubscribeRequest.newBuilder().setAfter(after).build(),
        new Grpc.Incoming<SubscribeBatchResponse>("subscription") {
          @Override
          public void onNext(SubscribeBatchResponse response) {
            for (SubscribeResponse delivery : response.getDeliveriesList()) {
              sink.got(delivery.getData().asReadOnlyByteBuffer(), delivery.getSequence());
            }
          }
        });
  }

  @Override
  public List<Server> servers() {
    return servers;
  }

  @Override
  public String facts() throws IOException {
    boolean hasCache =
        Files.readString(Path.of("/proc/" + servers.getFirst().pid() + "/maps")).contains(".aot");
    return "sorcha-peer %s %s its trained start-up cache; submissions n0, subscription n1"
        .formatted(node().getVersion(), hasCache ? "with" : "WITHOUT");
  }

  private GetNodeResponse node() {
    return nodes.get(0).getNode(GetNodeRequest.getDefaultInstance());
  }

  @Override
  public void publish(Load load, byte[] body, Ack ack) {
    String how = load.how();
    int copies = how.endsWith("custody") ? 3 : how.endsWith("two-copies") ? 2 : 0;
    Submission submission = new Submission(copies, body, ack);
    if (usesLibrary && how.startsWith(Load.JAVA)) {
      library.submit(copies, body, ack);
    } else if (usesLibrary && !how.startsWith(Load.GRPC)) {
      library.publish(load, copies, body, ack);
    } else if (how.startsWith("http")) {
      post(copies, body, ack);
    } else if (how.startsWith("call-")) {
      call(submission);
    } else if (how.startsWith("stream-")) {
      stream(submission);
    } else {
      addToBatch(submission);
    }
  }

  @Override
  public boolean isReady() {
    return stream.isReady() && batches.isReady();
  }

  @Override
  public void killThirdServer() throws InterruptedException {
    servers.getLast().kill();
  }

  private synchronized void stream(Submission submission) {
    streamed.add(submission);
    stream.onNext(submission.request());
  }

  private synchronized void addToBatch(Submission submission) {
    if (batch.getCopies() != submission.copies() || batch.getDataCount() == MAX_BATCH) {
      flush();
    }
    batched.add(submission);
    batch
        .setCopies(submission.copies())
        .addData(UnsafeByteOperations.unsafeWrap(submission.body()));
  }

  @Override
  public synchronized void flush() {
    if (batch.getDataCount() > 0) {
      batches.onNext(batch.build());
      batch.clearData();
    }
  }

  private final class Responses extends Grpc.Incoming<SubmitStreamResponse> {

    Responses() {
      super("submissions");
    }

    @Override
    public void onNext(SubmitStreamResponse response) {
      onResult(streamed.remove(), response, Sorcha.this::stream);
    }
  }

  private final class BatchResponses extends Grpc.Incoming<SubmitBatchResponse> {

    BatchResponses() {
      super("batches");
    }

    @Override
    public void onNext(SubmitBatchResponse response) {
      for (SubmitStreamResponse result : response.getResultsList()) {
        onResult(batched.remove(), result, this::resend);
      }
    }

    private void resend(Submission submission) {
      addToBatch(submission);
      flush();
    }
  }

  /** Results arrive in the order of the submissions. */
  private void onResult(
      Submission submission, SubmitStreamResponse result, Consumer<Submission> resend) {
    if (result.hasAccepted()) {
      submission.done(result.getAccepted());
    } else if (result.getRefused().getCode().equals("QUEUE_FULL")) {
      again(() -> resend.accept(submission));
    } else {
      submission.ack().done(new IOException(result.getRefused().getDetail()));
    }
  }

  private void call(Submission submission) {
    submits.submit(
        submission.request(),
        new StreamObserver<SubmitResponse>() {
          @Override
          public void onNext(SubmitResponse answer) {
            submission.done(answer);
          }

          @Override
          public void onError(Throwable failure) {
            if (Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED) {
              again(() -> call(submission));
            } else {
              submission.ack().done(failure);
            }
          }

          @Override
          public void onCompleted() {}
        });
  }

  private void post(int copies, byte[] body, Ack ack) {
    String query = copies == 0 ? "" : "?wait=custody&copies=" + copies;
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + (PORT + 1) + "/api/v1/transactions" + query))
            .header("Authorization", "Bearer " + token)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .whenComplete((answer, failure) -> {
          if (failure != null) {
            ack.done(failure);
          } else if (answer.statusCode() == 429) {
            again(() -> post(copies, body, ack));
          } else {
            boolean isDone =
                answer.statusCode() == 202 && !answer.body().contains("\"reached\":false");
            ack.done(isDone ? null : new IOException(answer.statusCode() + answer.body()));
          }
        });
  }

  /** The outbox was full, and nothing was kept. */
  private void again(Runnable submission) {
    refusals.incrementAndGet();
    timer.schedule(submission, 100, TimeUnit.MILLISECONDS);
  }

  @Override
  public void settle() throws Exception {
    // While a node is down, the outbox keeps its transactions.
    for (int tries = 0;
        tries < 60 && servers.getLast().isAlive() && node().getOutbox() > 0;
        tries++) {
      Thread.sleep(50);
    }
  }

  @Override
  public long refusals() {
    return refusals.getAndSet(0);
  }

  @Override
  public void close() throws Exception {
    if (library != null) {
      library.close();
    }
    timer.shutdownNow();
    http.shutdownNow();
    channels.forEach(ManagedChannel::shutdownNow);
    for (Server server : servers) {
      // A recording is written only in an orderly shutdown.
      if (environment.isEmpty()) {
        server.kill();
      } else {
        server.stop();
      }
    }
  }
}
