package dev.sorcha.peer.core.model;

import java.util.regex.Pattern;

/**
 * The address at which a peer listens: a TCP port, or the URL of a WebSocket. Only operators and
 * the members of a closed network may give names or URLs. Otherwise an outsider could make this
 * node resolve any name (threat A10).
 *
 * @param host IP literal without brackets, or a DNS name, 1 to 255 characters; IPv6 in canonical
 *     form
 * @param port 1 to 65535
 * @param path the path of a {@code wss://} URL, beginning with a slash; empty for a TCP port
 */
public record PeerAddress(String host, int port, String path) {

  private static final String SCHEME = "https://";
  private static final String WEBSOCKET = "wss://";
  private static final int WEBSOCKET_PORT = 443;
  private static final Pattern PATH = Pattern.compile("/[A-Za-z0-9._~/-]{0,127}");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");
  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

  /**
   * @throws IllegalArgumentException naming the value and what was expected
   */
  public PeerAddress {
    if (host.isBlank() || host.length() > 255) {
      throw new IllegalArgumentException("host: '" + host + "' (expected: 1 to 255 characters)");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port: " + port + " (expected: 1..65535)");
    }
    if (!path.isEmpty() && !PATH.matcher(path).matches()) {
      throw new IllegalArgumentException(
          "path: '" + path + "' (expected: / and up to 127 letters, digits and . _ ~ / -)");
    }
    host = Hosts.canonical(host);
  }

  /** The address of a TCP port. */
  public PeerAddress(String host, int port) {
    this(host, port, "");
  }

  public boolean isWebSocket() {
    return !path.isEmpty();
  }

  /** Whether this is a DNS name or a URL, rather than an IP address with a port. */
  public boolean isNamed() {
    return isWebSocket() || (!Hosts.isIpLiteral(host) && NAME.matcher(host).matches());
  }

  /** Whether the address leads to this machine's loopback interface. */
  public boolean isLoopback() {
    return Hosts.namesLoopback(host);
  }

  /**
   * Reads {@code host:port}, {@code [ipv6]:port}, {@code wss://host[:port][/path]}, or the original
   * services' {@code https://host:port}. Blanks at the ends are ignored.
   *
   * @throws IllegalArgumentException naming the value and what was expected
   */
  public static PeerAddress parse(String text) {
    String rest = withoutScheme(text);
    if (!text.strip().regionMatches(true, 0, WEBSOCKET, 0, WEBSOCKET.length())) {
      return parse(text, rest.endsWith("/") ? rest.substring(0, rest.length() - 1) : rest, "");
    }
    int slash = rest.indexOf('/', WEBSOCKET.length());
    String authority = rest.substring(WEBSOCKET.length(), slash < 0 ? rest.length() : slash);
    boolean hasPort = authority.lastIndexOf(':') > authority.lastIndexOf(']');
    return parse(
        text,
        hasPort ? authority : authority + ":" + WEBSOCKET_PORT,
        slash < 0 ? "/" : rest.substring(slash));
  }

  /**
   * Reads an address like {@link #parse(String)}, or a host without a port.
   *
   * @throws IllegalArgumentException naming the value and what was expected
   */
  public static PeerAddress parse(String text, int defaultPort) {
    return Hosts.isIpLiteral(text) || NAME.matcher(text).matches()
        ? new PeerAddress(text, defaultPort)
        : parse(text);
  }

  /** Reads the part {@code host:port} of the text. */
  private static PeerAddress parse(String text, String rest, String path) {
    int colon = rest.lastIndexOf(':');
    if (colon <= 0 || colon == rest.length() - 1) {
      throw new IllegalArgumentException("address: '" + text + "' (expected: host:port)");
    }
    String host = rest.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
      if (host.indexOf(':') < 0 || !Hosts.isIpLiteral(host)) {
        throw new IllegalArgumentException("address: '" + text + "' (expected: [ipv6]:port)");
      }
    } else if (host.indexOf(':') >= 0) {
      throw new IllegalArgumentException("address: '" + text + "' (expected: [ipv6]:port)");
    } else if (!NAME.matcher(host).matches()) {
      throw new IllegalArgumentException(
          "address: '" + text + "' (expected: host:port with a host of letters, digits, . - _)");
    }
    String port = rest.substring(colon + 1);
    if (!PORT.matcher(port).matches()) {
      throw new IllegalArgumentException(
          "address: '" + text + "' (expected: host:port with a port of 1..65535)");
    }
    return new PeerAddress(host, Integer.parseInt(port), path);
  }

  /** The text without blanks at its ends and without {@code https://}, in any letter case. */
  public static String withoutScheme(String text) {
    String bare = text.strip();
    return bare.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? bare.substring(SCHEME.length())
        : bare;
  }

  /** Returns {@code host:port} as in a URL. A WebSocket's default port is left out. */
  public String authority() {
    String shown = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    return isWebSocket() && port == WEBSOCKET_PORT ? shown : shown + ":" + port;
  }

  @Override
  public String toString() {
    return isWebSocket() ? WEBSOCKET + authority() + path : authority();
  }
}
