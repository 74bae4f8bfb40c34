package dev.sorcha.peer.net.peering;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.lifecycle.StageException;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.address.AddressLookUps;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.peerport.CallTimeouts;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import dev.sorcha.peer.net.peerport.unary.Chunks;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.net.peerport.wiring.PortOptions;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.trust.NetworkSetup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.function.LongSupplier;

/**
 * The open peer port of a node.
 *
 * @param host the address of this machine on which the port listens
 */
public record PeerNetwork(PeerTls tls, PeerPort port, InetAddress host, PeerAddress address) {

  /**
   * Opens the peer port and reports the stage "listen".
   *
   * @param listenHost the address to bind
   * @param wire the network layer below the node's dials
   * @param savingBytes supplies the size of the bodies that wait for the disk
   * @throws StageException if the address is invalid or cannot be bound
   * @throws IOException if the node's certificate cannot be used
   */
  public static PeerNetwork open(
      StartContext context,
      NetworkSetup setup,
      String listenHost,
      Wire wire,
      Chunks chunks,
      LongSupplier savingBytes,
      CoreInbox inbox)
      throws StageException, IOException {
    NodeSettings settings = context.settings().with(it -> it.listenHost = listenHost);
    InetAddress host = resolve(settings.listenHost());
    setup.rules().claimedNames().setOwn(settings.name());
    PeerTls tls = new PeerTls(setup.identity(), setup.rules());
    PortOptions options = options(settings, wire);
    InetSocketAddress bind = new InetSocketAddress(host, settings.port());
    PeerPort port =
        new PeerPort(setup.identity().id(), bind, tls, options, chunks, savingBytes, inbox);
    listen(context.parts().add(port), settings);
    PeerAddress address = new PeerAddress(host.getHostAddress(), port.port());
    context.log().stage("listen", "ok", address + "  peers: gRPC and REST, mutual TLS 1.3");
    return new PeerNetwork(tls, port, host, address);
  }

  /** Prepares the look-ups with which the core finds this node's public address. */
  public AddressLookUps openAddressLookUps(StartContext context, NodeIdentity identity) {
    AddressLookUps lookUps =
        new AddressLookUps(
            host,
            address.port(),
            context.settings().address().stunServers(),
            context.settings().address().httpServices(),
            identity.key().getEncoded(),
            context.mailbox()::put);
    context.parts().add(lookUps::stop);
    return lookUps;
  }

  private static PortOptions options(NodeSettings settings, Wire wire) {
    return new PortOptions(
        settings.gossip().maxTransactionBytes(),
        settings.served(),
        settings.compression(),
        WebProxy.of(System.getenv()),
        FrontEnds.of(settings),
        settings.connectTimeout(),
        new CallTimeouts(settings.notificationTimeout(), settings.membership().peerTimeout()),
        wire,
        settings.sharesThreads(),
        !settings.topics().priority().isEmpty());
  }

  /** Resolves the listen address, which may be a name such as "localhost". */
  private static InetAddress resolve(String host) throws StageException {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException unknown) {
      String message = "'" + host + "' is not an address of this machine (expected: an IP address)";
      throw new StageException("listen", StageException.CONFIGURATION, message, unknown);
    }
  }

  private static void listen(PeerPort port, NodeSettings settings) throws StageException {
    try {
      port.start();
    } catch (IOException taken) {
      String message =
          settings.listenHost()
              + ":"
              + settings.port()
              + " cannot be bound: "
              + Errors.rootMessageOf(taken)
              + " (stop the program that uses it, or choose another --port)";
      throw new StageException("listen", StageException.TEMPORARY, message, taken);
    }
  }
}
