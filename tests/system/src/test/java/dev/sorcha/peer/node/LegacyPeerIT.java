package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.OpenSsl;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sorcha.peer.discovery.OriginalPeerDiscovery.PeerInfo;
import sorcha.peer.discovery.OriginalPeerDiscovery.PeerListRequest;
import sorcha.peer.discovery.OriginalPeerDiscovery.PeerListResponse;
import sorcha.peer.discovery.OriginalPeerDiscovery.PingRequest;
import sorcha.peer.discovery.OriginalPeerDiscovery.RegisterPeerRequest;
import sorcha.peer.transaction.OriginalTransactionDistribution.NotificationAck;
import sorcha.peer.transaction.OriginalTransactionDistribution.TransactionRequest;
import sorcha.peer.transaction.OriginalTransactionDistribution.TransactionResponse;

/**
 * Tests that a peer with only the original services is a full member, and that its invalid messages
 * get clear errors.
 */
@Tag("system")
class LegacyPeerIT {

  @TempDir Path root;
  private Nodes nodes;
  private PeerNode node;
  private LegacyPeer seed;

  @BeforeEach
  void begin() throws Exception {
    assumeTrue(OpenSsl.isThere(), "openssl was not found: leaving out the legacy peer");
    nodes = new Nodes(root);
    node = nodes.start("alder");
    seed = new LegacyPeer(root.resolve("seed"), node.peerAddress());
  }

  @AfterEach
  void end() {
    if (seed != null) {
      seed.close();
    }
    if (nodes != null) {
      nodes.close();
    }
  }

  private void register() {
    registerAs(seed.id());
  }

  private void registerAs(String name) {
    assertThat(
            seed.discovery
                .registerPeer(
                    RegisterPeerRequest.newBuilder()
                        .setPeerInfo(
                            PeerInfo.newBuilder()
                                .setPeerId(name)
                                .setAddress("127.0.0.1")
                                .setPort(seed.port())
                                .addSupportedProtocols("Grpc"))
                        .build())
                .getSuccess())
        .isTrue();
  }

  @Test
  void registersListsAndPings() throws StartException {
    register();
    PeerNode birch = nodes.start("birch", node);
    Nodes.awaitReachable(1, birch);
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() -> {
          PeerListResponse list =
              seed.discovery.getPeerList(
                  PeerListRequest.newBuilder()
                      .setRequestingPeerId(seed.id())
                      .setMaxPeers(10)
                      .build());
          assertThat(list.getPeersList())
              .extracting(PeerInfo::getPeerId)
              .containsExactly(birch.id().hex());
          assertThat(list.getPeers(0).getPort()).isEqualTo(birch.peerAddress().port());
          assertThat(list.getTotalPeers()).isEqualTo(2);
        });
    assertThat(
            seed.discovery.ping(PingRequest.newBuilder().setPeerId(seed.id()).build()).getPeerId())
        .isEqualTo(node.id().hex());
    assertThat(Nodes.status(node).peers())
        .extracting(view -> view.info().id().hex())
        .contains(seed.id());
  }

  /**
   * The original services use a configured name as the peer ID, where this program uses the hash of
   * the key.
   */
  @Test
  void peerWithAPlainNameRegistersPingsListsNotifiesAndFetches() {
    registerAs("node-7");
    assertThat(
            seed.discovery.ping(PingRequest.newBuilder().setPeerId("node-7").build()).getPeerId())
        .isEqualTo(node.id().hex());
    assertThat(
            seed.discovery
                .getPeerList(PeerListRequest.newBuilder().setRequestingPeerId("node-7").build())
                .getTotalPeers())
        .isEqualTo(1);
    byte[] body = "from node-7".getBytes(StandardCharsets.UTF_8);
    assertThat(
            seed.transactions
                .notifyTransaction(
                    seed.notification(seed.hold(body), body.length).toBuilder()
                        .setSenderPeerId("node-7")
                        .build())
                .getWillRequest())
        .isTrue();
    Nodes.awaitHeld(Transaction.of(body), node);
    assertThat(
            seed.transactions
                .getTransaction(
                    TransactionRequest.newBuilder()
                        .setTransactionHash(Transaction.of(body).id().hex())
                        .setRequestingPeerId("node-7")
                        .build())
                .getFound())
        .isTrue();
    assertThat(Nodes.status(node).peers())
        .extracting(view -> view.info().id().hex())
        .containsExactly(seed.id());
  }

  @Test
  void announcedTransactionIsFetchedFromThePeersAddress() {
    register();
    byte[] body = "from a legacy peer".getBytes(StandardCharsets.UTF_8);
    String hash = seed.hold(body);
    NotificationAck ack = seed.transactions.notifyTransaction(seed.notification(hash, body.length));
    assertThat(ack.getWillRequest()).isTrue();
    assertThat(ack.getAlreadyKnown()).isFalse();
    Nodes.awaitHeld(Transaction.of(body), node);
    // The node updates its status shortly after the fsync.
    await()
        .atMost(Nodes.SOON)
        .until(() ->
            seed.transactions
                .notifyTransaction(seed.notification(hash, body.length))
                .getAlreadyKnown());
    assertThat(seed.asked).extracting(TransactionRequest::getTransactionHash).containsExactly(hash);
  }

  @Test
  void failedFetchFromTheOnlyAnnouncerIsRepeated() {
    register();
    Transaction body = Nodes.transaction(100, 1);
    seed.failsNext.set(true);

    seed.transactions.notifyTransaction(seed.notification(seed.hold(body.bytes()), body.size()));

    Nodes.awaitHeld(body, node);
    assertThat(seed.asked).hasSize(2);
  }

  @Test
  void joinsANetworkOfLegacyPeersAndExchangesFiveMegabytesBothWays() throws Exception {
    PeerAddress address = new PeerAddress("127.0.0.1", Ports.unused());
    try (LegacyPeer first = new LegacyPeer(root.resolve("first"), address, true);
        LegacyPeer second = new LegacyPeer(root.resolve("second"), address, true)) {
      first.known.add(second.info());
      PeerNode birch =
          nodes.start(
              nodes
                  .settings("birch")
                  .with(changes -> {
                    changes.port = address.port();
                    changes.bootstrap = List.of(BootstrapNode.parse("127.0.0.1:" + first.port()));
                  }));
      for (LegacyPeer peer : List.of(first, second)) {
        await().atMost(Nodes.SOON).until(() -> peer.registeredPorts.contains(address.port()));
        var registration = RegisterPeerRequest.newBuilder().setPeerInfo(peer.info()).build();
        assertThat(peer.discovery.registerPeer(registration).getSuccess()).isTrue();
      }
      assertThat(first.discovery.getPeerList(PeerListRequest.getDefaultInstance()).getPeersList())
          .extracting(PeerInfo::getPort)
          .containsExactly(second.port());

      for (int size : List.of(1_000, 5_000_000)) {
        Transaction inward = Nodes.transaction(size, 1);
        var notification = first.notification(first.hold(inward.bytes()), size);
        assertThat(first.transactions.notifyTransaction(notification).getWillRequest()).isTrue();
        Nodes.awaitHeld(inward, birch);
        fetchesWhenNotified(second, inward);

        Transaction outward = Nodes.transaction(size, 2);
        Nodes.submit(birch, outward);
        fetchesWhenNotified(first, outward);
        fetchesWhenNotified(second, outward);
      }
      await().atMost(Nodes.SOON).until(() -> Nodes.status(birch).outbox() == 0);
    }
  }

  private static void fetchesWhenNotified(LegacyPeer peer, Transaction body) {
    String hash = body.id().base64();
    await()
        .atMost(Nodes.SOON)
        .until(() -> peer.notified.stream().anyMatch(it -> it.getTransactionHash().equals(hash)));
    assertThat(Arrays.equals(peer.stream(hash), body.bytes())).isTrue();
  }

  @Test
  void fetchesTransactionsAndReceivesAnnouncements() {
    register();
    Transaction transaction = Nodes.transaction(3_000, 5);
    Nodes.submit(node, transaction);
    await()
        .atMost(Nodes.SOON)
        .until(() ->
            seed.notified.stream()
                .anyMatch(n -> n.getTransactionHash().equals(transaction.id().base64())));
    TransactionResponse response =
        seed.transactions.getTransaction(
            TransactionRequest.newBuilder()
                .setTransactionHash(transaction.id().base64())
                .setRequestingPeerId(seed.id())
                .build());
    assertThat(response.getFound()).isTrue();
    assertThat(Arrays.equals(response.getTransactionData().toByteArray(), transaction.bytes()))
        .isTrue();
    // The only peer has fetched the transaction, which is enough for custody.
    await().atMost(Nodes.SOON).until(() -> Nodes.status(node).outbox() == 0);
    assertThat(
            seed.transactions
                .getTransaction(
                    TransactionRequest.newBuilder()
                        .setTransactionHash(Nodes.transaction(10, 6).id().hex())
                        .build())
                .getFound())
        .isFalse();
  }

  @Test
  void wrongBytesAreRefusedAndFetchedElsewhere() throws Exception {
    register();
    Transaction right = Nodes.transaction(800, 7);
    String hash = right.id().base64();
    seed.bodies.put(hash, "something else".getBytes(StandardCharsets.UTF_8));
    seed.transactions.notifyTransaction(seed.notification(hash, right.size()));
    await().atMost(Nodes.SOON).until(() -> !seed.asked.isEmpty());
    try (LegacyPeer honest = new LegacyPeer(root.resolve("honest"), node.peerAddress())) {
      honest.discovery.registerPeer(
          RegisterPeerRequest.newBuilder()
              .setPeerInfo(PeerInfo.newBuilder().setAddress("127.0.0.1").setPort(honest.port()))
              .build());
      honest.hold(right.bytes());
      honest.transactions.notifyTransaction(honest.notification(hash, right.size()));
      Nodes.awaitHeld(right, node);
    }
    assertThat(seed.asked).hasSize(1);
  }

  @Test
  void largeBodyIsServedInOneMessage() {
    Transaction large = Nodes.transaction(2_000_000, 8);
    Nodes.submit(node, large);
    TransactionResponse response =
        seed.transactions.getTransaction(
            TransactionRequest.newBuilder().setTransactionHash(large.id().base64()).build());
    assertThat(response.getFound()).isTrue();
    assertThat(Arrays.equals(response.getTransactionData().toByteArray(), large.bytes())).isTrue();
  }

  /** Default message limit of gRPC in most languages: 4 MiB. */
  @ParameterizedTest
  @ValueSource(ints = {3_000_000, 0})
  void fetchesLargeBodiesInChunksOfAnySize(int announced) {
    register();
    Transaction large = Nodes.transaction(3_000_000, 9 + announced);
    String hash = seed.hold(large.bytes());
    seed.transactions.notifyTransaction(seed.notification(hash, announced));
    Nodes.awaitHeld(large, node);
  }

  @Test
  void refusesInvalidPeerIdAndHashByName() {
    assertThatThrownBy(
            () -> seed.discovery.ping(PingRequest.newBuilder().setPeerId(node.id().hex()).build()))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            refused -> {
              assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
              assertThat(refused).hasMessageContaining("the connection's, " + seed.id());
            });
    assertThatThrownBy(
            () -> seed.transactions.notifyTransaction(seed.notification("not a hash", 3)))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            refused -> {
              assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
              assertThat(refused).hasMessageContaining("'not a hash' (expected: SHA-256");
            });
    assertThat(seed.discovery.ping(PingRequest.getDefaultInstance()).getPeerId())
        .isEqualTo(node.id().hex());
  }

  @Test
  void aBodyOverTheLimitIsNotFetched() {
    register();
    byte[] large = new byte[(10 << 20) + 1];
    String hash = seed.hold(large);
    NotificationAck ack =
        seed.transactions.notifyTransaction(seed.notification(hash, large.length));
    assertThat(ack.getWillRequest()).isFalse();
    // The node also refuses a body with a false size.
    seed.transactions.notifyTransaction(seed.notification(hash, 10));
    await().atMost(Nodes.SOON).until(() -> !seed.asked.isEmpty());
    byte[] small = {1, 2, 3};
    seed.transactions.notifyTransaction(seed.notification(seed.hold(small), small.length));
    Nodes.awaitHeld(Transaction.of(small), node);
    assertThat(Nodes.find(node, Transaction.of(large).id())).isEmpty();
  }

  /** A peer that names no network. */
  @Test
  void namedNetworkRefusesLegacyPeers() throws Exception {
    PeerNode acme =
        nodes.start(
            nodes
                .settings("acme")
                .with(changes -> {
                  changes.localListeners = true;
                  changes.security =
                      new SecuritySettings(
                          "acme",
                          Optional.empty(),
                          Optional.empty(),
                          Optional.empty(),
                          "",
                          Optional.empty(),
                          Optional.empty(),
                          "");
                }));
    try (LegacyPeer legacy = new LegacyPeer(root.resolve("legacy"), acme.peerAddress())) {
      PeerInfo self =
          PeerInfo.newBuilder()
              .setPeerId(legacy.id())
              .setAddress("127.0.0.1")
              .setPort(legacy.port())
              .addSupportedProtocols("Grpc")
              .build();
      byte[] body = {1, 2, 3};
      refuses(() ->
          legacy.discovery.registerPeer(
              RegisterPeerRequest.newBuilder().setPeerInfo(self).build()));
      refuses(() -> legacy.discovery.getPeerList(PeerListRequest.getDefaultInstance()));
      refuses(() ->
          legacy.transactions.notifyTransaction(
              legacy.notification(legacy.hold(body), body.length)));
      await().atMost(Nodes.SOON).until(() -> health(acme).contains("network.other"));
      Nodes.submit(acme, Nodes.transaction(500, 1));
      assertThat(legacy.notified).isEmpty();
      assertThat(legacy.asked).isEmpty();
      assertThat(Nodes.status(acme).peers()).isEmpty();
      assertThat(Nodes.find(acme, Transaction.of(body).id())).isEmpty();
    }
  }

  private static void refuses(Runnable call) {
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(call::run)
        .satisfies(refused ->
            assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED));
  }

  private String health(PeerNode node) throws Exception {
    ApiClient api = ApiClient.ofNode(node.api().orElseThrow(), root.resolve(node.name()));
    return api.get("/health").body();
  }
}
