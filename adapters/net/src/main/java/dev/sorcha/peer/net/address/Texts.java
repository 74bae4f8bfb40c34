package dev.sorcha.peer.net.address;

import dev.sorcha.peer.core.model.Hosts;
import java.net.InetAddress;

/** Writes addresses in the form that the core reads. */
final class Texts {

  private Texts() {}

  /** The canonical text of an address, without an IPv6 zone. */
  static String literal(InetAddress address) {
    String text = address.getHostAddress();
    int zone = text.indexOf('%');
    return Hosts.canonical(zone < 0 ? text : text.substring(0, zone));
  }
}
