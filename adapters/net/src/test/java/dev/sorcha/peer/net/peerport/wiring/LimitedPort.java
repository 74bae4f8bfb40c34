package dev.sorcha.peer.net.peerport.wiring;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.peerport.TestOptions;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Opens peer ports with other limits, which a node does not offer as settings. */
public final class LimitedPort {

  private LimitedPort() {}

  /** A listening port on loopback that inflates messages up to this size, and answers no call. */
  public static PeerPort forMessages(Path folder, int bytes) throws Exception {
    PortLimits limits =
        PortLimits.forBodies(1 << 20).withMessageBytes(bytes).withHeldBytes(2L * bytes);
    return open(folder, limits, call -> Optional.empty());
  }

  /** A listening port on loopback with the usual limits, whose core answers calls in this way. */
  public static PeerPort answering(Path folder, Function<Input, Optional<Response>> core)
      throws Exception {
    return open(folder, PortLimits.forBodies(1 << 20), core);
  }

  /** A listening port on loopback whose core answers calls in this way. */
  public static PeerPort open(
      Path folder, PortLimits limits, Function<Input, Optional<Response>> core) throws Exception {
    NodeIdentity identity = NodeIdentity.loadOrCreate(Files.createDirectories(folder));
    PeerPort port =
        new PeerPort(
            identity.id(),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new PeerTls(identity, TrustRules.open("")),
            TestOptions.forBodies(1 << 20),
            limits,
            (tx, place, then) -> then.accept(Optional.empty()),
            () -> 0,
            new Answers(core));
    port.start();
    return port;
  }

  public static PeerAddress at(PeerPort port) {
    return new PeerAddress("127.0.0.1", port.port());
  }

  /** Handles inputs at once. A call without an answer stays open. */
  private record Answers(Function<Input, Optional<Response>> core) implements CoreInbox {
    @Override
    public void put(Input input) {}

    @Override
    public void put(Input input, Runnable stepped) {
      stepped.run();
    }

    @Override
    public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
      return core.apply(received.apply(new ReplyTo<>(1)))
          .map(CompletableFuture::completedFuture)
          .orElseGet(CompletableFuture::new);
    }
  }
}
