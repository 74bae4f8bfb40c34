package dev.sorcha.peer.topics.envelope;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.Signature;
import java.util.Optional;
import org.bouncycastle.crypto.digests.NullDigest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.jspecify.annotations.Nullable;

/**
 * Signs with the key of this node. One thread signs.
 *
 * <p>A machine that is cloned with its random generator reveals nothing about the key: Bouncy
 * Castle derives the nonce from the key and the hash (RFC 6979), and AWS-LC mixes both into it.
 */
public final class EnvelopeSigner {

  private final KnownSignatures known;
  private final PrivateKey key;
  private final ByteString publicKey;
  private final PeerId id;

  /** Parsed on first use, so that a node without topics does not load the library. */
  private @Nullable AsymmetricKeyParameter parsed;

  /** Whether the next signature begins with an attempt to load the native library. */
  private boolean triesNative;

  private Optional<Signature> nativeSigner = Optional.empty();

  /** Returns a signer that uses native code where that loads. Its signatures are not repeatable. */
  public static EnvelopeSigner preferringNative(KeyPair pair, KnownSignatures known) {
    var signer = new EnvelopeSigner(pair, known);
    signer.triesNative = true;
    return signer;
  }

  /**
   * Creates a signer that always gives the same bytes the same signature, as simulations need.
   *
   * @param known gets the envelopes that it signs
   */
  public EnvelopeSigner(KeyPair pair, KnownSignatures known) {
    this.known = known;
    this.key = pair.getPrivate();
    this.publicKey = ByteString.copyFrom(pair.getPublic().getEncoded());
    this.id = new PeerId(TxId.hash(publicKey.toByteArray()).hex());
  }

  /** The peer ID of the key. */
  public PeerId id() {
    return id;
  }

  ByteString publicKey() {
    return publicKey;
  }

  /** Appends the signature. */
  Transaction sign(Transaction unsigned) {
    Transaction envelope = unsigned.followedBy(signatureOf(unsigned));
    known.add(envelope);
    return envelope;
  }

  /** The signatures that this node has made, or has checked on their arrival. */
  public KnownSignatures knownSignatures() {
    return known;
  }

  private byte[] signatureOf(Transaction unsigned) {
    try {
      if (key.getAlgorithm().equals("RSA")) {
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(key);
        signature.update(unsigned.bytes());
        return signature.sign();
      }
      if (triesNative) {
        triesNative = false;
        nativeSigner = NativeEcdsa.signerOf(key);
      }
      if (nativeSigner.isPresent()) {
        nativeSigner.get().update(unsigned.id().toBytes());
        return nativeSigner.get().sign();
      }
      parsed = parsed == null ? PrivateKeyFactory.createKey(key.getEncoded()) : parsed;
      // The JDK hashes faster, and Bouncy Castle signs faster.
      var signer =
          new DSADigestSigner(
              new ECDSASigner(new HMacDSAKCalculator(new SHA256Digest())), new NullDigest());
      signer.init(true, parsed);
      signer.update(unsigned.id().toBytes(), 0, TxId.BYTES);
      return signer.generateSignature();
    } catch (GeneralSecurityException | IOException unusable) {
      throw new IllegalStateException("cannot sign with the node's key", unusable);
    }
  }
}
