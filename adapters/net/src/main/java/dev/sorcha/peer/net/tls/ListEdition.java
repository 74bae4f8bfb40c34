package dev.sorcha.peer.net.tls;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Comparator;

/**
 * The place of a revocation list among those of its signer and scope. The CRL number decides (RFC
 * 5280, 5.2.3). OpenSSL writes none by default, and can make two lists in one second, so the date
 * and then the length break a tie.
 *
 * @param number {@link #UNNUMBERED} if the list has none
 */
public record ListEdition(BigInteger number, Instant issuedAt, int entries) {

  public static final BigInteger UNNUMBERED = BigInteger.valueOf(-1);

  /** RFC 5280 permits 20 bytes, and the sign may take another. */
  public static final int MAX_NUMBER_BYTES = 21;

  private static final Comparator<ListEdition> ORDER =
      Comparator.comparing(ListEdition::number)
          .thenComparing(ListEdition::issuedAt)
          .thenComparingInt(ListEdition::entries);

  public boolean isAfter(ListEdition other) {
    return ORDER.compare(this, other) > 0;
  }
}
