package dev.sorcha.peer.core.boundary;

import java.util.Optional;

/**
 * The behaviour of the node's NAT for UDP (RFC 5780, section 4; RFC 4787). Peers use TCP, for which
 * this is only a hint: a NAT that blocks packets of outsiders rarely admits their connections.
 *
 * @param hairpin whether the node reaches its own mapped address from inside; information only
 */
public record NatBehaviour(Rule mapping, Rule filtering, Optional<Boolean> hairpin) {

  /** The condition on which a mapping, or the admission of a packet, depends. */
  public enum Rule {
    /** There is no NAT: the external address equals the internal one. */
    NONE("none"),
    /** None: one mapping for all destinations, or packets from all senders are admitted. */
    ENDPOINT_INDEPENDENT("endpoint-independent"),
    /** The remote address. */
    ADDRESS_DEPENDENT("address-dependent"),
    /** The remote address and port. */
    ADDRESS_AND_PORT_DEPENDENT("address-and-port-dependent"),
    /** Unknown: no server can test it, or some answers were lost. */
    UNKNOWN("unknown");

    private final String words;

    Rule(String words) {
      this.words = words;
    }

    /** The name in the RFC. */
    public String words() {
      return words;
    }
  }

  /** The name in RFC 3489, which most router manuals use. */
  public String classicName() {
    return switch (mapping) {
      case NONE ->
          switch (filtering) {
            case ENDPOINT_INDEPENDENT, NONE -> "open internet";
            case ADDRESS_DEPENDENT, ADDRESS_AND_PORT_DEPENDENT -> "symmetric firewall";
            case UNKNOWN -> "no NAT";
          };
      case ENDPOINT_INDEPENDENT ->
          switch (filtering) {
            case ENDPOINT_INDEPENDENT, NONE -> "full cone";
            case ADDRESS_DEPENDENT -> "restricted cone";
            case ADDRESS_AND_PORT_DEPENDENT -> "port restricted cone";
            case UNKNOWN -> "cone";
          };
      case ADDRESS_DEPENDENT, ADDRESS_AND_PORT_DEPENDENT -> "symmetric";
      case UNKNOWN -> "unknown";
    };
  }
}
