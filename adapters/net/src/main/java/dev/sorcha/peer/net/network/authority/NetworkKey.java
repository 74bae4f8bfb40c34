package dev.sorcha.peer.net.network.authority;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.util.PublicKeyFactory;

/**
 * The public key that verifies the statements of a network. It is thread-safe.
 *
 * <p>Bouncy Castle verifies ECDSA in a sixth of the JDK's time (measured on JDK 25), provided that
 * the parsed key is reused, because it holds precomputed points.
 */
final class NetworkKey {

  private final PublicKey key;
  private final AsymmetricKeyParameter parsed;

  NetworkKey(PublicKey key) throws IOException {
    this.key = key;
    this.parsed = PublicKeyFactory.createKey(key.getEncoded());
  }

  /** Whether this is the key's signature of a text, with SHA-256. */
  boolean hasSigned(byte[] text, byte[] signature) throws GeneralSecurityException {
    if (parsed instanceof ECPublicKeyParameters) {
      DSADigestSigner verifier = new DSADigestSigner(new ECDSASigner(), new SHA256Digest());
      verifier.init(false, parsed);
      verifier.update(text, 0, text.length);
      return verifier.verifySignature(signature);
    }
    Signature verifier = SignedText.signature(key);
    verifier.initVerify(key);
    verifier.update(text);
    return verifier.verify(signature);
  }
}
