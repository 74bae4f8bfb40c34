package dev.sorcha.peer.net.peerport.proxy;

import dev.sorcha.peer.base.config.IpRange;
import dev.sorcha.peer.core.model.Hosts;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The targets of {@code NO_PROXY}: names with their subdomains, addresses, networks such as {@code
 * 10.0.0.0/8}, or {@code *} for all. An entry may be limited to a port. A list read from the
 * variable always includes this machine.
 */
public final class NoProxy {

  /** No exceptions: even connections to this machine use the proxy. */
  public static final NoProxy NONE = new NoProxy(List.of());

  private static final Pattern NETWORK = Pattern.compile("\\[?([0-9a-f:.]+)]?/([0-9]{1,3})");
  private static final Pattern WITH_PORT =
      Pattern.compile("(?:\\[([0-9a-f:.]+)]|([^:]+))(?::([0-9]{1,5}))?");

  private final List<BiPredicate<String, Integer>> entries;

  private NoProxy(List<BiPredicate<String, Integer>> entries) {
    this.entries = entries;
  }

  /** Parses the variable's value; commas or blanks separate its entries. */
  public static NoProxy of(String text) {
    return new NoProxy(
        Arrays.stream((text + ",localhost,127.0.0.0/8,::1").split("[,\\s]+"))
            .filter(entry -> !entry.isEmpty())
            .map(entry -> entry(entry.toLowerCase(Locale.ROOT)))
            .toList());
  }

  private static BiPredicate<String, Integer> entry(String text) {
    if (text.equals("*")) {
      return (host, port) -> true;
    }
    Matcher network = NETWORK.matcher(text);
    if (network.matches() && Hosts.isIpLiteral(network.group(1))) {
      Optional<IpRange> range = IpRange.parse(network.group(1) + "/" + network.group(2));
      return (host, port) -> range.filter(it -> it.contains(host)).isPresent();
    }
    // An IPv6 address without brackets has colons but no port.
    Matcher parts = WITH_PORT.matcher(Hosts.isIpLiteral(text) ? "[" + text + "]" : text);
    if (!parts.matches()) {
      return (host, port) -> false;
    }
    String name = parts.group(1) == null ? parts.group(2) : parts.group(1);
    Optional<Integer> only = Optional.ofNullable(parts.group(3)).map(Integer::parseInt);
    String end = name.replaceFirst("^\\*?\\.", "");
    Optional<byte[]> address = address(end);
    return (host, port) ->
        only.map(port::equals).orElse(true)
            && (address.isPresent()
                ? address(host).filter(at -> Arrays.equals(at, address.get())).isPresent()
                : host.equals(end) || host.endsWith("." + end));
  }

  private static Optional<byte[]> address(String host) {
    return Hosts.isIpLiteral(host)
        ? Optional.of(InetAddress.ofLiteral(host).getAddress())
        : Optional.empty();
  }

  boolean has(String host, int port) {
    String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    return entries.stream().anyMatch(entry -> entry.test(name, port));
  }
}
