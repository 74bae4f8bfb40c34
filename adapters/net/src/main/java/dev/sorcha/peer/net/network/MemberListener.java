package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;

/** Receives the changes of this node's membership once they are on disk. */
public interface MemberListener {

  /** This node has a new certificate for the same key. */
  default void onCertificate(X509Certificate before, X509Certificate renewed) throws IOException {}

  /** An attempt to renew the certificate that ends at this time has failed. */
  default void onNotRenewed(Instant until, String reason) {}

  /** The root certificate was renewed. */
  default void onRoot(X509Certificate root) {}

  /** The authority's key or addresses in the network's description have changed. */
  default void onAuthority(PeerId before, PeerId present) {}

  /** An interrupted change of key is complete, and the node must restart to use the new key. */
  default void onKeyChanged(PeerId next) {}
}
