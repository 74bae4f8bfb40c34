package dev.sorcha.peer.topics.envelope;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.digests.NullDigest;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.util.PublicKeyFactory;

/** Checks the signatures of envelopes. Thread-safe. */
public final class EnvelopeVerifier {

  /** Loading the native library does not pay for a command, which checks one envelope. */
  static final int NATIVE_AFTER_CHECKS = 2;

  /** A parsed EC key holds precomputed points, which halve the time of the next check. */
  private static final int MAX_CACHED_KEYS = 256;

  private static final int MIN_RSA_BITS = 2_048;

  private final LinkedHashMap<ByteString, Check> keys = new LinkedHashMap<>();

  private interface Check {
    boolean passes(Envelope envelope, TxId identity) throws GeneralSecurityException;
  }

  private long checks;

  /** Returns the {@linkplain Envelope#identity identity} of an envelope that its key has signed. */
  public TxId verify(Envelope envelope) throws InvalidEnvelopeException {
    countCheck();
    Check check = cachedCheckOf(envelope);
    TxId identity = envelope.identity();
    try {
      if (envelope.signature().length <= Envelope.MAX_KEY_BYTES
          && check.passes(envelope, identity)) {
        return identity;
      }
    } catch (GeneralSecurityException unreadable) {
      throw new InvalidEnvelopeException("its signature is malformed");
    }
    throw new InvalidEnvelopeException("its signature is wrong");
  }

  /** Returns the identity of an envelope whose signature is known, if peers accept its key. */
  public TxId verifyKnown(Envelope envelope) throws InvalidEnvelopeException {
    var _ = cachedCheckOf(envelope);
    return envelope.identity();
  }

  private synchronized void countCheck() {
    if (++checks == NATIVE_AFTER_CHECKS) {
      keys.clear();
    }
  }

  private synchronized Check cachedCheckOf(Envelope envelope) throws InvalidEnvelopeException {
    Check check = keys.remove(envelope.publicKey());
    // The copy lets the envelope's array go.
    byte[] key = envelope.publicKey().toByteArray();
    check = check == null ? checkOf(key) : check;
    keys.put(ByteString.copyFrom(key), check);
    if (keys.size() > MAX_CACHED_KEYS) {
      keys.pollFirstEntry();
    }
    return check;
  }

  private Check checkOf(byte[] key) throws InvalidEnvelopeException {
    try {
      if (key.length <= Envelope.MAX_KEY_BYTES) {
        SubjectPublicKeyInfo info = SubjectPublicKeyInfo.getInstance(key);
        if (isNistCurve(info.getAlgorithm())) {
          Check portable = ecdsa(PublicKeyFactory.createKey(info));
          Optional<NativeEcdsa> fast =
              checks < NATIVE_AFTER_CHECKS ? Optional.empty() : NativeEcdsa.of(key);
          // Only the portable check refuses, so that no platform lacks a message that others
          // deliver.
          return (envelope, identity) ->
              (fast.isPresent() && fast.get().accepts(identity, envelope.signature()))
                  || portable.passes(envelope, identity);
        }
        if (info.getAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption)
            && KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(key))
                instanceof RSAPublicKey rsa
            && rsa.getModulus().bitLength() >= MIN_RSA_BITS) {
          return rsa(rsa);
        }
      }
    } catch (IOException | GeneralSecurityException | RuntimeException malformed) {
      // The library reports malformed input with several unchecked exceptions.
      throw new InvalidEnvelopeException("its key is malformed");
    }
    throw new InvalidEnvelopeException(
        "its key is not supported (expected: P-256, P-384, P-521, or RSA of 2,048 to 8,192 bits)");
  }

  private static boolean isNistCurve(AlgorithmIdentifier algorithm) {
    return algorithm.getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)
        && Stream.of(
                SECObjectIdentifiers.secp256r1,
                SECObjectIdentifiers.secp384r1,
                SECObjectIdentifiers.secp521r1)
            .anyMatch(curve -> curve.equals(algorithm.getParameters()));
  }

  private static Check ecdsa(AsymmetricKeyParameter key) {
    return (envelope, identity) -> {
      var verifier = new DSADigestSigner(new ECDSASigner(), new NullDigest());
      verifier.init(false, key);
      verifier.update(identity.toBytes(), 0, TxId.BYTES);
      return verifier.verifySignature(envelope.signature());
    };
  }

  private static Check rsa(RSAPublicKey key) {
    return (envelope, _) -> {
      Signature verifier = Signature.getInstance("SHA256withRSA");
      verifier.initVerify(key);
      verifier.update(envelope.signedBytes());
      return verifier.verify(envelope.signature());
    };
  }
}
