package dev.sorcha.peer.net.network.calls;

import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.Issuer;
import dev.sorcha.peer.net.network.LocalMember;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.peerport.membership.MembershipHandler;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Adapts a member of a private network to the peer port's interface. */
public record ServedMember(LocalMember member, PrivateNetwork network)
    implements MembershipHandler {

  private interface Work<T> {
    T run() throws Issuer.RefusedException, IOException;
  }

  @Override
  public Membership join(PublicKey key, String secret, String requestId)
      throws RefusedException, IOException {
    return membership(served(() -> member.issuer().join(key, secret, requestId)));
  }

  @Override
  public Membership renew(X509Certificate shown, PublicKey next, String admission)
      throws RefusedException, IOException {
    return membership(served(() -> member.issuer().renew(shown, next, admission)));
  }

  @Override
  public AuthorityLocation locate(X509Certificate shown) throws RefusedException, IOException {
    return served(() -> member.locate(shown));
  }

  @Override
  public Optional<PeerId> authority() {
    return Optional.of(network.about().issuer());
  }

  private static <T> T served(Work<T> work) throws RefusedException, IOException {
    try {
      return work.run();
    } catch (Issuer.RefusedException refused) {
      throw new RefusedException(String.valueOf(refused.getMessage()));
    }
  }

  private Membership membership(Issuer.Issued issued) {
    PrivateNetwork.About about = network.about();
    return new Membership(
        about.name(),
        about.open(),
        issued.root(),
        issued.certificate(),
        issued.removals(),
        issued.statements(),
        about.lifetime());
  }
}
