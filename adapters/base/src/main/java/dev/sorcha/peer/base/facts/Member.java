package dev.sorcha.peer.base.facts;

import java.time.Instant;

/**
 * A member of a private network, as its certificate says.
 *
 * @param network name of the network
 * @param name name of the member
 * @param readOnly whether the member may only fetch transactions
 * @param until end of the certificate
 * @param isLeaf whether it is limited to some topics
 */
public record Member(String network, String name, boolean readOnly, Instant until, boolean isLeaf) {
  public static final String LEAF = "leaf";

  /** The word for the member's role: {@code full}, {@code read-only} or {@code leaf}. */
  public String role() {
    return role(readOnly, isLeaf);
  }

  public static String role(boolean readOnly, boolean isLeaf) {
    if (isLeaf) {
      return LEAF;
    }
    return readOnly ? "read-only" : "full";
  }
}
