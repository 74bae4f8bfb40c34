package dev.sorcha.peer.net.address;

import dev.sorcha.peer.core.boundary.NatBehaviour;
import dev.sorcha.peer.core.boundary.NatBehaviour.Rule;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Classifies a NAT's mapping and filtering of UDP, with a STUN server that has two addresses (RFC
 * 5780, 4.3 and 4.4). Also tests hairpinning: whether packets from inside reach the mapped address.
 */
final class NatProbe {

  /** For a test without an answer on some networks: three transmissions at 0, 0.5 and 1.5 s. */
  private static final Duration MAYBE = Duration.ofMillis(1_600);

  /** For a test that a server must answer. */
  private static final Duration SURELY = Duration.ofSeconds(3);

  private static final Duration HAIRPIN = Duration.ofMillis(400);

  private NatProbe() {}

  /**
   * Runs all tests; they take about five seconds behind a strict filter.
   *
   * @param client the client that has already asked the server; its mapping is tested
   * @param first the server's answer to that question
   * @return empty if the server has no second address
   */
  static Optional<NatBehaviour> probe(
      StunClient client, InetSocketAddress server, StunMessage first) throws IOException {
    if (first.mapped().isEmpty() || first.other().isEmpty()) {
      return Optional.empty();
    }
    InetSocketAddress mapped = first.mapped().get();
    InetSocketAddress other = first.other().get();
    boolean sameFamily = other.getAddress().getClass().equals(server.getAddress().getClass());
    if (!sameFamily
        // Forbidden by RFC 5780, 6: such a server would make any NAT look endpoint-independent.
        || other.getAddress().equals(server.getAddress())
        || other.getAddress().isLoopbackAddress() != server.getAddress().isLoopbackAddress()) {
      return Optional.empty();
    }
    InetSocketAddress local = new InetSocketAddress(client.local().getAddress(), 0);
    Rule filtering;
    Rule mapping;
    Optional<Boolean> hairpin;
    // The filtering test needs a mapping that has sent only to the server's first address.
    try (StunClient fresh = StunClient.open(local)) {
      filtering = filtering(fresh, server);
    }
    mapping = mapping(client, server, mapped, other);
    try (StunClient sender = StunClient.open(local)) {
      hairpin = Optional.of(client.receives(sender, mapped, HAIRPIN));
    }
    return Optional.of(new NatBehaviour(mapping, filtering, hairpin));
  }

  /**
   * Compares the mappings that two servers see. They reveal whether a mapping depends on the remote
   * address, without a server that has two. Filtering stays unknown.
   *
   * @param servers that have answered over UDP
   * @return empty unless two servers have different addresses of one family
   */
  static Optional<NatBehaviour> compare(List<InetSocketAddress> servers) {
    for (InetSocketAddress first : servers) {
      for (InetSocketAddress second : servers) {
        boolean sameFamily = first.getAddress().getClass().equals(second.getAddress().getClass());
        if (sameFamily && !first.getAddress().equals(second.getAddress())) {
          return compare(first, second);
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<NatBehaviour> compare(InetSocketAddress first, InetSocketAddress second) {
    try (StunClient client =
        StunClient.open(new InetSocketAddress(StunClient.sourceFor(first), 0))) {
      Optional<InetSocketAddress> one = mappedFor(client, first);
      Optional<InetSocketAddress> other = mappedFor(client, second);
      if (one.isEmpty() || other.isEmpty()) {
        return Optional.empty();
      }
      Rule mapping =
          one.get().equals(client.local())
              ? Rule.NONE
              : one.equals(other) ? Rule.ENDPOINT_INDEPENDENT : Rule.ADDRESS_DEPENDENT;
      return Optional.of(new NatBehaviour(mapping, Rule.UNKNOWN, Optional.empty()));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  private static Rule filtering(StunClient fresh, InetSocketAddress server) throws IOException {
    if (fresh.ask(server, 0, SURELY).isEmpty()) {
      return Rule.UNKNOWN;
    }
    int everything = StunMessage.CHANGE_ADDRESS | StunMessage.CHANGE_PORT;
    Optional<StunClient.Answer> answer = fresh.ask(server, everything, MAYBE);
    Rule rule = Rule.ENDPOINT_INDEPENDENT;
    if (answer.isEmpty()) {
      answer = fresh.ask(server, StunMessage.CHANGE_PORT, MAYBE);
      rule = Rule.ADDRESS_DEPENDENT;
    }
    if (answer.isEmpty()) {
      return Rule.ADDRESS_AND_PORT_DEPENDENT;
    }
    // An answer from the address that was asked proves nothing: the server ignored the change
    // request.
    return answer.get().from().equals(server) ? Rule.UNKNOWN : rule;
  }

  private static Rule mapping(
      StunClient client,
      InetSocketAddress server,
      InetSocketAddress mapped,
      InetSocketAddress other)
      throws IOException {
    if (mapped.equals(client.local())) {
      return Rule.NONE;
    }
    Optional<InetSocketAddress> second =
        mappedFor(client, new InetSocketAddress(other.getAddress(), server.getPort()));
    if (second.isEmpty()) {
      return Rule.UNKNOWN;
    }
    if (second.get().equals(mapped)) {
      return Rule.ENDPOINT_INDEPENDENT;
    }
    Optional<InetSocketAddress> third = mappedFor(client, other);
    if (third.isEmpty()) {
      return Rule.UNKNOWN;
    }
    return third.equals(second) ? Rule.ADDRESS_DEPENDENT : Rule.ADDRESS_AND_PORT_DEPENDENT;
  }

  private static Optional<InetSocketAddress> mappedFor(StunClient client, InetSocketAddress server)
      throws IOException {
    return client.ask(server, 0, SURELY).flatMap(answer -> answer.message().mapped());
  }
}
