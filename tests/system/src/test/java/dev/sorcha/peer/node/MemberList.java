package dev.sorcha.peer.node;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates a private network whose further members exist only in its signed list. */
final class MemberList {

  private static final Duration LIFETIME = Duration.ofDays(90);

  private MemberList() {}

  /** Makes a folder the founder's. Each member has an invitation of its own, as most do. */
  static void create(Path dataDir, int members, int removed) throws IOException {
    Path key = Networks.create(dataDir, "acme", "first", List.of(), false, "", LIFETIME).key();
    PrivateNetwork network = PrivateNetwork.of(dataDir).orElseThrow();
    Authority authority = Authority.open("acme", key, network.authority(), new char[0]);
    Instant now = Instant.now();
    List<Claim> claims = new ArrayList<>();
    for (int i = 1; i < members; i++) {
      PeerId id = id(i);
      String name = "site-" + i;
      claims.add(
          new Claim.Invitation(id.hex(), name, false, 1, now, now, "test", Optional.empty()));
      claims.add(
          new Claim.Admission(
              id, id, name, false, now, "test", id.hex(), Optional.empty(), now.plus(LIFETIME)));
    }
    StatementStore store = network.statements();
    authority.sign(store, claims);
    for (int i = 1; i <= removed; i++) {
      store.addRemovals(List.of(authority.remove(id(i), "site-" + i, "retired", now)));
    }
  }

  private static PeerId id(int number) {
    return new PeerId("%016x%048x".formatted(number, number));
  }
}
