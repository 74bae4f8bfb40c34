package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.net.faults.FaultInjector;
import dev.sorcha.peer.node.StartException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Carries out the commands of keys, one after the other on its own thread, because a node takes
 * half a second to start. While {@value #WAITING} commands wait, further ones are dropped.
 */
final class DemoControls implements AutoCloseable {

  /** Nodes that may join; the ledger has room for them. */
  static final int MAX_JOINING = 16;

  private static final int WAITING = 16;

  private final DemoNetwork network;
  private final FaultInjector faults;
  private final DemoLedger ledger;
  private final DemoEvents events;
  private final ExecutorService thread =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(WAITING),
          Thread.ofPlatform().name("demo-controls").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private int joined;

  DemoControls(DemoNetwork network, FaultInjector faults, DemoLedger ledger, DemoEvents events) {
    this.network = network;
    this.faults = faults;
    this.ledger = ledger;
    this.events = events;
  }

  /** Schedules the command of a key and returns at once. */
  void press(DemoKey key) {
    thread.execute(() -> act(key));
  }

  private void act(DemoKey key) {
    switch (key) {
      case KILL -> kill();
      case PARTITION -> partition();
      case HEAL -> heal();
      case BLOCK -> block();
      case OFFLINE -> offline();
      case ADD -> add();
      // The screen handles these keys.
      case TRACE, QUIT -> {}
    }
  }

  private void kill() {
    Optional<DemoNetwork.Numbered> target = network.target(DemoKey.KILL);
    if (target.isEmpty()) {
      events.happened(DemoKey.KILL, "the last " + DemoNetwork.MIN + " nodes stay");
      return;
    }
    int number = target.get().number();
    network.kill(number, ledger);
    say(DemoKey.KILL, number, "killed");
  }

  private void partition() {
    List<DemoNetwork.Numbered> living = network.living();
    int border = living.get(living.size() / 2).number();
    faults.partition(border);
    living.forEach(
        each -> events.of(each.number(), each.number() < border ? "first half" : "second half"));
    events.happened(
        DemoKey.PARTITION,
        "cut in two: " + DemoNetwork.nameOf(border) + " and later ones are on their own");
  }

  private void heal() {
    faults.heal();
    network.living().forEach(each -> events.of(each.number(), "healed"));
    events.happened(DemoKey.HEAL, "healed: both halves reach each other");
  }

  private void block() {
    int number = network.target(DemoKey.BLOCK).orElseThrow().number();
    boolean block = !faults.isGrpcBlocked(number);
    faults.blockGrpc(number, block);
    say(DemoKey.BLOCK, number, block ? "gRPC blocked" : "gRPC let through");
  }

  private void offline() {
    int number = network.target(DemoKey.OFFLINE).orElseThrow().number();
    boolean pulled = !faults.isOffline(number);
    faults.offline(number, pulled);
    say(DemoKey.OFFLINE, number, pulled ? "offline" : "back online");
  }

  private void add() {
    if (joined == MAX_JOINING) {
      events.happened(DemoKey.ADD, "at most " + MAX_JOINING + " nodes can join");
      return;
    }
    try {
      int number = network.join(ledger).number();
      joined++;
      say(DemoKey.ADD, number, "joined");
    } catch (StartException problem) {
      events.happened(DemoKey.ADD, "cannot add a node: " + problem.getMessage());
    }
  }

  private void say(DemoKey key, int number, String what) {
    events.of(number, what);
    events.happened(key, DemoNetwork.nameOf(number) + ": " + what);
  }

  /** The route of the last submitted transaction. */
  Optional<List<String>> trace() {
    return ledger.last().map(route -> DemoTrace.lines(route, DemoNetwork::nameOf));
  }

  /** Finishes the current command and starts no other. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      var _ = thread.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
