package dev.sorcha.peer.net.address;

import dev.sorcha.peer.core.model.PeerAddress;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Looks up the own address once, in a separate process: tests start it behind a real router. The
 * arguments are {@code stun HOST}, or a router protocol and {@code forward} or {@code remove}.
 */
final class AddressTrial {

  private static final int PORT = 5001;

  private AddressTrial() {}

  public static void main(String[] arguments) throws Exception {
    if (arguments[0].equals("stun")) {
      new Stun(List.of(new PeerAddress(arguments[1], 3478)))
          .ask()
          .found()
          .forEach(found -> System.out.println(found.host() + " by " + found.by()));
      return;
    }
    Gateway gateway = DefaultRoute.gateway(InetAddress.ofLiteral("0.0.0.0")).orElseThrow();
    PortProtocol protocol =
        switch (arguments[0]) {
          case "PCP" ->
              new Pcp(
                  gateway,
                  UdpQuestion.PORT,
                  PORT,
                  Pcp.nonce("trial".getBytes(StandardCharsets.US_ASCII)));
          case "NAT-PMP" -> new NatPmp(gateway, UdpQuestion.PORT, PORT);
          default -> new Upnp(gateway, Ssdp.PORT, PORT);
        };
    Forwarded made = protocol.forward();
    System.out.println(
        Texts.literal(made.outside()) + ":" + made.port() + " for " + made.lifetime().toMinutes());
    if (arguments[1].equals("remove")) {
      protocol.remove();
    }
  }
}
