package dev.sorcha.peer.net.address;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.FoundAddress;
import dev.sorcha.peer.core.boundary.NatBehaviour;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Asks several STUN servers at once, each over IPv4 and IPv6. A server that is silent over UDP is
 * asked over TCP. The first server with a second address also tests the NAT; without such a server,
 * two servers are compared.
 */
final class Stun {

  /** Covers retransmissions at 0, 0.5, 1.5 and 3.5 s (RFC 8489, 6.2.1); the RFC waits 39.5 s. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final List<PeerAddress> servers;

  Stun(List<PeerAddress> servers) {
    this.servers = List.copyOf(servers);
  }

  /**
   * The result of one look-up at one server.
   *
   * @param server the address that answered over UDP
   */
  private record Result(
      Optional<FoundAddress> found,
      Optional<NatBehaviour> nat,
      Optional<String> failure,
      Optional<InetSocketAddress> server) {

    static Result found(StunMessage message, String by) {
      return new Result(
          message
              .mapped()
              .map(mapped ->
                  new FoundAddress(
                      AddressSource.STUN,
                      Texts.literal(mapped.getAddress()),
                      mapped.getPort(),
                      by)),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    static Result failed(String why) {
      return new Result(Optional.empty(), Optional.empty(), Optional.of(why), Optional.empty());
    }

    Result overUdp(InetSocketAddress from, Optional<NatBehaviour> behaviour) {
      return new Result(found, behaviour, failure, Optional.of(from));
    }
  }

  AddressFindings ask() throws InterruptedException {
    Map<String, InetSocketAddress> targets = new LinkedHashMap<>();
    List<String> failures = new ArrayList<>();
    for (PeerAddress server : servers) {
      resolve(server, targets, failures);
    }
    List<Result> results =
        AtOnce.all(
            targets.entrySet().stream()
                .map(target -> AtOnce.task(() -> one(target.getKey(), target.getValue())))
                .toList());
    List<FoundAddress> found = new ArrayList<>();
    Optional<NatBehaviour> nat = Optional.empty();
    for (Result answer : results) {
      answer.found().ifPresent(found::add);
      answer.failure().ifPresent(failures::add);
      nat = nat.or(answer::nat);
    }
    if (nat.isEmpty()) {
      nat = NatProbe.compare(results.stream().flatMap(it -> it.server().stream()).toList());
    }
    return new AddressFindings(AddressSource.STUN, found, failures, nat);
  }

  /** Takes at most one address per family, because a server's other addresses add nothing. */
  private static void resolve(
      PeerAddress server, Map<String, InetSocketAddress> targets, List<String> failures) {
    try {
      InetAddress[] all = InetAddress.getAllByName(server.host());
      for (boolean four : new boolean[] {true, false}) {
        Arrays.stream(all)
            .filter(address -> address instanceof Inet4Address == four)
            .findFirst()
            .ifPresent(address ->
                targets.put(
                    server + (four ? "" : " over IPv6"),
                    new InetSocketAddress(address, server.port())));
      }
    } catch (UnknownHostException unknown) {
      failures.add(server + ": no address for this name");
    }
  }

  private static Result one(String name, InetSocketAddress server) {
    String overUdp;
    try {
      return askedOverUdp(name, server);
    } catch (IOException unanswered) {
      // Covers a local firewall that blocks UDP, too: TCP exists for such sites.
      overUdp = String.valueOf(unanswered.getMessage());
    }
    try {
      StunMessage message =
          StunClient.askOverTcp(server, TIMEOUT)
              .orElseThrow(() -> new IOException("no answer"))
              .message();
      return message.isSuccess()
          ? Result.found(message, name + " over TCP")
          : Result.failed(name + ": error " + message.error());
    } catch (IOException failed) {
      String overTcp = String.valueOf(failed.getMessage());
      return Result.failed(
          overTcp.equals(overUdp)
              ? name + ": " + overUdp + " over UDP or TCP"
              : name + ": " + overUdp + " over UDP; " + overTcp + " over TCP");
    }
  }

  /** Any response ends the question, even an error (RFC 8489, 6.3.4). */
  private static Result askedOverUdp(String name, InetSocketAddress server) throws IOException {
    InetSocketAddress from = new InetSocketAddress(StunClient.sourceFor(server), 0);
    try (StunClient client = StunClient.open(from)) {
      StunMessage message = asked(client, server);
      InetSocketAddress answering = server;
      Optional<InetSocketAddress> alternate = message.alternate().filter(it -> isAlike(it, server));
      if (alternate.isPresent()) {
        answering = alternate.get();
        message = asked(client, answering);
      }
      return message.isSuccess()
          ? Result.found(message, name)
              .overUdp(answering, NatProbe.probe(client, answering, message))
          : Result.failed(name + ": error " + message.error());
    }
  }

  private static StunMessage asked(StunClient client, InetSocketAddress server) throws IOException {
    return client.ask(server, 0, TIMEOUT).orElseThrow(() -> new IOException("no answer")).message();
  }

  /**
   * Refuses alternates of another scope or family: a server on the Internet must not redirect this
   * node into a private network.
   */
  private static boolean isAlike(InetSocketAddress one, InetSocketAddress other) {
    return one.getAddress().getClass().equals(other.getAddress().getClass())
        && Hosts.scopeOf(Texts.literal(one.getAddress()))
            == Hosts.scopeOf(Texts.literal(other.getAddress()));
  }
}
