package dev.sorcha.peer.core.address;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.AddressView.Verdict;
import dev.sorcha.peer.core.boundary.FoundAddress;
import dev.sorcha.peer.core.boundary.NatBehaviour;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerAddress;
import java.util.List;
import java.util.Optional;

/**
 * Explains in a sentence whether peers can dial this node, and how to mend it.
 *
 * @param verdict a sentence for people, with a full stop
 * @param fix the remedy, or empty
 * @param good whether no remedy is needed
 */
record ReachabilityAdvice(String verdict, String fix, boolean good) {

  /** The facts behind the advice. */
  record Facts(
      Verdict verdict,
      int reached,
      int failed,
      Optional<PeerAddress> advertised,
      boolean configured,
      int port,
      List<AddressFindings> findings,
      boolean linked,
      boolean metered,
      boolean hasLeaves) {}

  /** Nobody dials a leaf, so it only needs a link. */
  static ReachabilityAdvice ofLeaf(boolean linked) {
    return linked
        ? new ReachabilityAdvice(
            "Outbound only, because this node is a leaf. It is linked to a hub, so nothing needs to"
                + " be done.",
            "",
            true)
        : new ReachabilityAdvice(
            "This leaf is linked to no hub.",
            "let it open a stream to a full member; 'sorcha-peer health' says why dials fail",
            false);
  }

  static ReachabilityAdvice of(Facts facts) {
    List<FoundAddress> own = of(facts, AddressSource.INTERFACES);
    if (!own.isEmpty() && own.stream().allMatch(it -> Hosts.isLoopback(it.host()))) {
      return new ReachabilityAdvice(
          "This machine only. The peer port listens on loopback, where no other machine can dial"
              + " it.",
          "listen beyond it: remove ListenAddress, and create or join a private network, or accept"
              + " anyone with Security.Trust: open",
          false);
    }
    String at = facts.advertised().map(address -> " at " + address).orElse("");
    return switch (facts.verdict()) {
      case PUBLIC ->
          new ReachabilityAdvice(
              "Reachable%s: %d peers connected back.".formatted(at, facts.reached()), "", true);
      case PRIVATE -> outboundOnly(facts, "");
      case UNKNOWN -> unsure(facts, at);
    };
  }

  private static ReachabilityAdvice unsure(Facts facts, String at) {
    if (facts.reached() > 0) {
      return new ReachabilityAdvice(
          "Probably reachable%s: %d of %d peers connected back, and %d are wanted to be sure."
              .formatted(
                  at, facts.reached(), facts.reached() + facts.failed(), Reachability.QUORUM),
          "",
          true);
    }
    if (facts.failed() > 0) {
      return outboundOnly(facts, "Probably ");
    }
    if (facts.linked()) {
      return linkedButUntried(facts, at);
    }
    if (facts.hasLeaves()) {
      return new ReachabilityAdvice(
          "Reachable by the leaves that have connected. No peer is linked that could check the"
              + " address.",
          "",
          true);
    }
    String unknown =
        facts.advertised().isPresent()
            ? "It is unknown whether peers can dial this node" + at + ": no peer has tried."
            : "The address is unknown, and no peer has tried to connect back. Until one does, this"
                + " node counts as private.";
    return new ReachabilityAdvice(
        unknown,
        "link to a peer: --bootstrap HOST:PORT; if one is set, 'sorcha-peer health' says why it"
            + " cannot be reached",
        false);
  }

  /**
   * A peer cannot dial back through a proxy or a web server, and is not asked on a metered line.
   */
  private static ReachabilityAdvice linkedButUntried(Facts facts, String at) {
    if (facts.metered()) {
      return new ReachabilityAdvice(
          "Outbound only, because the line is metered. This node is linked and receives"
              + " transactions, so nothing needs to be done.",
          "",
          false);
    }
    return new ReachabilityAdvice(
        "This node is linked and receives transactions. It is unknown whether peers can dial it"
            + at
            + ", because none of its peers could try.",
        at.isEmpty()
            ? "none is needed for a branch; if peers should dial this node, set"
                + " NetworkAddress.ExternalAddress"
            : "",
        false);
  }

  private static ReachabilityAdvice outboundOnly(Facts facts, String begin) {
    String where =
        facts
            .advertised()
            .map(at -> "port " + at.port() + "/tcp is closed at " + at.host())
            .orElse("port " + facts.port() + "/tcp is closed where they see this node");
    String verdict =
        (begin.isEmpty() ? "Outbound only." : begin + "outbound only.")
            + " You receive transactions, but peers cannot dial you: "
            + where
            + ".";
    return new ReachabilityAdvice(verdict, fix(facts), false);
  }

  private static String fix(Facts facts) {
    if (facts.advertised().filter(PeerAddress::isWebSocket).isPresent()) {
      return "let the web server pass WebSocket upgrades on to the peer port, or correct"
          + " NetworkAddress.ExternalAddress";
    }
    if (isBehindNothing(facts)) {
      return "let TCP " + facts.port() + " in through the firewall";
    }
    String inside =
        of(facts, AddressSource.INTERFACES).stream()
            .findFirst()
            .map(it -> " to " + it.host())
            .orElse("");
    String forward = "forward TCP " + facts.port() + " on the router" + inside;
    String mapping =
        of(facts, AddressSource.MAPPING).isEmpty()
            ? ", or turn UPnP or NAT-PMP on there"
            : ", and on the router before it";
    String override =
        facts.configured()
            ? ", or correct NetworkAddress.ExternalAddress"
            : ", or set NetworkAddress.ExternalAddress if another address is right";
    return forward + mapping + override;
  }

  /** Whether the node is behind no NAT, so that only a firewall can keep peers away. */
  private static boolean isBehindNothing(Facts facts) {
    boolean noMapping =
        facts.findings().stream()
            .flatMap(told -> told.nat().stream())
            .anyMatch(nat -> nat.mapping() == NatBehaviour.Rule.NONE);
    return noMapping
        || facts
            .advertised()
            .filter(at ->
                of(facts, AddressSource.INTERFACES).stream()
                    .anyMatch(it -> it.host().equals(at.host())))
            .isPresent();
  }

  private static List<FoundAddress> of(Facts facts, AddressSource source) {
    return facts.findings().stream()
        .filter(told -> told.source() == source)
        .flatMap(told -> told.found().stream())
        .toList();
  }
}
