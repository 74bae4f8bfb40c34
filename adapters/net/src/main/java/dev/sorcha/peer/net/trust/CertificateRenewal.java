package dev.sorcha.peer.net.trust;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.files.WatchedFile;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.tls.TrustRules;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Follows the file of a certificate that the operator has configured. A new one must have the same
 * key, which is the node's identity, and must not lock the node out.
 */
final class CertificateRenewal {

  private final TrustRules rules;
  private final WatchedFile<NodeIdentity> file;
  private volatile NodeIdentity shown;

  CertificateRenewal(Path dataDir, SecuritySettings settings, NetworkSetup setup)
      throws IOException {
    this.rules = setup.rules();
    this.shown = setup.identity();
    List<Path> paths =
        Stream.concat(settings.certificate().stream(), settings.key().stream()).toList();
    this.file =
        new WatchedFile<>("certificate", paths, _ -> checked(NodeIdentity.read(dataDir, settings)));
  }

  private NodeIdentity checked(NodeIdentity next) throws IOException {
    if (!next.id().equals(shown.id())) {
      throw new IOException(
          "the new certificate has another key, which gives the node another ID (restart the node"
              + " to use it, or have the present key certified)");
    }
    if (rules.judge(next.chain()) instanceof Admission.Refused refused
        && rules.judge(shown.chain()) instanceof Admission.Admitted) {
      throw new IOException("peers would refuse the new certificate: " + refused.detail());
    }
    return next;
  }

  /** Returns the chain to show from now on, if it has changed. Only one thread may call this. */
  Optional<List<X509Certificate>> poll() {
    var _ = file.refresh();
    NodeIdentity before = shown;
    shown = file.content();
    return Optional.of(shown.chain()).filter(chain -> !chain.equals(before.chain()));
  }

  /** Why the file's present content is not in force; empty if it is. */
  Optional<String> problem() {
    return file.problem();
  }
}
