package dev.sorcha.peer.net.network.calls;

import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.Issuer;
import dev.sorcha.peer.net.network.MemberClient;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.membership.MembershipClient;
import dev.sorcha.peer.net.peerport.membership.MembershipHandler;
import dev.sorcha.peer.net.peerport.tunnel.TunnelDials;
import dev.sorcha.peer.net.peerport.tunnel.TunnelPort;
import dev.sorcha.peer.net.tls.PeerTls;
import java.io.IOException;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Lets a member of a private network see the core's peer table and call other nodes. */
public record PeerContacts(
    PeerId self,
    PeerTls tls,
    Connector connector,
    TunnelPort tunnels,
    Mailbox mailbox,
    Supplier<List<BootstrapNode>> configured)
    implements MemberClient {

  /** How long the core may take to list its peers. */
  private static final long TIMEOUT_MILLIS = 2_000;

  @Override
  public List<Peer> peers() {
    try {
      Report.Status answer =
          mailbox.ask(Input.NodeAsked::new).get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      return answer.status().peers().stream()
          .map(one -> new Peer(one.info().id(), one.info().address(), !one.path().isEmpty()))
          .toList();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return List.of();
    } catch (ExecutionException | TimeoutException busy) {
      return List.of();
    }
  }

  @Override
  public List<PeerAddress> bootstrap() {
    return configured.get().stream().map(BootstrapNode::address).toList();
  }

  @Override
  public Issuer.Issued renew(Target target, Optional<KeyPair> next, String admission)
      throws IOException, Issuer.RefusedException {
    return renew(client(target), next, admission);
  }

  @Override
  public Optional<Issuer.Issued> renewOverLinks(PeerId authority, String admission)
      throws IOException, Issuer.RefusedException {
    if (!isRelayed(authority)) {
      return Optional.empty();
    }
    MembershipClient client =
        new MembershipClient(tls, connector, authority, tunnels.to(authority));
    return Optional.of(renew(client, Optional.empty(), admission));
  }

  @Override
  public boolean isRelayed(PeerId member) {
    try {
      return tunnels.probe(member).get(TunnelDials.DEADLINE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException silent) {
      return false;
    }
  }

  private Issuer.Issued renew(MembershipClient client, Optional<KeyPair> next, String admission)
      throws IOException, Issuer.RefusedException {
    try {
      MembershipHandler.Membership renewed = client.renew(next, self, admission);
      return new Issuer.Issued(
          renewed.certificate(), renewed.authority(), renewed.removals(), renewed.statements());
    } catch (MembershipHandler.RefusedException refused) {
      throw new Issuer.RefusedException(String.valueOf(refused.getMessage()));
    }
  }

  @Override
  public AuthorityLocation locate(Target target) throws IOException, Issuer.RefusedException {
    try {
      return client(target).locate();
    } catch (MembershipHandler.RefusedException refused) {
      throw new Issuer.RefusedException(String.valueOf(refused.getMessage()));
    }
  }

  private MembershipClient client(Target target) {
    return new MembershipClient(tls, connector, target.key(), List.of(target.address()));
  }
}
