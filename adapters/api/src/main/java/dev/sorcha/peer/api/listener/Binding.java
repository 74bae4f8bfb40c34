package dev.sorcha.peer.api.listener;

import dev.sorcha.peer.core.model.Hosts;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The socket of a listener and the names by which clients reach it.
 *
 * @param address address to bind; the wildcard address binds all
 * @param port 0 to 65535; 0 lets the system choose
 * @param tls context of the server; empty for plain text
 * @param hostNames names and IP addresses besides those of {@code address}, in lower case
 * @param pathPrefix path before all others behind a reverse proxy, such as {@code /node-1}; or
 *     empty
 */
public record Binding(
    InetAddress address,
    int port,
    Optional<SSLContext> tls,
    List<String> hostNames,
    String pathPrefix) {

  private static final String LOOPBACK = "127.0.0.1";

  public Binding {
    hostNames = List.copyOf(hostNames);
  }

  /** Whether other machines can reach this listener. */
  boolean isBeyondLoopback() {
    return !address.isLoopbackAddress();
  }

  /** The host and a port for programs of this machine, as in a URI. */
  public String local(int boundPort) {
    String host =
        address.isAnyLocalAddress() ? LOOPBACK : Hosts.canonical(address.getHostAddress());
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + boundPort;
  }

  /** The address for programs of this machine. */
  public URI localUri(int boundPort) {
    return URI.create((tls.isPresent() ? "https://" : "http://") + local(boundPort));
  }
}
