package dev.sorcha.peer.api.listener;

import dev.sorcha.peer.core.model.Hosts;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Valid host names of a listener. A browser redirected here by a foreign page's DNS still names
 * that page's host (threat L1).
 *
 * <p>On loopback only the listener's own names with its port are valid. Configured names are valid
 * with any port, because proxies and port mappings change it. Beyond loopback {@code localhost} and
 * every IP address are valid, too: a page that names them was not loaded through DNS.
 */
public final class ListenerNames {

  private static final Pattern PORT = Pattern.compile(":[0-9]{1,5}$");

  private final Binding binding;
  private final String own;
  private final Set<String> authorities;
  private final Set<String> origins;
  private final String cookieName;

  /**
   * Collects the names of a listener.
   *
   * @param port bound port
   */
  public ListenerNames(Binding binding, int port) {
    this.binding = binding;
    this.own = binding.local(port);
    this.authorities =
        Stream.of("127.0.0.1:" + port, "localhost:" + port, "[::1]:" + port, own)
            .collect(Collectors.toUnmodifiableSet());
    String scheme = binding.tls().isPresent() ? "https://" : "http://";
    this.origins =
        authorities.stream()
            .map(authority -> scheme + authority)
            .collect(Collectors.toUnmodifiableSet());
    this.cookieName = "sorcha-peer-" + port;
  }

  /** Whether {@code host} or {@code host:port} names this listener. */
  public boolean isHere(String authority) {
    if (isOwn(authority)) {
      return true;
    }
    String host = host(authority.toLowerCase(Locale.ROOT));
    return isConfigured(host)
        || (binding.isBeyondLoopback() && (host.equals("localhost") || Hosts.isIpLiteral(host)));
  }

  /** Clients in Kubernetes often end a full name with a dot, which skips the DNS search list. */
  private boolean isConfigured(String host) {
    return binding.hostNames().contains(host)
        || (host.endsWith(".")
            && binding.hostNames().contains(host.substring(0, host.length() - 1)));
  }

  /** Whether this is an address of the listener itself, with its port. */
  public boolean isOwn(String authority) {
    return authorities.contains(authority.toLowerCase(Locale.ROOT));
  }

  /** Returns the address of the listener for programs of this machine, with its port. */
  public String own() {
    return own;
  }

  /**
   * Whether a page of this origin was served by this listener.
   *
   * @param authority valid host of the request
   */
  public boolean isOurPage(String origin, String authority) {
    String asked = origin.toLowerCase(Locale.ROOT);
    if (origins.contains(asked)) {
      return true;
    }
    String from = asked.replaceFirst("^https?://", "");
    return !from.equals(asked)
        && (binding.hostNames().contains(host(from))
            || (binding.isBeyondLoopback() && from.equals(authority.toLowerCase(Locale.ROOT))));
  }

  private static String host(String authority) {
    String host = PORT.matcher(authority).replaceFirst("");
    return host.startsWith("[") && host.endsWith("]")
        ? Hosts.canonical(host.substring(1, host.length() - 1))
        : host;
  }

  /**
   * Returns the name of the session cookie. It includes the port, because browsers send a cookie to
   * all ports of a host.
   */
  public String cookieName() {
    return cookieName;
  }

  /** Whether other machines can reach the listener. */
  public boolean areBeyondLoopback() {
    return binding.isBeyondLoopback();
  }

  /** Returns the valid names and the key that adds others, for messages. */
  public String expected() {
    return "one of "
        + authorities.stream().sorted().toList()
        + (binding.isBeyondLoopback() ? ", localhost, an IP address" : "")
        + ", or a name in Api.HostNames";
  }
}
