package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import io.grpc.MethodDescriptor;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sorcha.peer.transaction.TransactionDistributionGrpc;

/** What a leaf's certificate opens. A full member is the control. */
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
              (name.contains("PeerMembership/") && !name.endsWith("/SyncStatements"))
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
}
