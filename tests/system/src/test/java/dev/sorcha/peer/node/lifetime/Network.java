package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.fragments.Lane;
import dev.sorcha.peer.net.peerport.wiring.PeerTransport;
import dev.sorcha.peer.sim.world.WireSize;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Links and calls between the cores, in memory. A link is ordered, and a partition stalls it. */
final class Network {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /** A link breaks when a partition has stalled it for this long. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(8);

  /** The time between two reports to the cores about the bytes on a thin line. */
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  private static final int MEMBERS_FRAME_BYTES = 500;
  private static final int LONG_PAGE_RECORDS = 200;

  private final World world;

  private final Map<LinkId, End> ends = new LinkedHashMap<>();

  /** Lets a script watch the frames that each node sends. */
  BiConsumer<Node, Frame> onSent = (_, _) -> {};

  private final Tunnels tunnels;
  private final ThinLine uplink;
  private final ThinLine downlink;
  private long numbers;

  /** Lets a script watch or change the frames between leaves and their hubs. */
  UnaryOperator<Frame> onLinksOfLeaves = frame -> frame;

  /** When the thin line last carried bulk data. */
  private long bulkAt;

  /** One end of a link, with the inputs that are on their way to it. */
  private static final class End {
    final LinkId id;
    final LinkId other;
    final NodeRun run;
    final NodeRun peer;
    final long openedAt;
    final boolean isDialler;
    final boolean isUpgraded;
    final Queue<Input> incoming = new ArrayDeque<>();

    /** Present in {@link Mode#ENCODED_FRAMES}. */
    Optional<EncodedLink> codec = Optional.empty();

    /** Whether the last request for a page from this end named an agreed round. */
    boolean isRoundAgreed;

    /** The bytes from a thin line that the core has not heard of, and when it last heard of any. */
    long unreportedBytes;

    long reportedAt;

    /** The frames of bulk data for this end that wait for a thin line. */
    int bulkFrames;

    /** The bytes of the other frames that are on their way through a thin line. */
    long waitingBytes;

    /** A simulated line has no buffer, so pacing may begin with the first priority frame. */
    boolean isPaced;

    /** Whether this end sends nothing more, but still receives. */
    boolean isHalfClosed;

    /** Whether the connection has been reset, which this end has not noticed. */
    boolean isCut;

    End(Input.LinkUp up, LinkId other, NodeRun run, NodeRun peer) {
      this.id = up.link();
      this.isDialler = up.direction() == Direction.OUTBOUND;
      this.isUpgraded = up.transport() == Transport.REST;
      this.other = other;
      this.run = run;
      this.peer = peer;
      this.openedAt = run.nanos();
    }

    boolean isStalled() {
      return isCut || !run.node.hasRouteTo(peer.node);
    }
  }

  Network(World world, Simulation simulation) {
    this.uplink = new ThinLine(simulation);
    this.downlink = new ThinLine(simulation);
    this.world = world;
    this.tunnels = new Tunnels(world);
  }

  /**
   * In a private network, each side learns from the handshake that the other is a member.
   *
   * @return whether they accept each other
   */
  boolean shakeHands(NodeRun one, NodeRun other) {
    if (one.node.member.isPresent()) {
      return one.node.member.get().node().shakeHands(other.node.member.orElseThrow().node());
    }
    if (world.scenario.isPrivate() && world.bug != PlantedBug.MEMBERS_HOLD_NOTHING) {
      world.leaves.introduce(other.node, one);
      world.leaves.introduce(one.node, other);
    }
    return true;
  }

  /** Whether two nodes have a working link that has been open for at least this time. */
  boolean areLinked(Node one, Node other, Duration time) {
    return ends.values().stream()
        .anyMatch(end ->
            end.run.node == one
                && end.peer.node == other
                && end.peer.isAlive()
                && !end.isStalled()
                && world.simulation.since(end.openedAt).compareTo(time) >= 0);
  }

  /** The number of links that a node takes for open. */
  long linksOf(Node node) {
    return ends.values().stream().filter(end -> end.run.node == node).count();
  }

  /** Whether the thin line has carried bulk data within this time. */
  boolean wasBusyWithin(Duration time) {
    return bulkAt > 0 && world.simulation.since(bulkAt).compareTo(time) < 0;
  }

  /** Must be called after nodes have changed their side or their hub. */
  void sidesChanged() {
    for (End end : List.copyOf(ends.values())) {
      if (end.isStalled()) {
        world.simulation.after(
            STALL_TIMEOUT,
            () -> {
              if (end.isStalled() && ends.remove(end.id) != null) {
                end.run.mailbox.put(new Input.LinkDown(end.id, "connection timed out"));
                tell(end.other, new Input.LinkDown(end.other, "connection reset"));
              }
            });
      } else {
        int waiting = end.incoming.size();
        world.simulation.after(
            latency(), () -> IntStream.range(0, waiting).forEach(_ -> arrive(end)));
      }
    }
  }

  /**
   * Resets the links of a node, and drops what is on its way. The dialler notices that at once, and
   * the other end may do so only after a timeout.
   */
  void cutLinksOf(Node node, BooleanSupplier doesPeerNotice) {
    for (End end : List.copyOf(ends.values())) {
      if ((end.run.node == node || end.peer.node == node) && !end.isStalled()) {
        end.isCut = true;
        Runnable notice =
            () -> {
              if (ends.remove(end.id) != null) {
                end.run.mailbox.put(new Input.LinkDown(end.id, "connection reset"));
              }
            };
        boolean isNoticed = end.isDialler || doesPeerNotice.getAsBoolean();
        world.simulation.after(isNoticed ? Duration.ZERO : STALL_TIMEOUT, notice);
      }
    }
  }

  private boolean rejectsHttp2(NodeRun one, NodeRun other) {
    return world.middlebox.filter(it -> it.rejectsHttp2(one.node, other.node)).isPresent();
  }

  /** Resets the links of a process that has ended. */
  void died(NodeRun run) {
    for (End end : List.copyOf(ends.values())) {
      if (end.run == run) {
        ends.remove(end.id);
        tell(end.other, new Input.LinkDown(end.other, "connection reset"));
      }
    }
  }

  private void tell(LinkId link, Input input) {
    tell(link, input, false, () -> {});
  }

  /**
   * Sends an input to one end of a link, and runs {@code onLeft} when it has left the other end.
   */
  private void tell(LinkId link, Input input, boolean hasPriority, Runnable onLeft) {
    End end = ends.get(link);
    if (end != null && isThin(end.run.node, end.peer.node)) {
      ThinLine line = world.scenario.hasThinLine(end.run.node) ? downlink : uplink;
      end.bulkFrames += isBulk(input) ? 1 : 0;
      end.isPaced |= hasPriority;
      end.waitingBytes += isBulk(input) ? 0 : sizeOf(input);
      Lane lane = hasPriority ? Lane.PRIORITY : isBulk(input) ? Lane.BULK : Lane.ORDINARY;
      line.send(link, sizeOf(input), lane, isBarrier(input), new ThinTransfer(end, input, onLeft));
      return;
    }
    onLeft.run();
    if (end != null) {
      deliver(end, input);
    }
  }

  private void deliver(End end, Input input) {
    end.incoming.add(input);
    world.simulation.after(latency(), () -> arrive(end));
  }

  private boolean isThin(Node one, Node other) {
    return world.scenario.hasThinLine(one) || world.scenario.hasThinLine(other);
  }

  private static int sizeOf(Input input) {
    return switch (input) {
      // Signatures are random, so their sizes must not affect the run.
      case Input.FrameArrived(_, Frame.Members _, _) -> MEMBERS_FRAME_BYTES;
      case Input.FrameArrived arrived -> WireSize.of(arrived.frame(), true);
      default -> 0;
    };
  }

  private static boolean isBarrier(Input input) {
    return !(input instanceof Input.FrameArrived(_, var frame, _))
        || frame instanceof Frame.Hello
        || frame instanceof Frame.Goodbye;
  }

  private static boolean isBulk(Input input) {
    return input instanceof Input.FrameArrived(_, var frame, _)
        && (frame instanceof Frame.Large.Piece
            || frame instanceof Frame.History.Bodies
            || (frame instanceof Frame.Body(_, var body) && body.size() > Frame.MAX_PUSHED_BYTES)
            || (frame instanceof Frame.Push push && push.isLong()));
  }

  /** Tells both cores of a frame's progress on a thin line, as the peer port does. */
  private final class ThinTransfer implements ThinLine.Transfer {
    private final End to;
    private final Input input;
    private final Runnable onLeft;

    ThinTransfer(End to, Input input, Runnable onLeft) {
      this.to = to;
      this.input = input;
      this.onLeft = onLeft;
    }

    @Override
    public boolean isCancelled() {
      return !ends.containsKey(to.id) || (isBulk(input) && !ends.containsKey(to.other));
    }

    @Override
    public boolean isPaced() {
      return to.isPaced;
    }

    @Override
    public void onProgress(int bytes) {
      if (isCancelled() || to.isStalled()) {
        return;
      }
      to.unreportedBytes += bytes;
      if (isBulk(input)) {
        bulkAt = world.simulation.nanos();
      }
      if (world.simulation.since(to.reportedAt).compareTo(REPORT_INTERVAL) >= 0) {
        to.run.receive(new Input.BytesRead(to.peer.node.id, to.unreportedBytes));
        to.unreportedBytes = 0;
        to.reportedAt = world.simulation.nanos();
        boolean hasBacklog = to.isPaced && to.waitingBytes > ThinLine.WINDOW_BYTES;
        if (hasBacklog) {
          to.peer.receive(new Input.SendQueueAdvanced(to.run.node.id));
        }
        if (to.bulkFrames > 0 || hasBacklog) {
          to.peer.receive(new Input.LineBusy(to.run.node.id));
        }
      }
    }

    @Override
    public void onEnded() {
      to.waitingBytes -= isBulk(input) ? 0 : sizeOf(input);
      to.bulkFrames -= isBulk(input) ? 1 : 0;
      onLeft.run();
      if (!isCancelled()) {
        world.simulation.after(ThinLine.LATENCY, () -> deliver(to, input));
      }
    }
  }

  private void arrive(End end) {
    if (!end.isStalled() && !end.incoming.isEmpty() && ends.containsKey(end.id)) {
      Input input = end.incoming.remove();
      if (input instanceof Input.LinkDown) {
        ends.remove(end.id);
        End other = ends.get(end.other);
        if (other != null && other.isHalfClosed) {
          tell(other.id, new Input.LinkDown(other.id, "closed"));
        }
      }
      end.run.receive(end.codec.map(it -> it.decode(input)).orElse(input));
      // The first long body is requested, and its receipts measure the line.
      if (isBulk(input) && !isThin(end.run.node, end.peer.node) && ends.containsKey(end.other)) {
        end.peer.mailbox.put(new Input.LineMeasured(end.run.node.id, true));
      }
    }
  }

  private Duration latency() {
    return Duration.ofNanos(world.random.nextLong(1_000_000, 10_000_000));
  }

  PeerTransport transportOf(NodeRun run) {
    return new VirtualTransport(run);
  }

  private final class VirtualTransport implements PeerTransport {

    private final NodeRun run;

    VirtualTransport(NodeRun run) {
      this.run = run;
    }

    @Override
    public void relay(Effect.OfRelay work) {
      tunnels.handle(run, work);
    }

    /** Reaches the process at an address after a delay, or reports why that is not possible. */
    private void connect(
        PeerAddress address,
        Optional<PeerId> expected,
        Transport transport,
        Consumer<NodeRun> reached,
        Function<Input.DialFailed, Input> failed) {
      run.after(
          latency(),
          () -> {
            Optional<Node> there =
                world.nodes.stream()
                    .filter(it ->
                        it.address.equals(address) && it.isDialable && it.hasRouteTo(run.node))
                    .findFirst();
            Optional<NodeRun> peer = there.flatMap(Node::running);
            Optional<PeerId> presented = peer.map(it -> it.node.id);
            BiConsumer<Failure.Kind, String> fail =
                (kind, detail) ->
                    run.mailbox.put(
                        failed.apply(
                            new Input.DialFailed(
                                address,
                                transport,
                                DialStage.CONNECT,
                                presented,
                                new Failure(kind, detail))));
            if (there.isEmpty()) {
              run.after(CONNECT_TIMEOUT, () -> fail.accept(Failure.Kind.TIMED_OUT, "no answer"));
            } else if (peer.isEmpty()) {
              fail.accept(Failure.Kind.NOT_LISTENING, "connection refused");
            } else if (transport != Transport.REST && rejectsHttp2(run, peer.get())) {
              Failure cut = new Failure(Failure.Kind.UNREACHABLE, "closed during the handshake");
              run.mailbox.put(
                  failed.apply(
                      new Input.DialFailed(
                          address, transport, DialStage.HANDSHAKE, Optional.empty(), cut)));
            } else if (expected.isPresent() && !expected.equals(presented)) {
              fail.accept(Failure.Kind.IDENTITY, "another key");
            } else if (!shakeHands(run, peer.get())) {
              fail.accept(Failure.Kind.EXCLUDED, "not a member");
            } else {
              reached.accept(peer.get());
            }
          });
    }

    @Override
    public void dial(Effect.Dial dial) {
      PeerAddress address = dial.address();
      Transport transport = dial.transport();
      connect(
          address,
          dial.expected(),
          transport,
          peer -> {
            if (dial.opensLink()) {
              open(peer, transport);
            } else {
              run.mailbox.put(new Input.DialAnswered(address, transport, peer.node.id));
            }
          },
          failed -> failed);
    }

    private void open(NodeRun peer, Transport transport) {
      LinkId near = new LinkId(++numbers);
      LinkId far = new LinkId(++numbers);
      world.transcript.reachedIf(
          ends.values().stream().anyMatch(end -> end.isCut && end.run == peer && end.peer == run),
          Situation.REDIAL_BEFORE_THE_PEER_NOTICES_A_CUT);
      PeerAddress at = peer.node.address;
      var outbound =
          new Input.LinkUp(
              near, peer.node.id, at.host(), Direction.OUTBOUND, Optional.of(at), transport);
      var inbound =
          new Input.LinkUp(
              far,
              run.node.id,
              run.node.address.host(),
              Direction.INBOUND,
              Optional.empty(),
              transport);
      for (End end :
          List.of(new End(outbound, far, run, peer), new End(inbound, near, peer, run))) {
        if (world.scenario.has(Mode.ENCODED_FRAMES)) {
          end.codec = Optional.of(new EncodedLink(world, end.run, end.peer.node.id));
        }
        ends.put(end.id, end);
      }
      run.mailbox.put(outbound);
      peer.mailbox.put(inbound);
    }

    @Override
    public void send(LinkId link, Dialect dialect, Frame frame) {
      send(link, frame, false);
    }

    @Override
    public void sendWithPriority(LinkId link, Frame frame) {
      send(link, frame, true);
    }

    private void send(LinkId link, Frame intended, boolean hasPriority) {
      End end = ends.get(link);
      if (end == null || end.isHalfClosed || end.isCut) {
        return;
      }
      if (intended instanceof Frame.History.Ask ask) {
        end.isRoundAgreed = ask.query().agreedRound() != 0;
      }
      End other = ends.get(end.other);
      Frame frame =
          world.bug.change(
              world.messaging.sabotage.change(
                  run.node.isLeaf || end.peer.node.isLeaf
                      ? onLinksOfLeaves.apply(intended)
                      : intended,
                  end.peer.node),
              other != null && other.isRoundAgreed);
      world.cursorCheck.onSent(run.node, end.peer.node, frame);
      if (frame instanceof Frame.Stored stored) {
        stored.ids().forEach(id -> world.ledger.acknowledged(run.node, end.peer.node, id));
      } else if (frame instanceof Frame.History.Hints hints) {
        world.priorities.onSent(run.node, hints);
      }
      onSent.accept(run.node, frame);
      world.backlogCheck.onSent(run, frame);
      world.validators.onSent(run.node, frame);
      world.leaves.onSent(run.node, end.peer.node, frame);
      world.leafChecks.onSent(run, end.peer, frame);
      world.messaging.indexOf(end.peer.node).holes.onFrameFrom(run.node);
      world.transcript.reachedIf(
          frame instanceof Frame.History.Bodies
              && world.scenario.isPrivate()
              && world.scenario.has(Mode.ABOVE_MESH_LIMIT)
              && linksOf(end.peer.node) > world.scenario.meshLimit(),
          Situation.CATCH_UP_ABOVE_THE_MESH_LIMIT);
      world.transcript.reachedIf(
          frame instanceof Frame.History.Page page
              && page.old().size() + page.recent().size() >= LONG_PAGE_RECORDS,
          Situation.PAGE_WITH_HUNDREDS_OF_RECORDS);
      world.transcript.reachedIf(
          frame instanceof Frame.History.Bodies && end.codec.isPresent(),
          Situation.CATCH_UP_THROUGH_THE_CODEC);
      world.transcript.reachedIf(
          frame instanceof Frame.History.Bodies && end.isUpgraded,
          Situation.CATCH_UP_OVER_AN_UPGRADED_LINK);
      PeerId peer = end.peer.node.id;
      var sent = new Input.FrameArrived(end.other, frame, true);
      if (other != null && end.codec.isPresent()) {
        end.codec.get().encode(sent, hasPriority, other.codec.orElseThrow());
      }
      tell(end.other, sent, hasPriority, () -> onLeft(frame, peer));
    }

    private void onLeft(Frame frame, PeerId peer) {
      if (frame instanceof Frame.Large.Piece) {
        run.receive(new Input.ChunkLeft(peer));
      } else if (frame instanceof Frame.History.Bodies) {
        run.receive(new Input.HistoryLeft(peer));
      }
    }

    @Override
    public void close(LinkId link) {
      End end = ends.get(link);
      if (end == null) {
        return;
      }
      // After crossing dials, the other link relies on what the peer has already sent on this one.
      end.isHalfClosed =
          ends.values().stream()
              .anyMatch(
                  it -> it != end && it.run == run && it.peer == end.peer && !it.isHalfClosed);
      tell(end.other, new Input.LinkDown(end.other, "closed by the peer"));
      if (!end.isHalfClosed) {
        ends.remove(link);
        run.mailbox.put(new Input.LinkDown(link, "closed"));
      }
    }

    @Override
    public void call(PeerId to, PeerAddress at, Transport transport, Request request) {
      world.backlogCheck.onCalled(run, request);
      if (request instanceof Request.Notify(var what)) {
        world.validators.requireAccepted(run.node, what.id(), "announces");
      }
      Function<Failure, Input> failed = failure -> new Input.CallFailed(to, request, failure);
      connect(
          at,
          Optional.of(to),
          transport,
          peer -> {
            Caller caller = new Caller(run.node.id, run.node.address.host());
            CompletableFuture<Response> answer =
                peer.mailbox.ask(reply -> new Input.Received(caller, request, reply));
            peer.node.member.ifPresent(it -> it.node().onCalled(request));
            var _ = answer.thenAccept(response -> noteAcknowledgement(peer, response));
            run.after(CONNECT_TIMEOUT, () -> answer.cancel(false));
            var _ =
                answer.whenComplete((response, problem) ->
                    run.receive(
                        problem == null
                            ? new Input.Answered(to, response)
                            : failed.apply(new Failure(Failure.Kind.TIMED_OUT, "no answer"))));
          },
          dial -> failed.apply(dial.failure()));
    }

    private void noteAcknowledgement(NodeRun peer, Response response) {
      if (response instanceof Response.Ack ack && ack.durable().orElse(false)) {
        world.ledger.acknowledged(peer.node, run.node, ack.request().announcement().id());
      }
    }

    @Override
    public void stopReading(PeerId peer, Duration time) {
      throw new IllegalStateException(
          "only thin lines report their bytes, so no peer can be over its limit");
    }

    @Override
    public void hangUp(PeerId to, PeerAddress at) {
      // Calls share no connection here.
    }
  }
}
