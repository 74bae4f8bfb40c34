package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.model.Hosts;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/** Finds out whether a name stands for several machines, like that of a headless service. */
final class Machines {

  private Machines() {}

  /** Asks the resolver, which blocks: not for socket threads. */
  static boolean areSeveral(String host) {
    if (Hosts.isIpLiteral(host)) {
      return false;
    }
    try {
      return areSeveral(InetAddress.getAllByName(host));
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  /**
   * Whether these addresses belong to several machines. One machine may have an address of each
   * family.
   */
  static boolean areSeveral(InetAddress... addresses) {
    long four = Arrays.stream(addresses).filter(Inet4Address.class::isInstance).distinct().count();
    long all = Arrays.stream(addresses).distinct().count();
    return four > 1 || all - four > 1;
  }
}
