package dev.sorcha.peer.client.internal;

/** The order in which a node lists the keys of a table. */
public final class KeyOrder {

  private KeyOrder() {}

  /** Compares code points, which gives the order of the keys' UTF-8. */
  public static int compare(String one, String other) {
    for (int i = 0; i < Math.min(one.length(), other.length()); i++) {
      if (one.charAt(i) != other.charAt(i)) {
        return Integer.compare(one.codePointAt(i), other.codePointAt(i));
      }
    }
    return Integer.compare(one.length(), other.length());
  }
}
