package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.seeds.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Links die silently, and their ends notice it half a minute apart. There is no reconciliation
 * here, so only repeated announcements on new links can help.
 */
@Tag("system")
final class LostLinksTest {

  private static final int NOTICED_AFTER_MS = 35_000;

  private record Event(Instant at, long number, Runnable what) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparing(Event::at).thenComparingLong(Event::number));
  private final List<Stream> streams = new ArrayList<>();
  private SplittableRandom random = new SplittableRandom();
  private Instant now = START;
  private long numbers;

  /** The node that only REST reaches; 0 if there is none. Its streams over HTTP/2 die. */
  private int blocked;

  /** Handlers of the answers to calls. */
  private final Map<ReplyTo<?>, Consumer<Response>> callers = new LinkedHashMap<>();

  /** All nodes reach each other until a firewall lets one of them use only REST. */
  @ParameterizedTest(name = "{0} nodes")
  @ValueSource(ints = {2, 4, 6})
  @Tag("random")
  void nodeLimitedToRestGetsAllTransactions(int count) {
    for (int seed : Seeds.range(0, 30)) {
      Map<Integer, Node> nodes = network(seed, count, 0);
      List<TxId> submitted = new ArrayList<>();
      for (int step = 0; step < 40; step++) {
        if (step == 10) {
          blocked = 1 + random.nextInt(count);
          streams.stream().filter(stream -> stream.isOf(blocked)).forEach(Stream::mayDie);
        }
        submitted.add(submits(nodes, seed + " " + step));
        passes(Duration.ofMillis(random.nextInt(2_000)));
      }
      passes(Duration.ofSeconds(100));
      assertEverywhere(submitted, nodes, seed);
    }
  }

  /** A network of nodes that have found each other, as far as they can. */
  private Map<Integer, Node> network(int seed, int count, int middle) {
    random = new SplittableRandom(seed);
    events.clear();
    streams.clear();
    callers.clear();
    blocked = 0;
    Map<Integer, Node> nodes = new LinkedHashMap<>();
    for (int i = 1; i <= count; i++) {
      nodes.put(i, new Node(i, middle, nodes));
    }
    nodes.values().forEach(Node::starts);
    passes(Duration.ofSeconds(10));
    return nodes;
  }

  /** Submits a transaction at one of the nodes. */
  private TxId submits(Map<Integer, Node> nodes, String text) {
    Node node =
        nodes.values().stream().skip(random.nextInt(nodes.size())).findFirst().orElseThrow();
    Transaction transaction = tx(text);
    node.happens(new Input.Submitted(transaction, new ReplyTo<>(++numbers)));
    return transaction.id();
  }

  private static void assertEverywhere(List<TxId> submitted, Map<Integer, Node> nodes, int seed) {
    for (Node node : nodes.values()) {
      assertThat(submitted.stream().filter(id -> !node.disk.containsKey(id)))
          .as("what node %d lacks, seed %d", node.number, seed)
          .isEmpty();
    }
  }

  /** Three nodes in a line: those at its ends reach only the one in the middle. */
  @ParameterizedTest(name = "node {0} in the middle")
  @ValueSource(ints = {1, 2, 3})
  @Tag("random")
  void allNodesGetAllTransactionsDespiteLostLinks(int middle) {
    for (int seed : Seeds.range(0, 30)) {
      Map<Integer, Node> nodes = network(seed, 3, middle);
      List<TxId> submitted = new ArrayList<>();
      for (int step = 0; step < 40; step++) {
        submitted.add(submits(nodes, seed + " " + step));
        if (random.nextInt(4) == 0) {
          streams.get(random.nextInt(streams.size())).mayDie();
        }
        passes(Duration.ofMillis(random.nextInt(4_000)));
      }
      passes(Duration.ofSeconds(150));
      assertEverywhere(submitted, nodes, seed);
    }
  }

  private void after(long millis, Runnable what) {
    events.add(new Event(now.plusMillis(millis), ++numbers, what));
  }

  private void passes(Duration time) {
    Instant until = now.plus(time);
    while (!events.isEmpty() && !events.element().at().isAfter(until)) {
      Event next = events.remove();
      now = next.at();
      next.what().run();
    }
    now = until;
  }

  /** A stream between two nodes. Each way keeps its order. */
  private final class Stream {
    final LinkId id = new LinkId(++numbers);
    final Instant born = now;
    final List<Node> ends;
    final Transport transport;
    final List<Instant> arrived = new ArrayList<>(List.of(now, now));
    final List<Boolean> up = new ArrayList<>(List.of(true, true));
    boolean dead;

    Stream(Node dialler, Node other, Transport transport) {
      this.transport = transport;
      ends = List.of(dialler, other);
      streams.add(this);
    }

    boolean isOf(int number) {
      return ends.stream().anyMatch(node -> node.number == number);
    }

    /** Delivers something to one end, in order, unless the stream is dead. */
    void arrives(int end, Runnable what) {
      Instant at = now.plusMillis(1 + random.nextInt(50));
      at = at.isBefore(arrived.get(end)) ? arrived.get(end) : at;
      arrived.set(end, at);
      after(
          Duration.between(now, at).toMillis(),
          () -> {
            if (!dead && up.get(end)) {
              what.run();
            }
          });
    }

    void sends(Node from, Frame frame) {
      int to = 1 - ends.indexOf(from);
      arrives(to, () -> ends.get(to).happens(new Input.FrameArrived(id, frame, true)));
    }

    void closes(Node from) {
      int other = 1 - ends.indexOf(from);
      arrives(
          other,
          () -> {
            ends(other);
            arrives(1 - other, () -> ends(1 - other));
          });
    }

    void ends(int end) {
      if (up.set(end, false)) {
        ends.get(end).happens(new Input.LinkDown(id, "gone"));
      }
    }

    /** Only older streams may die: dials may still cross while a stream is young. */
    void mayDie() {
      if (dead || now.isBefore(born.plusSeconds(10))) {
        return;
      }
      dead = true;
      after(random.nextInt(NOTICED_AFTER_MS), () -> ends(0));
      after(random.nextInt(NOTICED_AFTER_MS), () -> ends(1));
    }
  }

  private final class Node {
    final int number;
    final Map<TxId, Transaction> disk = new LinkedHashMap<>();

    /** The only node that all others reach; 0 if all nodes reach each other. */
    private final int middle;

    private final Map<Integer, Node> nodes;
    private final PeerCore core;

    Node(int number, int middle, Map<Integer, Node> nodes) {
      this.number = number;
      this.middle = middle;
      this.nodes = nodes;
      NodeConfig base = NodeConfig.defaults(info(number));
      this.core =
          new PeerCore(
              base.withReconcile(base.reconcile().withOn(false).withVisitInterval(Duration.ZERO)),
              random.split());
    }

    void starts() {
      happens(
          new Input.Started(
              StoredState.EMPTY,
              List.of(new BootstrapNode(address(Math.max(middle, 1)), Optional.empty()))));
    }

    void happens(Input input) {
      core.step(input, now).forEach(this::does);
      core.step(new Input.BatchEnded(), now).forEach(this::does);
    }

    private Optional<Node> reaches(PeerAddress at) {
      return nodes.values().stream()
          .filter(node -> node != this)
          .filter(node -> middle == 0 || node.number == middle || number == middle)
          .filter(node -> address(node.number).equals(at))
          .findFirst();
    }

    private void does(Effect effect) {
      switch (effect) {
        case Effect.Schedule(var delay, var timer) ->
            after(delay.toMillis(), () -> happens(new Input.TimerFired(timer)));
        case Effect.Dial dial -> after(1 + random.nextInt(50), () -> dials(dial));
        case Effect.Send(var link, _, var frame, _) ->
            stream(link).ifPresent(stream -> stream.sends(this, frame));
        case Effect.Close(var link, _) -> stream(link).ifPresent(stream -> stream.closes(this));
        case Effect.Call call -> after(1 + random.nextInt(50), () -> calls(call));
        case Effect.Respond(var replyTo, var response) ->
            Optional.ofNullable(callers.remove(replyTo))
                .ifPresent(caller -> caller.accept(response));
        case Effect.Save(Change.Accept(var body, _, _)) -> {
          boolean fresh = disk.put(body.id(), body) == null;
          after(2, () -> happens(new Input.Accepted(body.id(), ++numbers, fresh)));
        }
        case Effect.Save(Change.Keep(var body, _, _, _, _)) -> {
          disk.put(body.id(), body);
          after(1, () -> happens(new Input.Kept(body.id(), false, false)));
          after(1_000, () -> happens(new Input.Flushed()));
        }
        case Effect.Load(var id, var reader) ->
            after(
                1, () -> happens(new Input.Loaded(id, Optional.ofNullable(disk.get(id)), reader)));
        case Effect.CheckStored(var ids) ->
            after(
                1,
                () ->
                    happens(
                        new Input.StoredChecked(ids.stream().filter(disk::containsKey).toList())));
        case Effect.LoadBodies load ->
            after(
                1,
                () ->
                    happens(
                        new Input.BodiesLoaded(
                            load,
                            disk.values().stream()
                                .filter(body -> load.ids().contains(body.id()))
                                .toList())));
        default -> {}
      }
    }

    private Optional<Stream> stream(LinkId link) {
      return streams.stream().filter(stream -> stream.id.equals(link)).findFirst();
    }

    private void dials(Effect.Dial dial) {
      Optional<Node> other = reaches(dial.address());
      Transport passes =
          other.filter(this::blocks).isPresent() ? Transport.REST : Transport.GRPC_STREAM;
      if (passes == Transport.REST && dial.transport() != passes) {
        happens(
            new Input.DialFailed(
                dial.address(),
                dial.transport(),
                DialStage.HANDSHAKE,
                Optional.empty(),
                new Failure(Failure.Kind.TIMED_OUT, "")));
        return;
      }
      if (other.isEmpty() || dial.transport() != passes || !dial.opensLink()) {
        happens(
            new Input.DialFailed(
                dial.address(),
                dial.transport(),
                DialStage.CONNECT,
                Optional.empty(),
                new Failure(Failure.Kind.NOT_LISTENING, "")));
        return;
      }
      Stream stream = new Stream(this, other.get(), passes);
      other.get().linked(stream, number, Direction.INBOUND, Optional.empty());
      linked(stream, other.get().number, Direction.OUTBOUND, Optional.of(dial.address()));
    }

    private void linked(Stream stream, int with, Direction direction, Optional<PeerAddress> at) {
      happens(
          new Input.LinkUp(
              stream.id, peer(with), address(with).host(), direction, at, stream.transport));
    }

    private boolean blocks(Node other) {
      return number == blocked || other.number == blocked;
    }

    private void calls(Effect.Call call) {
      Optional<Node> other = reaches(call.at()).filter(this::blocks);
      if (other.isEmpty() || call.transport() != Transport.REST) {
        happens(answer(call));
        return;
      }
      ReplyTo<Response> replyTo = new ReplyTo<>(++numbers);
      callers.put(
          replyTo,
          response ->
              after(
                  1 + random.nextInt(50), () -> happens(new Input.Answered(call.to(), response))));
      Caller caller = new Caller(peer(number), address(number).host());
      other.get().happens(new Input.Received(caller, call.request(), replyTo));
    }

    private Input answer(Effect.Call call) {
      return call.request() instanceof Request.Ping ping && reaches(call.at()).isPresent()
          ? new Input.Answered(call.to(), new Response.Pong(ping, NetworkState.ONLINE))
          : new Input.CallFailed(
              call.to(), call.request(), new Failure(Failure.Kind.UNREACHABLE, ""));
    }
  }
}
