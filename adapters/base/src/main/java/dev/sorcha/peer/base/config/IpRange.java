package dev.sorcha.peer.base.config;

import dev.sorcha.peer.core.model.Hosts;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The IP addresses that share their first {@code bits} with {@code base}. */
public record IpRange(InetAddress base, int bits) {

  private static final Pattern CIDR = Pattern.compile("([^/]+)(?:/([0-9]{1,3}))?");

  /** Parses one address, or a range such as {@code 10.0.0.0/8}; empty for any other text. */
  public static Optional<IpRange> parse(String text) {
    Matcher parts = CIDR.matcher(text);
    if (!parts.matches() || !Hosts.isIpLiteral(parts.group(1))) {
      return Optional.empty();
    }
    InetAddress base = InetAddress.ofLiteral(parts.group(1));
    int maxBits = base.getAddress().length * Byte.SIZE;
    int bits = parts.group(2) == null ? maxBits : Integer.parseInt(parts.group(2));
    return bits <= maxBits ? Optional.of(new IpRange(base, bits)) : Optional.empty();
  }

  /** Whether the host is an IP address in this range. */
  public boolean contains(String host) {
    if (!Hosts.isIpLiteral(host)) {
      return false;
    }
    byte[] first = base.getAddress();
    byte[] other = InetAddress.ofLiteral(host).getAddress();
    int differingBits = new BigInteger(1, first).xor(new BigInteger(1, other)).bitLength();
    return first.length == other.length && differingBits <= first.length * Byte.SIZE - bits;
  }

  @Override
  public String toString() {
    return Hosts.canonical(base.getHostAddress()) + "/" + bits;
  }
}
