package dev.sorcha.peer.sim.spread;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.sim.world.WireSize;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The core's gossip state machine with fixed links and without the other state machines. There are
 * no dials, pings or peer lists, and the outbox offers a submission once. The disk takes 1 to 8 ms.
 */
final class OursSpreader implements Spreader {

  private static final long FASTEST_COMMIT = Duration.ofMillis(1).toNanos();
  private static final long SLOWEST_COMMIT = Duration.ofMillis(8).toNanos();
  private static final long DISK_READ = Duration.ofMillis(1).toNanos();

  private final SpreadNet net;
  private final int self;
  private final int[] links;
  private final Directory directory;
  private final boolean silent;
  private final RandomGenerator random;
  private final Gossip gossip;

  private record Saved(TxId id) {}

  private record Read(TxId id, LoadFor reader) {}

  /**
   * @param known peers in its table
   * @param silent whether it announces everything, but serves and pushes nothing
   */
  OursSpreader(
      SpreadNet net,
      int self,
      int[] links,
      Directory directory,
      int known,
      boolean silent,
      GossipConfig config,
      RandomGenerator random) {
    this.net = net;
    this.self = self;
    this.links = links;
    this.directory = directory;
    this.silent = silent;
    this.random = random;
    this.gossip = new Gossip(config, () -> known, random);
  }

  private Effects effects() {
    return new Effects(directory);
  }

  @Override
  public void start() {
    Effects out = effects();
    for (int link : links) {
      PeerId peer = directory.id(link);
      gossip.onPeerUp(peer, true, false, List.of(), id -> false);
      gossip.onOurs(peer);
    }
    finish(out);
  }

  @Override
  public void submit(Transaction transaction) {
    Effects out = effects();
    gossip.onAccepted(transaction);
    Announcement what = new Announcement(transaction.id(), transaction.size());
    gossip.broadcast().onOffered(what, List.of(), net.now(), out);
    finish(out);
  }

  @Override
  public void onMessage(int from, Object message) {
    Effects out = effects();
    PeerId peer = directory.id(from);
    switch ((Frame) message) {
      case Frame.Announce(var entries, var custody, _) ->
          gossip.onAnnounce(peer, entries, custody, net.now(), out);
      case Frame.Get(var wanted) -> gossip.server().onGet(peer, wanted, out);
      case Frame.Body(var claimed, var body) -> gossip.onBody(peer, claimed, body, net.now(), out);
      case Frame.Credit(var eager, var bytes) -> gossip.onCredit(peer, eager, bytes);
      case Frame.Push(var entries, var custody) -> {
        for (Pushed entry : entries) {
          gossip.bodies().onPushed(peer, entry, custody, net.now(), out);
        }
      }
      case Frame.NotFound(var missing) ->
          missing.forEach(id -> gossip.bodies().onNotServed(peer, id, out));
      default -> {}
    }
    finish(out);
  }

  @Override
  public void onTimer(Object timer) {
    Effects out = effects();
    switch (timer) {
      case Saved(var id) -> {
        gossip.onKept(id);
        gossip.acks().onFlushed();
      }
      case Read(var id, var reader) ->
          gossip.server().onLoaded(id, Optional.of(net.read(id)), reader, out);
      case Timer.PullExpired(var id, var peer) -> gossip.bodies().onNotServed(peer, id, out);
      case Timer.PullsSwept() -> gossip.announcements().onSwept(net.now(), out);
      case Timer.GossipDue() -> gossip.onGossipDue(net.now());
      case Timer.RoundDue() -> gossip.onRoundDue(net.now(), out);
      default -> throw new IllegalStateException("timer: " + timer);
    }
    finish(out);
  }

  private void finish(Effects out) {
    gossip.onBatchEnded(net.now(), out);
    for (Effect effect : out.written()) {
      switch (effect) {
        case Effect.Send(var link, var dialect, var frame, _) -> send((int) link.value(), frame);
        case Effect.Schedule(var delay, var timer) -> net.remind(self, delay.toNanos(), timer);
        case Effect.Save(Change.Keep(var transaction, var from, _, _, _)) -> {
          net.deliver(self, transaction.id());
          net.remind(
              self, random.nextLong(FASTEST_COMMIT, SLOWEST_COMMIT), new Saved(transaction.id()));
        }
        case Effect.Load(var id, var reader) -> net.remind(self, DISK_READ, new Read(id, reader));
        default -> {}
      }
    }
  }

  private void send(int to, Frame frame) {
    Frame sent = silent ? silenced(frame) : frame;
    int bodies = 0;
    int announced = 0;
    switch (sent) {
      case Frame.Body body -> {
        if (silent) {
          return;
        }
        bodies = 1;
      }
      case Frame.Push(var entries, var custody) -> bodies = entries.size();
      case Frame.Announce(var entries, var custody, _) -> announced = entries.size();
      default -> {}
    }
    net.send(self, to, sent, WireSize.of(sent, true), bodies, announced);
  }

  private static Frame silenced(Frame frame) {
    return frame instanceof Frame.Push(var entries, var custody)
        ? new Frame.Announce(
            entries.stream()
                .map(entry -> new Announcement(entry.claimed(), entry.transaction().size()))
                .toList(),
            custody)
        : frame;
  }
}
