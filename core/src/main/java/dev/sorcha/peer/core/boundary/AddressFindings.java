package dev.sorcha.peer.core.boundary;

import java.util.List;
import java.util.Optional;

/**
 * The answer of one source about the node's own address.
 *
 * @param found the addresses, at most {@value #MAX}
 * @param failures descriptions of failed lookups, one per server, at most {@value #MAX}
 * @param nat the behaviour of the NAT, if an RFC 5780 STUN server tested it
 */
public record AddressFindings(
    AddressSource source,
    List<FoundAddress> found,
    List<String> failures,
    Optional<NatBehaviour> nat) {

  /** Interfaces or servers per answer. */
  public static final int MAX = 32;

  public AddressFindings {
    found = List.copyOf(found.subList(0, Math.min(MAX, found.size())));
    failures = List.copyOf(failures.subList(0, Math.min(MAX, failures.size())));
  }

  /** An answer without NAT behaviour. */
  public AddressFindings(AddressSource source, List<FoundAddress> found, List<String> failures) {
    this(source, found, failures, Optional.empty());
  }
}
