package dev.sorcha.peer.node.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.keys.KeyFiles;
import dev.sorcha.peer.node.network.Invitation;
import dev.sorcha.peer.node.network.PrivateNetwork;
import dev.sorcha.peer.node.network.authority.MemberCertificate;
import dev.sorcha.peer.node.peerport.membership.MembershipHandler;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import io.grpc.MethodDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sorcha.peer.transaction.TransactionDistributionGrpc;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a leaf's certificate opens, at this version and at the releases. A full member is the
 * control.
 */
@Tag("system")
final class LeafAccessIT {
  private static final String LEAF =
      "{\"name\":\"shop\",\"uses\":2,\"role\":\"leaf\",\"publish\":[\"sales\"]}";
  private static final String PEERS = "/api/v1/peers/list";

  private final NodeApi api = new NodeApi();
  @TempDir Path folder;

  private String invite(Program.Node authority, String terms) throws Exception {
    return api.post(authority, "/network/invitations", terms).required("invitation").asString();
  }

  private MemberCalls joinAsFull(Program.Node authority) throws Exception {
    return MemberCalls.join(folder.resolve("lab"), invite(authority, "{\"name\":\"lab\"}"));
  }

  private void takeOver(Program.Node node) throws Exception {
    String key = Files.readString(folder.resolve("old/network/ca.key"));
    api.post(
        node, "/network/authority", JsonMapper.shared().writeValueAsString(Map.of("key", key)));
  }

  @Test
  void hubServesALeafOnlyTheStreamPingsAndItsMembershipAndALeafServesNothing() throws Exception {
    try (Program program = Program.cached(folder)) {
      program.output("network create acme --data-dir hub");
      Program.Node hub = program.startNode("hub", "").awaitReady(1);
      String line = invite(hub, LEAF);
      MemberCalls leaf = MemberCalls.join(folder.resolve("leaf"), line);
      MemberCalls full = joinAsFull(hub);
      Program.Node shop = program.startNode("shop", "--join " + line).awaitReady(1);

      assertThat(leaf.restStatus(hub, PEERS)).isEqualTo(403);
      assertThat(full.restStatus(hub, PEERS)).isEqualTo(200);
      assertThat(full.restStatus(shop, PEERS)).isEqualTo(403);
      for (var service :
          List.of(
              PeerMembershipGrpc.getServiceDescriptor(),
              PeerDiscoveryGrpc.getServiceDescriptor(),
              TransactionDistributionGrpc.getServiceDescriptor(),
              PeerCommunicationGrpc.getServiceDescriptor())) {
        for (MethodDescriptor<?, ?> method : service.getMethods()) {
          String name = method.getFullMethodName();
          boolean isAllowed =
              (name.contains("PeerMembership/")
                      && !name.endsWith("/ListRemovals")
                      && !name.endsWith("/SyncStatements"))
                  || name.endsWith("/Stream")
                  || name.endsWith("/Ping");
          assertThat(leaf.isDenied(hub, method)).as(name).isEqualTo(!isAllowed);
          assertThat(full.isDenied(hub, method)).as(name).isFalse();
          assertThat(leaf.isDenied(shop, method)).as(name).isTrue();
        }
      }
      leaf.checkDialOf(full);
      assertThatThrownBy(() -> full.checkDialOf(leaf)).hasMessageContaining("cannot be dialled");
    }
  }

  @Test
  void leafThatCouldNotTakePackedEnvelopesDoesNotStart() throws Exception {
    try (Program program = Program.cached(folder)) {
      String low = "transaction-distribution: {max-transaction-size: 64KiB}\n";
      program.output("network create acme --data-dir hub");
      Program.Node hub = program.startNodeWith(low, "hub", 0, "").awaitReady(1);

      Program.Run shop = program.startNodeWith(low, "shop", 0, "--join " + invite(hub, LEAF)).run();

      assertThat(shop.exitCode()).isEqualTo(78);
      assertThat(shop.out() + shop.err()).contains("at least 512KiB on a leaf");
      program.startNode("shop", "").awaitReady(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"38fcef5", "1f40920", "6948564"})
  void releaseNeitherLinksNorCertifiesALeafButWorksWithItsHub(String commit) throws Exception {
    try (Program released = Program.released(commit, folder);
        Program current = Program.cached(folder)) {
      released.output("network create acme --name old --data-dir old");
      Program.Node old = released.startNode("old", "").awaitReady(1);
      MemberCalls full = joinAsFull(old);
      Program.Node hub =
          current.startNode("hub", "--join " + invite(old, "{\"name\":\"hub\"}")).awaitReady(1);
      api.awaitMesh(List.of(old, hub));
      takeOver(hub);
      JsonNode invited = api.post(hub, "/network/invitations", LEAF);
      assertThat(invited.required("notUpgraded"))
          .map(JsonNode::asString)
          .contains("old")
          .doesNotContain("hub");
      String line = invited.required("invitation").asString();
      MemberCalls leaf = MemberCalls.join(folder.resolve("leaf"), line);
      api.post(hub, "/network/members/shop-1/rights", "{\"receive\":[\"prices\"]}");
      // The first release knows no statements, and still takes itself for the authority.
      if (!commit.equals("38fcef5")) {
        await()
            .atMost(NodeApi.TIMEOUT)
            .until(() ->
                PrivateNetwork.of(old.dataDir())
                    .orElseThrow()
                    .statements()
                    .about("leaf-rights/" + leaf.identity().id())
                    .isPresent());
        takeOver(old);
      }

      assertThat(leaf.isDenied(old, PeerCommunicationGrpc.getStreamMethod())).isTrue();
      assertThat(full.isGreetedBy(old)).isTrue();
      assertThat(leaf.restStatus(old, PEERS)).isEqualTo(403);
      assertThat(full.restStatus(old, PEERS)).isEqualTo(200);
      for (var next : List.of(Optional.<KeyPair>empty(), Optional.of(KeyFiles.newKey()))) {
        assertThatThrownBy(() -> leaf.renew(old, next))
            .isInstanceOf(MembershipHandler.RefusedException.class);
      }
      assertThat(MemberCertificate.read(full.renew(old, Optional.empty()))).isPresent();
      assertThatThrownBy(() -> leaf.membership(old).join(Invitation.parse(line).secret(), ""))
          .hasMessageContaining("unknown");
      Program.Run join = released.startNode("late", "--join " + line).run();
      // The first release exits with 0 here, so only the message and the folder tell.
      var _ = join.exitCode();
      assertThat(PrivateNetwork.of(folder.resolve("late"))).isEmpty();
      assertThat(join.out() + join.err()).contains("newer version");

      for (Program.Node sender : List.of(old, hub)) {
        byte[] body = sender.fact("id").getBytes(UTF_8);
        api.post(sender, "/transactions", body);
        api.awaitBytes(old, body);
        api.awaitBytes(hub, body);
      }
    }
  }
}
