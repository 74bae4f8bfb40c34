package dev.sorcha.peer.core.model;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Gives access to SHA-256, which every Java platform must have. */
public final class Sha256 {

  /** It is only ever copied, which is cheaper than a search of the providers. */
  private static final MessageDigest EMPTY = lookUp();

  private Sha256() {}

  public static MessageDigest newDigest() {
    try {
      return (MessageDigest) EMPTY.clone();
    } catch (CloneNotSupportedException unsupported) {
      return lookUp();
    }
  }

  private static MessageDigest lookUp() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError(impossible);
    }
  }
}
