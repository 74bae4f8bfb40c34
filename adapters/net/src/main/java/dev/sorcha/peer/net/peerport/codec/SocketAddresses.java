package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.core.model.Hosts;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Converts socket addresses to the hosts that the core knows. */
public final class SocketAddresses {

  private SocketAddresses() {}

  /** Returns the IP literal without a scope, or an empty string if there is none. */
  public static String host(@Nullable SocketAddress address) {
    if (address instanceof InetSocketAddress inet && inet.getAddress() != null) {
      String text = inet.getAddress().getHostAddress();
      int scope = text.indexOf('%');
      return Hosts.canonical(scope < 0 ? text : text.substring(0, scope));
    }
    return "";
  }
}
