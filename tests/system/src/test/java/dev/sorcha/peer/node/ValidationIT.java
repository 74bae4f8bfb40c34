package dev.sorcha.peer.node;

import static dev.sorcha.peer.node.HttpValidator.REASON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.HttpValidator.Outcome;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.OpenSsl;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes and validators, through each failure that the manual lists. */
@Tag("system")
@Timeout(240)
final class ValidationIT {

  private static final int LARGE = (1 << 20) + 100;
  private static final Transaction VALID = tx("valid");
  private static final Transaction FORGED = tx("forged");

  @TempDir private Path root;

  private final List<HttpValidator> validators = new ArrayList<>();
  private Nodes nodes;

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @AfterEach
  void end() {
    nodes.close();
    validators.forEach(HttpValidator::close);
  }

  /** The control does not validate, and has its own link to the sender. */
  @Test
  void noForgeryOfASpecificationOnlyPeerPassesAValidatingNode() throws Exception {
    assumeTrue(OpenSsl.isThere(), "openssl was not found: leaving out the legacy peer");
    PeerNode guard = start("guard", true);
    PeerNode behind = start("behind", false, guard);
    PeerNode control = start("control", false);
    HttpValidator validator = validate(guard, HttpValidator::honestly);
    Nodes.awaitReachable(1, guard, behind);
    List<Transaction> valid = withLarge("valid", 20);
    List<Transaction> forged = withLarge("forged", 20);

    try (var sender = new LegacyPeer(root.resolve("sender"), guard.peerAddress());
        var listener = new LegacyPeer(root.resolve("listener"), guard.peerAddress());
        var second = new LegacyPeer(root.resolve("second"), control.peerAddress())) {
      Stream.of(sender, listener, second).forEach(LegacyPeer::register);
      for (int i = 0; i < valid.size(); i++) {
        for (Transaction next : List.of(forged.get(i), valid.get(i))) {
          sender.announce(next.bytes());
          second.announce(next.bytes());
        }
      }

      valid.forEach(it -> Nodes.awaitHeld(it, guard, behind, control));
      forged.forEach(it -> Nodes.awaitHeld(it, control));
      eventually(() -> assertThat(validator.judged).containsAll(ids(forged)));
      eventually(() -> assertThat(announcedTo(listener)).containsAll(ids(valid)));

      assertThat(announcedTo(listener)).doesNotContainAnyElementsOf(ids(forged));
      assertThat(forged).noneMatch(it -> listener.canFetch(it.id().base64()));
      assertThat(listener.canFetch(valid.getFirst().id().base64())).isTrue();
      assertThat(delivered(guard)).containsExactlyInAnyOrderElementsOf(ids(valid));
      assertThat(delivered(behind)).containsExactlyInAnyOrderElementsOf(ids(valid));
      assertThat(run("guard", "invalid").err()).contains("21 from " + sender.id().substring(0, 8));
      assertThat(run("guard", "health").out()).doesNotContain("validator.");
      assertThat(api(guard).get("/bans").body()).doesNotContain(sender.id());
    }
  }

  @Test
  void everySubmitterGetsTheReason() throws Exception {
    PeerNode node = start("node", true);
    validate(node, HttpValidator::honestly);
    ApiClient api = api(node);

    for (Transaction forged : List.of(FORGED, tx("forged", LARGE))) {
      HttpResponse<String> refused = api.post("/transactions", forged.bytes());
      assertThat(refused.statusCode()).isEqualTo(422);
      assertThat(refused.body()).contains("\"code\":\"INVALID\"", "\"detail\":\"" + REASON + "\"");
    }
    ByteBuffer batch = ByteBuffer.allocate(8 + FORGED.size() + VALID.size());
    Stream.of(FORGED, VALID).forEach(it -> batch.putInt(it.size()).put(it.bytes()));
    assertThat(api.post("/transactions/batch", batch.array()).body())
        .containsSubsequence("INVALID", VALID.id().hex());
    assertThat(Nodes.submit(node, FORGED))
        .isEqualTo(new Report.Refused(FORGED.id(), Report.Refusal.INVALID, REASON));
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", node.apiGrpcPort().orElseThrow())
            .usePlaintext()
            .intercept(Bearer.of(ApiClient.token(root.resolve("node"))))
            .build();
    try {
      var request = SubmitRequest.newBuilder().setData(ByteString.copyFrom(FORGED.bytes())).build();
      assertThatThrownBy(() -> NodeServiceGrpc.newBlockingStub(channel).submit(request))
          .hasMessage("INVALID_ARGUMENT: INVALID: " + REASON);
    } finally {
      channel.shutdownNow();
    }

    assertThat(delivered(node)).containsExactly(VALID.id());
    CommandRun tx = run("node", "tx", FORGED.id().shortHex());
    assertThat(tx.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(tx.out()).containsPattern("stage +invalid").contains("submitted here", REASON);
    assertThat(run("node", "tx", FORGED.id().hex(), "--output", "json").out())
        .contains("\"here\":\"invalid\"", REASON);
    assertThat(run("node", "invalid", "--output", "csv").lines()).hasSize(3);
    assertThat(ApiClient.at(node.telemetry().orElseThrow()).get("/metrics").body())
        .containsPattern("transactions_judged_total\\{verdict=\"rejected\"} 5");
    assertThat(api.get("/validation/" + VALID.id().hex()).statusCode()).isEqualTo(404);
    assertThat(api.post("/validation", "{\"valid\":[\"nonsense\"]}").body()).contains("BAD_HASH");
    assertThat(api.post("/validation", "{\"vaild\":[]}").body()).contains("unknown member");
  }

  /** They have one token, and fill its share of requests. */
  @Test
  void waitingSubmissionsDoNotKeepTheirValidatorOut() throws Exception {
    PeerNode node = start("node", true);
    ApiClient api = api(node).keepAlive();
    assertThat(api.post("/validation?limit=0", "").statusCode()).isEqualTo(200);

    List<CompletableFuture<HttpResponse<String>>> responses =
        IntStream.range(0, 320)
            .mapToObj(i -> api.posting("/transactions", tx("row " + i).bytes()))
            .map(request -> api.sendAsync(request, BodyHandlers.ofString()))
            .toList();

    ApiClient telemetry = ApiClient.at(node.telemetry().orElseThrow());
    eventually(() ->
        assertThat(telemetry.get("/metrics").body())
            .containsPattern("validation_waiting (25[6-9]|2[6-9]\\d)"));

    validate(node, _ -> Outcome.VALID);

    assertThat(responses).allMatch(it -> it.join().statusCode() == 202);
  }

  @Test
  void nodeWithoutItsValidatorRefusesAndCatchesUpAfterwards() throws Exception {
    PeerNode origin = found("origin", false, _ -> {});
    PeerNode copy = join("copy", false, origin);
    PeerNode idle = join("idle", true, origin);
    Nodes.awaitReachable(2, origin, copy, idle);
    Transaction first = tx("first");
    Nodes.submit(origin, first);

    awaitFinding("idle", "validator.absent");
    HttpResponse<String> refused = api(idle).post("/transactions", "mine");
    assertThat(refused.statusCode()).isEqualTo(503);
    assertThat(refused.body()).contains("VALIDATOR_ABSENT");
    assertThat(api(origin).post("/transactions?wait=custody", VALID.bytes()).body())
        .contains("\"reached\":true");
    run("origin", "publish", "stock", "4 crates").succeeded();
    assertThat(delivered(idle)).doesNotContain(first.id(), VALID.id());

    HttpValidator validator = validate(idle, HttpValidator::honestly);

    eventually(
        () -> assertThat(delivered(idle)).hasSize(3).containsSubsequence(first.id(), VALID.id()));
    eventually(() -> assertThat(validator.judged).containsOnly(first.id(), VALID.id()));
    eventually(() -> assertThat(run("idle", "health").out()).doesNotContain("validator."));
    assertThat(gapAt(idle)).isEmpty();
    assertThat(run("idle", "events").out()).doesNotContain("storage-failed");
  }

  /** The backlog is larger than the queue. */
  @Test
  void slowValidatorGetsALongBacklogInOrder() throws Exception {
    PeerNode origin = found("origin", false, _ -> {});
    IntStream.range(0, 600)
        .mapToObj(i -> origin.submit(tx("row " + i, 60 << 10)))
        .toList()
        .forEach(CompletableFuture::join);
    PeerNode slow = join("slow", true, origin);

    validate(slow, HttpValidator::honestly).pause = Duration.ofMillis(100);

    List<TxId> backlog = delivered(origin);
    assertThat(backlog).hasSizeGreaterThan(500);
    eventually(() -> assertThat(delivered(slow)).isEqualTo(backlog));
    assertThat(run("slow", "events").out()).doesNotContain("storage-failed", "validator.absent");
  }

  /** The verdict waits behind a transaction without one, so that it cannot reach the disk. */
  @Test
  void transactionIsJudgedAgainIfTheNodeStopsBetweenItsVerdictAndItsRecord() throws Exception {
    PeerNode origin = found("origin", false, _ -> {});
    PeerNode node = join("node", true, origin);
    HttpValidator first =
        validate(node, head -> head.startsWith("later") ? Outcome.LATER : Outcome.VALID);
    Nodes.awaitReachable(1, origin, node);
    Transaction later = tx("later");
    Nodes.submit(origin, later);
    Nodes.submit(origin, VALID);
    eventually(() -> assertThat(first.judged).contains(VALID.id()));
    assertThat(delivered(node)).isEmpty();
    assertThat(origin.statusOf(VALID.id()).join().stage()).isNotEqualTo(Report.Stage.IN_CUSTODY);
    node.close();

    PeerNode restarted = start("node", true, origin);
    HttpValidator second = validate(restarted, HttpValidator::honestly);

    eventually(() -> assertThat(delivered(restarted)).containsExactly(later.id(), VALID.id()));
    eventually(() -> assertThat(second.judged).contains(VALID.id()));
  }

  @Test
  void membersThatDisagreeSayWhyUntilTheirValidatorsAreCorrected() throws Exception {
    PeerNode origin =
        found(
            "origin",
            false,
            changes -> changes.outbox = changes.outbox.withPauses(List.of(Duration.ofMillis(1))));
    PeerNode sound = join("sound", true, origin);
    PeerNode faulty = join("faulty", true, origin);
    validate(sound, HttpValidator::honestly);
    HttpValidator wrong =
        validate(faulty, head -> head.startsWith("odd") ? Outcome.FAILED : Outcome.INVALID);
    Nodes.awaitReachable(2, origin, sound, faulty);
    Transaction odd = tx("odd", LARGE);

    Nodes.submit(origin, FORGED);
    for (Transaction disputed : List.of(VALID, odd)) {
      assertThat(api(origin).post("/transactions?wait=custody", disputed.bytes()).body())
          .contains("\"reached\":true", sound.id().hex())
          .doesNotContain(faulty.id().hex());
    }

    eventually(() ->
        assertThat(api(origin).get("/dead-letters/" + FORGED.id().hex()).body())
            .contains("\"attempts\":5", "2 peers refused: invalid (" + REASON + ")"));
    assertThat(run("origin", "trace", FORGED.id().hex()).out())
        .containsPattern("sound.* no +rejected it as invalid: " + REASON)
        .containsPattern("faulty.* no +rejected it as invalid");
    assertThat(run("origin", "tx", FORGED.id().hex()).out()).contains("held by 0 of 2");
    assertThat(run("origin", "tx", VALID.id().hex()).out())
        .containsPattern("faulty.* no +rejected it as invalid");
    awaitFinding("faulty", "validator.disagrees");
    awaitFinding("faulty", "validator.failed");
    assertThat(delivered(faulty)).isEmpty();
    assertThat(gapAt(faulty)).isEmpty();

    wrong.rule = HttpValidator::honestly;
    assertThat(run("faulty", "invalid", "retry").succeeded().out()).contains("1 transaction");

    eventually(() -> assertThat(delivered(faulty)).containsExactlyInAnyOrder(VALID.id(), odd.id()));
    eventually(() -> assertThat(run("faulty", "health").out()).doesNotContain("validator.failed"));
    assertThat(run("faulty", "invalid").lines()).hasSize(2).last().asString().contains(REASON);
    assertThat(gapAt(faulty)).isEmpty();
  }

  @Test
  void importStoresTheValidTransactionsAndCountsTheOthers() throws Exception {
    PeerNode careless = start("careless", false);
    PeerNode node = start("node", true);
    validate(node, HttpValidator::honestly);
    List<Transaction> valid = withLarge("valid", 2);
    Stream.concat(withLarge("forged", 2).stream(), valid.stream())
        .forEach(it -> Nodes.submit(careless, it));
    String file = root.resolve("all.sorcha").toString();
    run("careless", "export", file).succeeded();

    CommandRun imported = run("node", "import", file);

    assertThat(imported.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(imported.err()).contains("the validator has rejected 3 transactions");
    assertThat(delivered(node)).isEqualTo(ids(valid));
    assertThat(run("careless", "invalid").err()).contains("TransactionDistribution.Validate");

    PeerNode other = start("other", false, node);
    Nodes.awaitHeld(valid.getLast(), other);
    assertThat(run("other", "tx", tx("forged 0").id().hex()).out())
        .containsPattern(node.id().hex().substring(0, 8) + ".* no +rejected it as invalid");
  }

  @Test
  void forgeryThatANeighbourHasPrunedUnseenIsAGap() throws Exception {
    Consumer<NodeSettings.Changes> small =
        changes -> {
          changes.retention = changes.retention.withSizeBytes(2 << 20);
          changes.outbox =
              changes.outbox.withCustodyPeers(1).withEchoPatience(Duration.ofMillis(50));
        };
    PeerNode origin = found("origin", false, small);
    invite("copy", origin);
    PeerNode copy = start("copy", false, small, origin);
    PeerNode away = join("away", true, origin);
    validate(away, HttpValidator::honestly);
    Nodes.submit(origin, VALID);
    eventually(
        () -> assertThat(Nodes.status(origin).catchingUp().readers()).containsKey(away.id()));
    Nodes.awaitHeld(VALID, away);
    away.close();

    Transaction first = tx("forged 0", 256 << 10);
    for (int i = 0; i < 12; i++) {
      Nodes.submit(origin, tx("forged " + i, 256 << 10));
      await().pollInterval(Duration.ofMillis(10)).until(() -> Nodes.status(origin).outbox() == 0);
    }
    for (PeerNode neighbour : List.of(origin, copy)) {
      eventually(() -> assertThat(Nodes.find(neighbour, first.id())).isEmpty());
    }
    PeerNode back = start("away", true, origin);
    validate(back, HttpValidator::honestly);

    eventually(() -> assertThat(gapAt(back).map(Gap::cause)).contains(Gap.Cause.ABSENT));
    assertThat(delivered(back)).containsExactly(VALID.id());
  }

  private static Transaction tx(String text) {
    return Transaction.of(text.getBytes(UTF_8));
  }

  private static Transaction tx(String head, int sizeBytes) {
    return Transaction.of(Arrays.copyOf(head.getBytes(UTF_8), sizeBytes));
  }

  private static List<Transaction> withLarge(String head, int small) {
    return Stream.concat(
            IntStream.range(0, small).mapToObj(i -> tx(head + " " + i)), Stream.of(tx(head, LARGE)))
        .toList();
  }

  private static List<TxId> ids(List<Transaction> transactions) {
    return transactions.stream().map(Transaction::id).toList();
  }

  private static List<TxId> announcedTo(LegacyPeer peer) {
    return peer.notified.stream().map(it -> TxId.parse(it.getTransactionHash())).toList();
  }

  private static List<TxId> delivered(PeerNode node) throws Exception {
    return Nodes.deliveriesAfter(node, 0, 4_096, Duration.ZERO).stream().map(Delivery::id).toList();
  }

  private static Optional<Gap> gapAt(PeerNode node) {
    return Nodes.gapBetween(node, 0, NodeServices.of(node).reader().maxAssignedSequence() + 1);
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Nodes.SOON).untilAsserted(assertion);
  }

  private void awaitFinding(String node, String code) {
    eventually(() -> assertThat(run(node, "health", "--output", "json").out()).contains(code));
  }

  private PeerNode start(String name, boolean validates, PeerNode... bootstrap) throws Exception {
    return start(name, validates, _ -> {}, bootstrap);
  }

  private PeerNode start(
      String name, boolean validates, Consumer<NodeSettings.Changes> more, PeerNode... bootstrap)
      throws Exception {
    return nodes.start(
        nodes
            .settings(name, bootstrap)
            .with(changes -> {
              changes.address = AddressSettings.NOBODY;
              changes.localListeners = true;
              changes.gossip = changes.gossip.withValidates(validates);
              more.accept(changes);
            }));
  }

  /** Starts the founder of a private network. */
  private PeerNode found(String name, boolean validates, Consumer<NodeSettings.Changes> more)
      throws Exception {
    Networks.create(root.resolve(name), "acme", name, List.of(), false, "", Duration.ofDays(90));
    return start(name, validates, more);
  }

  private void invite(String name, PeerNode founder) throws Exception {
    String address = founder.peerAddress().toString();
    CommandRun invited =
        run(founder.name(), "network", "invite", "--name", name, "--address", address);
    Networks.tryToJoin(
        root.resolve(name), SecuritySettings.DEFAULT, invited.succeeded().out().strip());
  }

  private PeerNode join(String name, boolean validates, PeerNode founder) throws Exception {
    invite(name, founder);
    return start(name, validates, founder);
  }

  private HttpValidator validate(PeerNode node, Function<String, Outcome> rule) throws IOException {
    validators.add(new HttpValidator(api(node), rule));
    return validators.getLast();
  }

  private ApiClient api(PeerNode node) throws IOException {
    return ApiClient.ofNode(node.api().orElseThrow(), root.resolve(node.name()));
  }

  private CommandRun run(String node, String... arguments) {
    return CommandRun.in(root.resolve(node), arguments);
  }
}
