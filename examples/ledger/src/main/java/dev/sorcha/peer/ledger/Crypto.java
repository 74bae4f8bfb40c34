package dev.sorcha.peer.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;

/** The JDK's Ed25519 and SHA-256, with public keys, signatures and hashes as hex digits. */
final class Crypto {

  private static final String ALGORITHM = "Ed25519";
  private static final HexFormat HEX = HexFormat.of();

  private Crypto() {}

  /** Writes a private key to a new file that only its owner can read. Returns the public key. */
  static String createKey(Path file) throws GeneralSecurityException, IOException {
    KeyPair pair = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.write(file, pair.getPrivate().getEncoded(), StandardOpenOption.SYNC);
    return HEX.formatHex(pair.getPublic().getEncoded());
  }

  static PrivateKey privateKey(Path file) throws GeneralSecurityException, IOException {
    return KeyFactory.getInstance(ALGORITHM)
        .generatePrivate(new PKCS8EncodedKeySpec(Files.readAllBytes(file)));
  }

  static PublicKey publicKey(String hex) throws GeneralSecurityException {
    PublicKey key =
        KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(HEX.parseHex(hex)));
    // An unusable key must fail now, rather than when a message names its account.
    Signature.getInstance(ALGORITHM).initVerify(key);
    return key;
  }

  static String sign(PrivateKey key, String text) throws GeneralSecurityException {
    Signature signer = Signature.getInstance(ALGORITHM);
    signer.initSign(key);
    signer.update(text.getBytes(UTF_8));
    return HEX.formatHex(signer.sign());
  }

  static boolean verify(PublicKey key, String text, String signature)
      throws GeneralSecurityException {
    Signature verifier = Signature.getInstance(ALGORITHM);
    verifier.initVerify(key);
    verifier.update(text.getBytes(UTF_8));
    try {
      return verifier.verify(HEX.parseHex(signature));
    } catch (SignatureException malformed) {
      return false;
    }
  }

  static String hash(String text) throws GeneralSecurityException {
    return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
  }
}
