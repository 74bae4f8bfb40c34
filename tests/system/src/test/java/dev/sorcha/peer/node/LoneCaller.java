package dev.sorcha.peer.node;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.loop.EventLoop;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.core.PeerCore;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.peerport.TestOptions;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A core with a real peer port but without a disk, which peers cannot dial. Tests can inspect its
 * inputs, dials and events.
 */
final class LoneCaller implements AutoCloseable {

  private static final Duration SOON = Duration.ofSeconds(60);

  final PeerId id;
  final Queue<Effect.Dial> dials = new ConcurrentLinkedQueue<>();
  final Queue<NodeEvent> events = new ConcurrentLinkedQueue<>();
  private final Mailbox mailbox = new Mailbox();
  private final PeerPort port;
  private final EventLoop loop;
  private final long began = System.nanoTime();

  LoneCaller(Path folder, LadderConfig ladder, Optional<WebProxy> proxy, BootstrapNode first)
      throws Exception {
    NodeIdentity identity = NodeIdentity.loadOrCreate(Files.createDirectories(folder));
    this.id = identity.id();
    this.port =
        new PeerPort(
            identity.id(),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new PeerTls(identity, TrustRules.open("")),
            TestOptions.of(1 << 20, Set.of(Transport.values()), true, proxy),
            (tx, place, then) -> then.accept(Optional.empty()),
            () -> 0,
            mailbox);
    PeerInfo self =
        new PeerInfo(id, "", 0, List.of(Transport.values()), new Capabilities(true, true, 1 << 20));
    NodeConfig config = NodeConfig.defaults(self).withLink(LinkConfig.DEFAULT.withLadder(ladder));
    mailbox.put(new Input.Started(StoredState.EMPTY, List.of(first)));
    this.loop =
        new EventLoop(
            WorkerThread.own("lone-caller", false),
            NodeClock.PROCESS,
            mailbox,
            new PeerCore(config, new SplittableRandom(1)),
            this::carryOut,
            (input, effects) -> {},
            bug -> {});
    loop.start();
  }

  private void carryOut(Effect effect) {
    switch (effect) {
      case Effect.Dial dial -> {
        dials.add(dial);
        port.dial(dial);
      }
      case Effect.Send(var link, var dialect, var frame, _) -> port.send(link, dialect, frame);
      case Effect.Close(var link, _) -> port.close(link);
      case Effect.Call(var to, var at, var transport, var request) ->
          port.call(to, at, transport, request);
      case Effect.OfRelay work -> port.relay(work);
      case Effect.HangUp(var to, var at) -> port.hangUp(to, at);
      case Effect.StopReading(var peer, var time) -> port.stopReading(peer, time);
      case Effect.Publish(var event) -> events.add(event);
      case Effect.Save save -> {}
      case Effect.LookUp lookUp -> {}
      case Effect.OfHistory ofHistory -> {}
      case Effect.Load load -> {}
      case Effect.LoadBodies _, Effect.CheckStored _ -> {}
      case Effect.LoadChunk load -> {}
      case Effect.LoadContents load -> {}
      case Effect.Schedule other -> throw new IllegalStateException("of the loop: " + other);
      case Effect.Tell other -> throw new IllegalStateException("of the loop: " + other);
      case Effect.Respond other -> throw new IllegalStateException("of the loop: " + other);
    }
  }

  /** Waits for the first matching event of this type. */
  <E extends NodeEvent> E awaitEvent(Class<E> kind, Function<E, Boolean> wanted) {
    return await()
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(20))
        .until(
            () ->
                events.stream()
                    .filter(kind::isInstance)
                    .map(kind::cast)
                    .filter(wanted::apply)
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  NodeEvent.TransportChosen awaitTransport(Transport transport) {
    return awaitEvent(NodeEvent.TransportChosen.class, event -> event.transport() == transport);
  }

  /** Returns the time since the creation. */
  Duration age() {
    return Duration.ofNanos(System.nanoTime() - began);
  }

  String pathTo(PeerId peer) throws Exception {
    return status().peers().stream()
        .filter(view -> view.info().id().equals(peer))
        .map(NodeStatus.PeerView::path)
        .findFirst()
        .orElse("");
  }

  NodeStatus status() throws Exception {
    return mailbox.ask(Input.NodeAsked::new).get(SOON.toSeconds(), TimeUnit.SECONDS).status();
  }

  List<Transport> dialled() {
    return dials.stream().map(Effect.Dial::transport).toList();
  }

  @Override
  public void close() {
    loop.close();
    port.close();
  }
}
