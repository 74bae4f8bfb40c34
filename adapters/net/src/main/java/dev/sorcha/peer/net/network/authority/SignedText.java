package dev.sorcha.peer.net.network.authority;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.Signature;
import java.util.Base64;
import java.util.Optional;

/** A UTF-8 text and its signature with SHA-256, both in Base64url and separated by a dot. */
final class SignedText {

  private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

  private SignedText() {}

  static String sign(PrivateKey key, String text) throws GeneralSecurityException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    Signature signature = signature(key);
    signature.initSign(key);
    signature.update(bytes);
    return ENCODER.encodeToString(bytes) + "." + ENCODER.encodeToString(signature.sign());
  }

  /** The text; empty if it is malformed or was not signed with this key. */
  static Optional<String> verified(NetworkKey key, String signed) {
    int dot = signed.indexOf('.');
    if (dot < 0) {
      return Optional.empty();
    }
    try {
      byte[] text = Base64.getUrlDecoder().decode(signed.substring(0, dot));
      return key.hasSigned(text, Base64.getUrlDecoder().decode(signed.substring(dot + 1)))
          ? Optional.of(new String(text, StandardCharsets.UTF_8))
          : Optional.empty();
    } catch (GeneralSecurityException | IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  static Signature signature(Key key) throws GeneralSecurityException {
    return Signature.getInstance(
        key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
  }
}
