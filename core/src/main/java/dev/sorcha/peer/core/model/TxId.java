package dev.sorcha.peer.core.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The ID of a transaction: SHA-256 of its exact bytes.
 *
 * <p>Four longs, big-endian, instead of an array: records of arrays do not compare by content. JSON
 * and people use {@link #hex()}, peers {@link #base64()}. {@link #parse} reads both, and Base64url.
 */
public record TxId(long a, long b, long c, long d) implements Comparable<TxId> {

  /** Length of the digest in bytes. */
  public static final int BYTES = 32;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** The id of these bytes. */
  public static TxId hash(byte[] bytes) {
    return hash(bytes, 0, bytes.length);
  }

  /** The ID of some bytes of an array. */
  public static TxId hash(byte[] array, int from, int size) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(array, from, size);
    return ofDigest(digest.digest());
  }

  /**
   * The id with this digest.
   *
   * @throws IllegalArgumentException unless there are exactly {@value #BYTES} bytes
   */
  public static TxId ofDigest(byte[] digest) {
    if (digest.length != BYTES) {
      throw new IllegalArgumentException("digest: " + digest.length + " bytes (expected: 32)");
    }
    return at(digest, 0);
  }

  /** The ID whose digest begins at this offset of an array. */
  public static TxId at(byte[] array, int offset) {
    return new TxId(
        longAt(array, offset),
        longAt(array, offset + 8),
        longAt(array, offset + 16),
        longAt(array, offset + 24));
  }

  /**
   * Reads an ID as 64 hex digits, Base64 or Base64url, padded or not.
   *
   * @throws IllegalArgumentException if the text has another form; the message shows it
   */
  public static TxId parse(String text) {
    try {
      if (text.length() == 2 * BYTES) {
        return ofDigest(HexFormat.of().parseHex(text));
      }
      if (text.length() == 43 || text.length() == 44) {
        return ofDigest(Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
      }
    } catch (IllegalArgumentException notThatForm) {
      throw notAHash(text, notThatForm);
    }
    throw notAHash(text, null);
  }

  private static IllegalArgumentException notAHash(String text, @Nullable Throwable cause) {
    String shown = text.length() > 80 ? text.substring(0, 80) + "..." : text;
    return new IllegalArgumentException(
        "hash: '" + shown + "' (expected: SHA-256 as 64 hex digits, Base64 or Base64url)", cause);
  }

  /** The 32 bytes of the digest, in a new array. */
  public byte[] toBytes() {
    byte[] out = new byte[BYTES];
    put(out, 0);
    return out;
  }

  /** Writes the 32 bytes of the digest into an array, from this offset. */
  public void put(byte[] out, int offset) {
    put(out, offset, a);
    put(out, offset + 8, b);
    put(out, offset + 16, c);
    put(out, offset + 24, d);
  }

  /** 64 lower-case hex digits: what {@code sha256sum FILE} prints. */
  public String hex() {
    return HexFormat.of().formatHex(toBytes());
  }

  /** Standard padded Base64: the original services' form, on the peer wire. */
  public String base64() {
    return Base64.getEncoder().encodeToString(toBytes());
  }

  /** The first ten hex digits, for lines that people read. */
  public String shortHex() {
    return shorten(hex());
  }

  /** Returns the short form of the ID of a transaction, a message or a peer. */
  public static String shorten(String hex) {
    return hex.substring(0, Math.min(10, hex.length()));
  }

  @Override
  public int compareTo(TxId other) {
    int order = Long.compareUnsigned(a, other.a);
    if (order == 0) {
      order = Long.compareUnsigned(b, other.b);
    }
    if (order == 0) {
      order = Long.compareUnsigned(c, other.c);
    }
    return order != 0 ? order : Long.compareUnsigned(d, other.d);
  }

  /** One word is enough, because the bits come from a hash. */
  @Override
  public int hashCode() {
    return Long.hashCode(a);
  }

  /** Written by hand, which takes half the time: no other object is compared as often. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TxId id && a == id.a && b == id.b && c == id.c && d == id.d;
  }

  @Override
  public String toString() {
    return hex();
  }

  private static long longAt(byte[] bytes, int offset) {
    return (long) LONGS.get(bytes, offset);
  }

  private static void put(byte[] out, int offset, long value) {
    LONGS.set(out, offset, value);
  }
}
