package dev.sorcha.peer.node;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.peerport.CallTimeouts;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.net.peerport.wiring.PortOptions;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.net.trust.NetworkSetup;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A peer with a real key and real links, which follows a script instead of the protocol. It dials
 * again whenever a node ends its link.
 */
final class HostilePeer implements AutoCloseable {

  /** Behaviour of the peer. */
  interface Script {

    /** Called again and again for each open link. */
    default void attacks(HostilePeer self, LinkId link) {}

    /** The peer's entry about itself. Without an address it cannot be dialled. */
    default PeerInfo claims(PeerId self) {
      return info(self, "", 0);
    }

    /** A node sent a frame. */
    default void hears(HostilePeer self, LinkId link, Frame frame) {}
  }

  private static final long PAUSE_MILLIS = 50;

  /** Two dials a second: nodes admit no more from one address, except on loopback. */
  private static final int TURNS_PER_DIAL = 10;

  final PeerId id;

  /** Links that were opened, and those that the nodes ended. */
  final AtomicLong opened = new AtomicLong();

  final AtomicLong ended = new AtomicLong();

  private final List<PeerAddress> targets;
  private final Script script;
  private final PeerPort port;

  /** Open links, and the address that was dialled for each. */
  private final Map<LinkId, Optional<PeerAddress>> links = new ConcurrentHashMap<>();

  private final Set<PeerAddress> dialled = ConcurrentHashMap.newKeySet();
  private final Set<PeerId> nodes = ConcurrentHashMap.newKeySet();
  private final Thread thread;
  private volatile boolean rests;
  private volatile boolean closed;

  HostilePeer(Path folder, List<PeerNode> targets, Script script) throws Exception {
    this(folder, script, targets.stream().map(PeerNode::peerAddress).toList());
  }

  HostilePeer(Path folder, Script script, List<PeerAddress> targets) throws Exception {
    this(folder, script, targets, "127.0.0.1");
  }

  /**
   * @param from the address on loopback from which the peer dials
   */
  HostilePeer(Path folder, Script script, List<PeerAddress> targets, String from) throws Exception {
    this(
        NodeIdentity.loadOrCreate(Files.createDirectories(folder)),
        TrustRules.open(""),
        script,
        targets,
        from);
  }

  /** A member of a private network. */
  HostilePeer(NetworkSetup member, Script script, PeerAddress target) throws Exception {
    this(member.identity(), member.rules(), script, List.of(target), "127.0.0.1");
  }

  private HostilePeer(
      NodeIdentity identity,
      TrustRules rules,
      Script script,
      List<PeerAddress> targets,
      String from)
      throws Exception {
    this.id = identity.id();
    this.targets = targets;
    this.script = script;
    this.port =
        new PeerPort(
            id,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new PeerTls(identity, rules),
            new PortOptions(
                1 << 20,
                Set.of(Transport.values()),
                true,
                Optional.empty(),
                FrontEnds.NONE,
                Duration.ofSeconds(5),
                CallTimeouts.DEFAULT,
                pipeline -> pipeline.addLast(new Source(from)),
                false,
                false),
            (tx, place, then) -> then.accept(Optional.empty()),
            () -> 0,
            new Ears());
    this.thread = Thread.ofPlatform().daemon().name("hostile").start(this::run);
  }

  private void run() {
    try {
      for (int turn = 0; !closed; turn++) {
        if (!rests) {
          if (turn % TURNS_PER_DIAL == 0) {
            dialTargets();
          }
          links.keySet().forEach(link -> script.attacks(this, link));
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException over) {
      return;
    }
  }

  private void dialTargets() {
    for (PeerAddress target : targets) {
      if (!links.containsValue(Optional.of(target)) && dialled.add(target)) {
        port.dial(new Effect.Dial(target, Optional.empty(), Transport.GRPC_STREAM));
      }
    }
  }

  /** Stops the attack, or continues it. Links stay open, and pings are answered. */
  void rest(boolean yes) {
    rests = yes;
  }

  /**
   * Stops reading what the nodes send. The peer port does so only after 64 KiB, so this is called
   * again and again.
   */
  void stopReading() {
    nodes.forEach(node -> port.stopReading(node, Duration.ofHours(1)));
  }

  /** Sends a frame to all nodes. */
  void sendAll(Frame frame) {
    links.keySet().forEach(link -> send(link, frame));
  }

  void send(LinkId link, Frame frame) {
    synchronized (port) {
      port.send(link, Dialect.OURS, frame);
      port.flush();
    }
  }

  /** Sends a frame to all nodes but one. */
  void sendOthers(LinkId except, Frame frame) {
    links.keySet().stream().filter(link -> !link.equals(except)).forEach(link -> send(link, frame));
  }

  /** Number of open links. */
  int links() {
    return links.size();
  }

  /** An entry about a peer, true or not. */
  static PeerInfo info(PeerId peer, String host, int port) {
    return new PeerInfo(
        peer, host, port, List.of(Transport.GRPC_STREAM), new Capabilities(true, true, 1 << 20));
  }

  /** Begins to listen, so that nodes can dial the peer. */
  PeerAddress listen() throws IOException {
    port.start();
    return new PeerAddress("127.0.0.1", port.port());
  }

  private void heard(Input input) {
    switch (input) {
      case Input.LinkUp(var link, var peer, var host, var direction, var at, _) -> {
        // Nothing may precede the hello.
        send(
            link, new Frame.Hello(script.claims(id), "hostile", Frame.Hello.PROTOCOL, true, false));
        send(link, new Frame.Credit(true, Frame.MAX_CREDIT));
        links.put(link, at);
        nodes.add(peer);
        opened.incrementAndGet();
      }
      case Input.LinkDown(var link, var reason) -> {
        Optional<PeerAddress> at = links.remove(link);
        if (at != null) {
          at.ifPresent(dialled::remove);
        }
        ended.incrementAndGet();
      }
      case Input.DialFailed failed -> dialled.remove(failed.address());
      case Input.FrameArrived(var link, Frame.Ping(var number), var ours) ->
          send(link, new Frame.Pong(number));
      case Input.FrameArrived(var link, Frame.History.Ask ask, _) ->
          // A node holds no round with a peer until it has read that peer's log.
          send(link, emptyPage(ask.after()));
      case Input.FrameArrived(var link, var frame, var ours) -> {
        if (!rests) {
          script.hears(this, link, frame);
        }
      }
      default -> {}
    }
  }

  private static Frame emptyPage(long after) {
    var details =
        new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    return new Frame.History.Page(after, List.of(), List.of(), after, after, details);
  }

  /** Binds the socket of a dial. */
  private static final class Source extends ChannelOutboundHandlerAdapter {

    private final String host;

    private Source(String host) {
      this.host = host;
    }

    @Override
    public void connect(
        ChannelHandlerContext context,
        SocketAddress to,
        SocketAddress from,
        ChannelPromise promise) {
      var _ = context.connect(to, new InetSocketAddress(host, 0), promise);
    }
  }

  private final class Ears implements CoreInbox {
    @Override
    public void put(Input input) {
      heard(input);
    }

    @Override
    public void put(Input input, Runnable stepped) {
      heard(input);
      stepped.run();
    }

    @Override
    public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
      return CompletableFuture.failedFuture(new IllegalStateException("hostile"));
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      thread.interrupt();
      port.close();
    }
  }
}
