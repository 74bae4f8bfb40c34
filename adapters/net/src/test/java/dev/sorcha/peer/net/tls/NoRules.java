package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.Admission;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Rules that admit every peer. The handshake still proves its key. */
public final class NoRules extends TrustRules {

  public NoRules() {
    super(Sources.open(""), Optional.empty(), Optional.empty(), InstantSource.system());
  }

  @Override
  public Admission judge(List<X509Certificate> chain) {
    return new Admission.Admitted(Optional.empty());
  }

  @Override
  public Admission judge(List<X509Certificate> chain, String named) {
    return judge(chain);
  }
}
