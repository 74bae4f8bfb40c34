package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.transaction.TransactionDistributionGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Certificates that end or have ended while the authority's key or node is offline. */
@Timeout(180)
@Tag("system")
final class OfflineAuthorityIT {

  /** Short enough that a failed renewal is repeated after seconds. */
  private static final Duration LIFETIME = Duration.ofMinutes(10);

  private final Members members = new Members(LIFETIME);
  @RegisterExtension final TestNetwork network = members.network;

  private Path authorityKey() {
    return network.node(0).dataFolder().resolve("network/ca.key");
  }

  private void certify(TestNode member, Instant end) throws IOException {
    Members.certify(network.node(0), member, LIFETIME, end);
  }

  /** Waits for these words: the node looks at its health every few seconds. */
  private void awaitHealth(TestNode node, String... words) {
    network.await(() -> Stream.of(words).allMatch(Members.get(node, "/health")::contains));
  }

  private void awaitNetwork(TestNode node, String words) {
    network.await(() -> Members.get(node, "/network").contains(words));
  }

  @Test
  void expiredMemberCanOnlyRenew() throws Exception {
    TestNode member = network.join();
    certify(member, Instant.now().minus(Duration.ofDays(29)));
    Path key = authorityKey();
    Path safe = key.resolveSibling("safe.key");
    Files.move(key, safe);
    network.restart(1);

    awaitNetwork(member, "ca.key is not here");
    awaitHealth(member, "cert.expiring", "has ended on", "ca.key is not here");
    for (MethodDescriptor<?, ?> call : peerCalls()) {
      assertThat(answer(call, identity(member)))
          .as(call.getFullMethodName())
          .satisfies(status -> {
            assertThat(status.getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(status.getDescription()).contains("member-1", "ended at");
          });
    }
    assertThat(members.linked(member)).isEmpty();

    Files.move(safe, key);

    members.awaitMesh(network.nodes());
    assertThat(Members.get(member, "/network")).contains("\"problem\":\"\"");
  }

  @Test
  void memberThatExpiredMonthsAgoRenewsWithoutAnInvitation() throws Exception {
    TestNode member = network.join();
    certify(member, Instant.now().minus(Duration.ofDays(200)));
    network.restart(1);

    members.awaitMesh(network.nodes());
    assertThat(Members.certificateEnd(member)).isAfter(Instant.now());
  }

  @Test
  void keyOfAnotherNetworkIsAFindingUntilTheRightOneIsBack() throws Exception {
    Path key = authorityKey();
    Path safe = Files.move(key, key.resolveSibling("safe.key"));
    Authority.create("acme", key, key.resolveSibling("other.crt"), new char[0], Instant.now());
    network.node(0).peer().close();
    network.restart(0);

    awaitHealth(network.node(0), "security.file-unreadable", "is not the key of network");

    Files.move(safe, key, StandardCopyOption.REPLACE_EXISTING);
    network.await(
        () -> !Members.get(network.node(0), "/health").contains("security.file-unreadable"));
  }

  @Test
  void membersGoOnWithoutTheAuthorityAndRenewOnceItIsBack() throws Exception {
    List<TestNode> others = List.of(network.join(), network.join());
    members.awaitMesh(network.nodes());
    network.kill(0);
    // A renewal is due after two thirds of the lifetime.
    Instant end = Instant.now().plus(LIFETIME.dividedBy(4));
    for (TestNode member : others) {
      certify(member, end);
    }
    others.forEach(member -> network.restart(member.number()));
    members.awaitMesh(others);

    awaitNetwork(others.getLast(), "onnection refused");
    awaitHealth(others.getLast(), "cert.expiring", "onnection refused");
    network.awaitEverywhere(others.getLast().submit(RandomBytes.of(500, 1)));

    // At an address that no invitation names.
    network.with((number, changes) -> changes.port = number == 0 ? 0 : changes.port);
    network.restart(0);

    for (TestNode member : others) {
      await().atMost(TestNode.TIMEOUT).until(() -> Members.certificateEnd(member).isAfter(end));
    }
    network.await(() -> !Members.get(others.getLast(), "/health").contains("cert.expiring"));
  }

  @Test
  void membersFollowTheAuthorityToAnotherKey() throws Exception {
    TestNode member = network.join();
    members.awaitMesh(network.nodes());

    members.changeKey(network.node(0));

    awaitNetwork(member, "\"removals\":1");
    members.changeKey(member);
    network.join();
    members.awaitMesh(network.nodes());
  }

  /** Every call between peers except those for certificates. */
  private static List<MethodDescriptor<?, ?>> peerCalls() {
    return Stream.of(
            PeerCommunicationGrpc.getServiceDescriptor(),
            PeerDiscoveryGrpc.getServiceDescriptor(),
            TransactionDistributionGrpc.getServiceDescriptor())
        .<MethodDescriptor<?, ?>>flatMap(service -> service.getMethods().stream())
        .toList();
  }

  private static NodeIdentity identity(TestNode member) throws IOException {
    return NodeIdentity.loadOrCreate(member.dataFolder())
        .with(PrivateNetwork.of(member.dataFolder()).orElseThrow().own());
  }

  /** Makes a call to the authority's node with an empty message. */
  private Status answer(MethodDescriptor<?, ?> method, NodeIdentity identity) throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", network.node(0).peer().peerAddress().port())
            .sslContext(new PeerTls(identity, TrustRules.open("")).dial(Optional.empty()).context())
            .overrideAuthority("sorcha-peer")
            .build();
    CompletableFuture<Status> end = new CompletableFuture<>();
    ClientCall<byte[], byte[]> call =
        channel.newCall(method.toBuilder(BYTES, BYTES).build(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(new byte[0]);
    call.halfClose();
    try {
      return end.get(TestNode.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      channel.shutdownNow();
    }
  }

  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          return new byte[0];
        }
      };
}
