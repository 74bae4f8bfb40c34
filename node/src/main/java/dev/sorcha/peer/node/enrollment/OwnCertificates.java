package dev.sorcha.peer.node.enrollment;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.facts.CertificateFacts;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.tls.CertificateText;
import dev.sorcha.peer.net.tls.SigningRequest;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;

/** Requests and shows the certificate of a node, from its files. The node may run. */
public final class OwnCertificates {

  private OwnCertificates() {}

  /**
   * A certificate signing request.
   *
   * @param pem PKCS #10 in PEM
   * @param newKey whether the data folder had no key
   */
  public record Request(String pem, boolean newKey) {}

  /**
   * Makes a request for the key in a data folder. A folder without a node gets a key.
   *
   * @param network name of the network, or empty
   * @param name name of the node in the certificate, or empty
   * @param readOnly whether to ask for the read-only role, which needs both names
   * @throws IOException if that is impossible; the message names the reason and the remedy
   */
  public static Request request(Path dataDir, String network, String name, boolean readOnly)
      throws IOException {
    if (Files.exists(dataDir.resolve("node.key"))) {
      return new Request(
          SigningRequest.of(NodeIdentity.loadOrCreate(dataDir), network, name, readOnly), false);
    }
    try (DataDirectory created = DataDirectory.open(dataDir)) {
      return new Request(
          SigningRequest.of(NodeIdentity.loadOrCreate(created.path()), network, name, readOnly),
          true);
    } catch (StoreException refused) {
      throw new IOException(refused.getMessage(), refused);
    }
  }

  /**
   * The certificate with which the node starts.
   *
   * @throws IOException if there is none, or if a file is unusable; the message names the remedy
   */
  public static CertificateFacts shown(Path dataDir, SecuritySettings settings) throws IOException {
    return CertificateText.of(certificate(dataDir, settings));
  }

  private static X509Certificate certificate(Path dataDir, SecuritySettings settings)
      throws IOException {
    var network = PrivateNetwork.of(dataDir);
    if (network.isPresent()) {
      return network.get().own().getFirst();
    }
    if (settings.certificate().isPresent()) {
      return NodeIdentity.read(dataDir, settings).certificate();
    }
    Path file = dataDir.resolve("node.crt");
    if (!Files.exists(file)) {
      throw new IOException(
          file + " is not there; add the node's --data-dir and --config, or start the node once");
    }
    return KeyFiles.readCertificates(file).getFirst();
  }
}
