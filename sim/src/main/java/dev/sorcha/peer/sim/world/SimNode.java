package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A node: a party per start, a store that outlives it, and the code that carries out its effects.
 */
public final class SimNode {

  private final int index;
  private final NodeConfig config;
  private final Participant member;
  private final Network network;
  private final SimStore store;
  private final long seed;

  private Optional<Party> party = Optional.empty();
  private Requests requests = new Requests();
  private boolean hostUp = true;
  private int life;
  private boolean hasMetItself;
  private boolean batchOpen;

  SimNode(int index, NodeConfig config, Participant member, Network network) {
    this.index = index;
    this.config = config;
    this.member = member;
    this.network = network;
    this.seed = Digest.mix(network.cast().seed() ^ Digest.mix(index));
    this.store = network.newStore(this, new SplittableRandom(Digest.mix(seed)));
  }

  public int index() {
    return index;
  }

  public PeerId id() {
    return config.self().id();
  }

  public String host() {
    return member.address().host();
  }

  public PeerAddress address() {
    return member.address();
  }

  /** Whether it keeps the rules. */
  public boolean isHonest() {
    return member.honest();
  }

  /** Whether it is an honest node or a legacy peer, so that no node may blame it. */
  boolean keepsRules() {
    return member.honest() || member.counted();
  }

  /** How other nodes can reach it. */
  Participant.Open open() {
    return member.open();
  }

  public NodeConfig config() {
    return config;
  }

  /** Whether the node can know its address: by configuration, or because it has dialled itself. */
  public boolean knowsAddress() {
    return member.saysHost() || hasMetItself;
  }

  /** Number of starts and crashes. Events of another life are ignored. */
  int life() {
    return life;
  }

  /** Whether the machine is up and refuses connections to closed ports. */
  boolean isHostUp() {
    return hostUp;
  }

  public boolean isUp() {
    return party.isPresent();
  }

  boolean isAlive(int inLife) {
    return life == inLife && party.isPresent();
  }

  /** An action for later that a crash of this node cancels. */
  Runnable unlessCrashed(Runnable action) {
    int inLife = life;
    return () -> {
      if (isAlive(inLife)) {
        action.run();
      }
    };
  }

  /** Starts the node from its disk. */
  void start(List<BootstrapNode> bootstrap) {
    life++;
    hostUp = true;
    requests = new Requests();
    hasMetItself = false;
    party = Optional.of(member.party().make(config, new SplittableRandom(seed + life)));
    receive(new Input.Started(store.state(), bootstrap));
  }

  /** Puts a transaction on the disk before a start. */
  public void hold(Transaction transaction) {
    store.hold(transaction);
  }

  /** Lets everything on the disk be old: the node offers it only as a part of the history. */
  public void growOld() {
    store.growOld();
  }

  /** Delays all fsyncs of the node for this time. */
  public void stallDisk(Duration time) {
    store.stall(time);
  }

  /** Removes bodies from peers that are older than this from the disk. */
  public void forgetBodies(Duration age) {
    store.forgetBodies(age);
  }

  /** Its disk remembers only this many IDs, and keeps half as many bodies. */
  public void limitIds(int count) {
    store.limitIds(count);
  }

  /** Stops the machine: nothing at its address answers, not even with a refusal. */
  void vanish() {
    crash();
    hostUp = false;
  }

  /** Kills the process without a goodbye. */
  void crash() {
    life++;
    party = Optional.empty();
    batchOpen = false;
  }

  /** Passes an input to the core. Links send their data at the end of this instant. */
  public void receive(Input input) {
    step(input);
    if (!batchOpen) {
      batchOpen = true;
      network.onBatchOpened(this);
    }
  }

  /**
   * Reports bytes to the core. Below the limits they have no effect, so they are not part of the
   * run's digest.
   */
  void onRead(Input.BytesRead read) {
    party.orElseThrow().step(read, network.agenda().now()).forEach(this::carryOut);
  }

  /** Ends the batch: no more inputs come at this instant. */
  void endBatch() {
    // A crash at the same instant closes the batch.
    if (batchOpen) {
      batchOpen = false;
      step(new Input.BatchEnded());
    }
  }

  private void step(Input input) {
    Party running = party.orElseThrow();
    network.trace().onInput(index, input);
    requests.onInput(input);
    noteItself(input);
    List<Effect> effects;
    try {
      effects = running.step(input, network.agenda().now());
    } catch (RuntimeException bug) {
      SimulationFailure failure = network.trace().failure("node " + index + " breaks: " + bug);
      failure.initCause(bug);
      throw failure;
    }
    effects.forEach(this::carryOut);
  }

  private void noteItself(Input input) {
    hasMetItself |=
        switch (input) {
          case Input.LinkUp up -> up.peer().equals(id());
          case Input.DialFailed failed -> failed.presented().equals(Optional.of(id()));
          default -> false;
        };
  }

  private void carryOut(Effect effect) {
    if (!requests.isAllowed(effect)) {
      throw network.trace().failure("node " + index + " has two requests in flight: " + effect);
    }
    if (member.honest()) {
      network.conduct().check(this, effect);
    }
    switch (effect) {
      case Effect.Dial dial -> network.dials().dial(this, dial);
      case Effect.Send(var link, var dialect, var frame, _) -> {
        network.streams().send(link, dialect, frame);
        if (frame instanceof Frame.Large.Piece) {
          // Links accept everything at once.
          network
              .streams()
              .peerOf(link)
              .ifPresent(peer -> remind(Duration.ZERO, new Input.ChunkLeft(peer)));
        } else if (frame instanceof Frame.History.Bodies) {
          network
              .streams()
              .peerOf(link)
              .ifPresent(peer -> remind(Duration.ZERO, new Input.HistoryLeft(peer)));
        }
      }
      case Effect.Close(var link, var reason) -> network.streams().close(link, reason);
      case Effect.Call(var to, var at, var transport, var request) ->
          network.calls().call(this, to, at, request);
      case Effect.StopReading(var peer, var time) -> network.streams().pause(this, peer, time);
      case Effect.HangUp(var to, var at) -> network.calls().hangUp(this, to, at);
      case Effect.OfRelay ofRelay -> network.tunnels().handle(this, ofRelay);
      case Effect.Respond(var reply, var response) ->
          network.calls().respond(this, reply, response);
      case Effect.Tell(var reply, var report) -> network.onTold(this, reply, report);
      case Effect.Schedule(var delay, var timer) -> remind(delay, new Input.TimerFired(timer));
      case Effect.Save(var change) -> store.save(change);
      case Effect.Load(var id, var reader) -> store.load(id, reader);
      case Effect.CheckStored(var ids) -> store.checkStored(ids);
      case Effect.LoadBodies request -> store.loadBodies(request);
      case Effect.LoadChunk(var id, var chunkIndex, var reader) ->
          store.loadChunk(id, chunkIndex, reader);
      case Effect.LoadContents(var id, var reader) -> store.loadContents(id, reader);
      case Effect.OfHistory work -> store.handle(work);
      // Simulated nodes have no interfaces. Unless configured, a node learns its address from
      // peers.
      case Effect.LookUp(var source) ->
          remind(
              Duration.ofMillis(1),
              new Input.LookedUp(new AddressFindings(source, List.of(), List.of())));
      case Effect.Publish(var event) -> {
        if (member.honest()) {
          network.trace().onPublished(index, event);
        }
      }
    }
  }

  private void remind(Duration delay, Input reminder) {
    network.agenda().after(delay, unlessCrashed(() -> receive(reminder)));
  }
}
