package dev.sorcha.peer.net.keys;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Sha256;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/** Derives peer IDs from certificates. */
public final class PeerIds {

  private PeerIds() {}

  /**
   * SHA-256 of the SubjectPublicKeyInfo, which is what {@code PublicKey.getEncoded} gives for X.509
   * keys.
   */
  public static PeerId of(X509Certificate certificate) {
    return of(certificate.getPublicKey());
  }

  /** The ID of a key's holder. */
  public static PeerId of(PublicKey key) {
    byte[] digest = Sha256.newDigest().digest(key.getEncoded());
    return new PeerId(HexFormat.of().formatHex(digest));
  }
}
