package dev.sorcha.peer.net.address;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerAddress;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Runs the core's look-ups of the node's own address, one thread per look-up. The core asks each of
 * the four sources at most once at a time, so there are at most four.
 */
public final class AddressLookUps {

  private final Interfaces interfaces;
  private final Stun stun;
  private final HttpLookup http;
  private final PortMapping mapping;
  private final Consumer<Input> sink;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /**
   * @param listening the address to which the peer port is bound
   * @param port the peer port
   * @param stunServers servers for look-ups over STUN
   * @param httpServices services for look-ups over HTTP
   * @param secret known only to this node, and unchanged by restarts
   * @param sink receives the answers
   */
  public AddressLookUps(
      InetAddress listening,
      int port,
      List<PeerAddress> stunServers,
      List<URI> httpServices,
      byte[] secret,
      Consumer<Input> sink) {
    this.interfaces = new Interfaces(listening);
    this.stun = new Stun(stunServers);
    this.http = new HttpLookup(httpServices);
    byte[] nonce = Pcp.nonce(secret);
    this.mapping =
        new PortMapping(
            () -> DefaultRoute.gateway(listening),
            gateway ->
                List.of(
                    new Pcp(gateway, UdpQuestion.PORT, port, nonce),
                    new NatPmp(gateway, UdpQuestion.PORT, port),
                    new Upnp(gateway, Ssdp.PORT, port)),
            findings -> sink.accept(new Input.LookedUp(findings)));
    this.sink = sink;
  }

  /** Starts a look-up, which ends in a LookedUp. */
  public void lookUp(AddressSource source) {
    try {
      threads.execute(() -> answer(source));
    } catch (RejectedExecutionException stopping) {
      // The node is stopping and needs no answer.
      return;
    }
  }

  /** Always answers, because the core asks a source again only after its answer. */
  private void answer(AddressSource source) {
    AddressFindings found =
        new AddressFindings(
            source,
            List.of(),
            List.of("the lookup failed with an internal error; see the node's log"));
    try {
      found = asked(source);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } finally {
      sink.accept(new Input.LookedUp(found));
    }
  }

  private AddressFindings asked(AddressSource source) throws InterruptedException {
    return switch (source) {
      case INTERFACES -> interfaces.look();
      case STUN -> stun.ask();
      case HTTP -> http.ask();
      case MAPPING -> mapping.ask();
    };
  }

  /**
   * Ends all look-ups and removes the forwarded port from the router; returns within two seconds.
   */
  public void stop() throws InterruptedException {
    threads.shutdownNow();
    mapping.stop();
  }
}
