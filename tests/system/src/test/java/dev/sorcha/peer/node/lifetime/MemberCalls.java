package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.Issuer;
import dev.sorcha.peer.net.network.MemberClient;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** The calls of one node to others, made directly instead of over TLS. */
record MemberCalls(Members members, MemberRun caller) implements MemberClient {

  /** Only linked peers are listed, as if the peer table had forgotten all others. */
  @Override
  public List<Peer> peers() {
    return members.peersOf(caller.machine).stream()
        .map(peer -> new Peer(peer.host.id, Optional.of(peer.address()), true))
        .toList();
  }

  @Override
  public List<PeerAddress> bootstrap() {
    return caller.machine.bootstrap;
  }

  @Override
  public Issuer.Issued renew(Target target, Optional<KeyPair> next, String admission)
      throws IOException, Issuer.RefusedException {
    X509Certificate shown = caller.certificate();
    next.ifPresent(key -> members.ledger.onKey(PeerIds.of(key.getPublic()), caller.machine.id));
    Issuer.Issued issued =
        connect(target)
            .member
            .issuer()
            .renew(shown, next.map(KeyPair::getPublic).orElse(shown.getPublicKey()), admission);
    if (members.losesResponses) {
      throw new IOException(target.address() + ": the response was lost");
    }
    return issued;
  }

  @Override
  public AuthorityLocation locate(Target target) throws IOException, Issuer.RefusedException {
    return connect(target).member.locate(caller.certificate());
  }

  private MemberRun connect(Target target) throws IOException {
    MemberRun called =
        members.machines.stream()
            .filter(
                one -> one.address().equals(target.address()) && Members.reach(caller.machine, one))
            .findFirst()
            .orElseThrow(() -> new IOException(target.address() + ": unreachable"))
            .node();
    if (!target.key().map(called.id()::equals).orElseGet(() -> caller.accepts(called))) {
      throw new IOException(target.address() + ": another key answers");
    }
    return called;
  }
}
