package dev.sorcha.peer.net.keys;

import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;

/** The keys that peers may use. */
public final class KeyStrength {

  private static final int MIN_RSA_BITS = 2_048;
  private static final int MIN_EC_BITS = 256;

  /** BoringSSL signs with SHA-256 and SHA-384 alone, so it refuses larger curves. */
  private static final int MAX_EC_BITS = 384;

  private KeyStrength() {}

  /** Edwards curves are refused, too: BoringSSL lacks them, and a key must work with every node. */
  public static boolean suffices(PublicKey key) {
    return switch (key) {
      case RSAPublicKey rsa -> rsa.getModulus().bitLength() >= MIN_RSA_BITS;
      case ECPublicKey ec -> {
        int bits = ec.getParams().getOrder().bitLength();
        yield bits >= MIN_EC_BITS && bits <= MAX_EC_BITS;
      }
      default -> false;
    };
  }

  /** A key for people, such as {@code RSA of 1024 bits}. */
  public static String describe(PublicKey key) {
    return switch (key) {
      case RSAPublicKey rsa -> "RSA of " + rsa.getModulus().bitLength() + " bits";
      case ECPublicKey ec -> "EC of " + ec.getParams().getOrder().bitLength() + " bits";
      default -> key.getAlgorithm();
    };
  }

  /** The permitted keys, for messages. */
  public static final String EXPECTED = "P-256, P-384, or RSA of 2048 bits or more";
}
