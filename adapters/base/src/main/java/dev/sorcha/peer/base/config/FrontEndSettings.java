package dev.sorcha.peer.base.config;

import java.util.List;
import java.util.Locale;

/**
 * The web servers or load balancers in front of the peer port.
 *
 * @param addresses the addresses from which they connect
 * @param header the one header that they set; a client could have written any other
 */
public record FrontEndSettings(List<IpRange> addresses, Header header) {

  /** No front ends. */
  public static final FrontEndSettings NONE = new FrontEndSettings(List.of(), Header.NONE);

  /** The way in which a front end reports the address of its client. */
  public enum Header {
    NONE,
    X_FORWARDED_FOR,
    FORWARDED,
    PROXY_PROTOCOL;

    static Header parse(String word) {
      return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
  }

  public FrontEndSettings {
    addresses = List.copyOf(addresses);
  }
}
