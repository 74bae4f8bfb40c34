package dev.sorcha.peer.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.api.Bearer;
import dev.sorcha.peer.node.store.Delivery;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.released.v1.AcknowledgeRequest;
import dev.sorcha.peer.wire.released.v1.GetNodeRequest;
import dev.sorcha.peer.wire.released.v1.GetRequest;
import dev.sorcha.peer.wire.released.v1.GetStatusRequest;
import dev.sorcha.peer.wire.released.v1.GetStatusResponse;
import dev.sorcha.peer.wire.released.v1.JudgeRequest;
import dev.sorcha.peer.wire.released.v1.ListPeersRequest;
import dev.sorcha.peer.wire.released.v1.ListQueueRequest;
import dev.sorcha.peer.wire.released.v1.ListSubscribersRequest;
import dev.sorcha.peer.wire.released.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.released.v1.RemoveSubscriberRequest;
import dev.sorcha.peer.wire.released.v1.SubmitRequest;
import dev.sorcha.peer.wire.released.v1.SubmitResponse;
import dev.sorcha.peer.wire.released.v1.SubscribeRequest;
import dev.sorcha.peer.wire.released.v1.SubscribeResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A program written against version 0.1.0 of commit 0fdb649. It uses only what the documents of
 * that commit promise, and works with every later version: its calls and expectations never change.
 */
@Timeout(120)
@Tag("system")
final class ReleasedProgramIT {

  private static final Duration SOON = Duration.ofSeconds(60);
  private static final byte[] ORDER = "order 1".getBytes(UTF_8);
  private static final String HASH = TxId.hash(ORDER).hex();

  @TempDir static Path root;
  private static LocalNodes nodes;
  private static PeerNode alder;
  private static PeerNode birch;
  private static final BlockingQueue<Delivery> HEARD = new LinkedBlockingQueue<>();

  @BeforeAll
  static void begin() throws Exception {
    nodes = new LocalNodes(root);
    alder = nodes.start("alder", changes -> {});
    birch =
        nodes.start(
            "birch", changes -> changes.bootstrap = LocalNodes.at(alder.peerAddress().port()));
    await().atMost(SOON).until(() -> alder.status().get().reachable() == 1);
    birch.onDelivered(HEARD::addAll);
    assertThat(alder.submit(Transaction.of(ORDER)).get(60, TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            Report.Accepted.class,
            accepted -> {
              assertThat(accepted.id().hex()).isEqualTo(HASH);
              assertThat(accepted.sequence()).isEqualTo(1);
              assertThat(accepted.already()).isFalse();
            });
  }

  @AfterAll
  static void end() {
    nodes.close();
  }

  @Test
  void embeddedNodeDeliversAndReports() throws Exception {
    Delivery delivered = HEARD.poll(60, TimeUnit.SECONDS);
    assertThat(delivered.sequence()).isPositive();
    assertThat(delivered.sizeBytes()).isEqualTo(ORDER.length);
    assertThat(delivered.from()).contains(alder.id());
    assertThat(birch.find(delivered.id()).orElseThrow().bytes()).isEqualTo(ORDER);

    TxId id = delivered.id();
    await().atMost(SOON).until(() -> alder.statusOf(id).get().stage() == Report.Stage.IN_CUSTODY);
    Report.TransactionStatus status = alder.statusOf(id).get();
    assertThat(status.held()).isTrue();
    assertThat(status.inOutbox()).isFalse();
    assertThat(status.custody()).isEqualTo(1);
    assertThat(status.reached()).isEqualTo(1);

    NodeStatus node = alder.status().get();
    assertThat(node.self()).isEqualTo(alder.id());
    assertThat(node.outbox()).isZero();
    assertThat(node.peers()).singleElement().matches(peer -> peer.info().id().equals(birch.id()));
    assertThat(alder.traffic().receivedBytes()).isPositive();
    assertThat(alder.abusiveConnections()).isZero();
    assertThat(alder.dashboard()).isPresent();
    assertThat(alder.signInLink()).isPresent();
    assertThat(alder.telemetry()).isPresent();
    assertThat(alder.failure()).isEmpty();
    assertThat(alder.leftByDrain()).isEmpty();
  }

  @Test
  void embeddedNodeStopsWhenItIsClosed() throws Exception {
    PeerNode cedar = nodes.start("cedar", changes -> {});
    assertThat(cedar.name()).isEqualTo("cedar");
    cedar.close();
    cedar.awaitStop();
    assertThat(cedar.submit(Transaction.of(ORDER)))
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(IllegalStateException.class)
        .withMessageContaining("the node has stopped");
  }

  /** Calls the API like a program with the JDK's default client, which offers HTTP/2. */
  private static ApiClient api(HttpClient http) throws Exception {
    return ApiClient.ofNode(alder.api().orElseThrow(), root.resolve("alder")).over(http);
  }

  /** Each answer has its schema and these members. */
  @ParameterizedTest(name = "{0} {1}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST   | /transactions                          | order 1           | 200 | submit/v1 | hash sequence already
          GET    | /transactions/HASH/status              |                   | 200 | transaction-status/v1 | hash held inOutbox custody attempts stage acceptedAt releasedAt nextAttempt reason announced fetched echoes reachable reached peers transfer verdicts
          GET    | /transactions/HASH/trace               |                   | 200 | trace/v1 | hash node name held here steps more peers partitionSigns
          GET    | /transactions/HASH/hops                |                   | 200 | hops/v1 | hash hops silent
          GET    | /queue?after=0&limit=200               |                   | 200 | queue/v1 |
          GET    | /dead-letters?reason=larger&after=0    |                   | 200 | dead-letters/v1 | total deadLetters next
          POST   | /dead-letters/retry                    | {"all":true}      | 200 | |
          GET    | /subscribers                           |                   | 200 | subscribers/v1 | lastSequence subscribers
          GET    | /status                                |                   | 200 | | state stateReason roles startedAt peersKnown peersReachable network discovery verdict summary findings
          GET    | /health                                |                   | 200 | health/v1 | verdict summary findings
          GET    | /log-level                             |                   | 200 | log-level/v1 | level usual until
          POST   | /log-level                             | {"level":"info","seconds":300} | 200 | log-level/v1 | level usual until
          GET    | /metrics                               |                   | 200 | metrics/v1 |
          GET    | /events?limit=50                       |                   | 200 | events/v1 | events last newest
          GET    | /peers?state=online&limit=50           |                   | 200 | peers/v1 | total failureThreshold peers next
          POST   | /peers/refresh                         |                   | 202 | peers-refresh/v1 | checks bootstrapDials
          POST   | /peers/BIRCH/ping                      |                   | 200 | ping/v1 | id reply latencyMs path
          GET    | /bans                                  |                   | 200 | bans/v1 | bans
          GET    | /address                               |                   | 200 | address/v1 | advertised verdict advice fix good sources dialBacks asking
          POST   | /sign-in-links                         |                   | 201 | sign-in-link/v1 | url
          GET    | /history?step=second                   |                   | 200 | |
          GET    | /config                                |                   | 200 | |
          GET    | /scoreboard                            |                   | 200 | |
          GET    | /transactions/0000000000000000000000000000000000000000000000000000000000000000 | | 404 | |
          """)
  void httpAnswersHaveTheirMembers(
      String method, String path, String body, int status, String schema, String members)
      throws Exception {
    String route = path.replace("HASH", HASH).replace("BIRCH", birch.id().hex());
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> answer = api(http).call(method, route, body == null ? "" : body);

      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
      JsonNode json = JsonMapper.shared().readTree(answer.body());
      if (schema != null) {
        assertThat(json.path("schema").asString()).isEqualTo(schema);
      }
      if (members != null) {
        assertThat(json.propertyNames()).contains(members.split(" "));
      }
    }
  }

  @Test
  void httpStreamGoesOnAfterTheAcknowledgedTransaction() throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      ApiClient api = api(http);
      assertThat(api.get("/transactions/" + HASH, BodyHandlers.ofByteArray()).body())
          .isEqualTo(ORDER);
      var opened =
          api.get("/transactions/stream?subscriber=billing&after=0", BodyHandlers.ofInputStream());
      try (BufferedReader lines = new BufferedReader(new InputStreamReader(opened.body(), UTF_8))) {
        List<String> event = lines.lines().filter(line -> line.matches("\\w.*")).limit(3).toList();
        assertThat(event.get(0)).isEqualTo("id: 1");
        assertThat(event.get(1)).isEqualTo("event: transaction");
        assertThat(event.get(2))
            .startsWith("data: {")
            .contains("\"sequence\":1", HASH, "\"size\":7");
      }
      for (String[] call :
          new String[][] {
            {"ack", "{\"sequence\":1}", "\"schema\":\"acknowledgement/v1\"", "\"acknowledged\":1"},
            {
              "verdicts",
              "{\"hash\":\"" + HASH + "\",\"accepted\":false,\"reason\":\"no such account\"}",
              "\"schema\":\"verdict/v1\"",
              "\"rejected\":true"
            }
          }) {
        assertThat(api.post("/subscribers/billing/" + call[0], call[1]).body())
            .contains(call[2], call[3]);
      }
      assertThat(api.send(api.request("/subscribers/billing").DELETE()).statusCode())
          .isEqualTo(200);
    }
  }

  @Test
  void grpcClientSubmitsAndSubscribes() throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", birch.apiGrpcPort().orElseThrow())
            .usePlaintext()
            .intercept(Bearer.of(ApiClient.token(root.resolve("birch"))))
            .build();
    try {
      var node = NodeServiceGrpc.newBlockingStub(channel).withDeadlineAfter(SOON);
      ByteString order = ByteString.copyFromUtf8("order by gRPC");
      SubmitResponse submitted = node.submit(SubmitRequest.newBuilder().setData(order).build());
      assertThat(submitted.getHash()).isEqualTo(TxId.hash(order.toByteArray()).hex());
      assertThat(submitted.getAlready()).isFalse();
      assertThat(node.get(GetRequest.newBuilder().setHash(submitted.getHash()).build()).getData())
          .isEqualTo(order);
      GetStatusResponse status =
          node.getStatus(GetStatusRequest.newBuilder().setHash(submitted.getHash()).build());
      assertThat(status.getHeld()).isTrue();
      assertThat(status.getReachable()).isEqualTo(1);

      Iterator<SubscribeResponse> stream =
          node.subscribe(SubscribeRequest.newBuilder().setSubscriber("audit").setAfter(0).build());
      SubscribeResponse delivery = stream.next();
      while (!delivery.getHash().equals(submitted.getHash())) {
        delivery = stream.next();
      }
      assertThat(delivery.getData()).isEqualTo(order);
      assertThat(delivery.getSequence()).isEqualTo(submitted.getSequence());
      assertThat(delivery.getFromPeer()).isEmpty();
      assertThat(
              node.acknowledge(
                      AcknowledgeRequest.newBuilder()
                          .setSubscriber("audit")
                          .setSequence(delivery.getSequence())
                          .build())
                  .getAcknowledged())
          .isEqualTo(delivery.getSequence());
      assertThat(
              node.judge(
                      JudgeRequest.newBuilder()
                          .setSubscriber("audit")
                          .setHash(submitted.getHash())
                          .setAccepted(true)
                          .build())
                  .getRejected())
          .isFalse();
      assertThat(
              node.listSubscribers(ListSubscribersRequest.getDefaultInstance())
                  .getSubscribersList())
          .singleElement()
          .matches(subscriber -> subscriber.getName().equals("audit") && subscriber.getStreaming());
      var _ = node.removeSubscriber(RemoveSubscriberRequest.newBuilder().setName("audit").build());

      assertThat(node.getNode(GetNodeRequest.getDefaultInstance()).getId())
          .isEqualTo(birch.id().hex());
      assertThat(node.listPeers(ListPeersRequest.getDefaultInstance()).getPeersList())
          .singleElement()
          .matches(
              peer -> peer.getId().equals(alder.id().hex()) && peer.getState().equals("online"));
      assertThat(node.listQueue(ListQueueRequest.getDefaultInstance()).getCapacity()).isPositive();
    } finally {
      channel.shutdownNow();
    }
  }

  /** Each command ends with this exit code, and its output matches somewhere. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          submit FILE                                  | 0 | ^HASH  1  already\\n$
          submit FILE --output json                    | 0 | ^\\{"schema":"submit/v1","already":true,"hash":"HASH","sequence":1}\\n$
          submit FILE --wait all                       | 0 | HASH
          watch --after 0 --count 1                    | 0 | ^1  HASH  7  local\\n$
          watch --after 0 --count 1 --raw              | 0 | ^order 1$
          watch --after 0 --count 1 --output json      | 0 | ^\\{"schema":"watch/v1","from":"","hash":"HASH","receivedAt":\\d+,"sequence":1,"size":7}\\n$
          tx HASH                                      | 0 | HASH
          trace HASH                                   | 0 | alder
          status                                       | 0 | alder
          status --output json                         | 0 | "state" ?: ?"online"
          peers --quiet --state online                 | 0 | ^BIRCH\\n$
          peers --wide --state failing                 | 0 |
          peers --output csv                           | 0 | ^id,address,state,path,
          peers refresh                                | 0 | started
          peers rm ffffff                              | 4 |
          ping BIRCH -c 1 --require stream             | 0 | reply from
          queue                                        | 0 |
          dead                                         | 0 |
          dead export                                  | 0 | ^$
          dead retry --reason larger                   | 0 |
          subscribers                                  | 0 |
          subscribers rm nobody                        | 4 |
          health                                       | 0 |
          health --probe                               | 0 |
          health --nagios                              | 0 |
          explain net.offline                          | 0 | No peer can be reached
          events --kind error --limit 5 --output json  | 0 |
          log-level info                               | 0 | info
          dashboard                                    | 0 | http://127.0.0.1:\\d+/admin/peers#sign-in=
          top --count 1                                | 0 | alder
          """)
  void commandsKeepTheirOutput(String command, int exitCode, String output) throws Exception {
    Path file = Files.write(root.resolve("order"), ORDER);
    String[] arguments = named(command).replace("FILE", file.toString()).split(" ");

    CommandRun run =
        command.startsWith("explain") ? CommandRun.of(arguments) : nodes.run("alder", arguments);

    assertThat(run.exitCode()).as(run.err() + run.out()).isEqualTo(exitCode);
    if (output != null) {
      assertThat(run.out()).containsPattern(named(output));
    }
  }

  private static String named(String text) {
    return text.replace("HASH", HASH).replace("BIRCH", birch.id().hex());
  }
}
