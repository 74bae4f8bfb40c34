package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.hello;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.reconcile.sketch.ShortIds;
import dev.sorcha.peer.core.topics.Envelopes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** One node with a manual clock. Tests give it inputs and check the effects. */
@NullMarked
final class TestNode {

  /** Peers 1 to 499 have smaller IDs than the node, others larger ones. */
  static final PeerId SELF = peer(500);

  private final PeerCore core;
  private final Map<PeerId, LinkId> links = new LinkedHashMap<>();
  private List<Effect> written = new ArrayList<>();
  private Instant now = START;
  private long numbers;

  /** Transactions whose bytes the store does not have. It finds all others intact. */
  final Set<TxId> pruned = new LinkedHashSet<>();

  TestNode(NodeConfig config) {
    this(config, Envelopes.NONE);
  }

  TestNode(NodeConfig config, Envelopes envelopes) {
    this.core = new PeerCore(config, envelopes, new SplittableRandom(1));
  }

  /** A started node with the defaults that knows no peer. */
  static TestNode alone() {
    return startedWith(StoredState.EMPTY);
  }

  /** A node with the defaults, started with these bootstrap nodes. */
  static TestNode startedWith(StoredState stored, String... bootstrap) {
    TestNode node = new TestNode(NodeConfig.defaults(info(500)));
    node.starts(stored, bootstrap);
    return node;
  }

  void starts(StoredState stored, String... bootstrap) {
    happens(
        new Input.Started(stored, List.of(bootstrap).stream().map(BootstrapNode::parse).toList()));
  }

  /** Gives the core an input. */
  void happens(Input input) {
    List<Effect> effects = core.step(input, now);
    if (input instanceof Input.BatchEnded) {
      core.checkInvariants();
    }
    written.addAll(effects);
    for (Effect.CheckStored check : only(Effect.CheckStored.class, effects)) {
      happens(
          new Input.StoredChecked(
              check.ids().stream().filter(id -> !pruned.contains(id)).toList()));
      happens(new Input.BatchEnded());
    }
  }

  void passes(Duration time) {
    now = now.plus(time);
  }

  void fired(Timer timer) {
    happens(new Input.TimerFired(timer));
  }

  /** Ends the batch. Returns the effects since the last call. */
  List<Effect> written() {
    happens(new Input.BatchEnded());
    List<Effect> all = written;
    written = new ArrayList<>();
    return all;
  }

  // Links.

  /** Opens a stream that the peer with this number dialled, without a hello. */
  LinkId dialledBy(int number) {
    return linkUp(number, Direction.INBOUND, Optional.empty());
  }

  /** Opens a stream that this node dialled at the address of the peer with this number. */
  LinkId dialled(int number) {
    return linkUp(number, Direction.OUTBOUND, Optional.of(Samples.address(number)));
  }

  LinkId linkUp(int number, Direction direction, Optional<PeerAddress> at) {
    LinkId link = new LinkId(++numbers);
    links.put(peer(number), link);
    happens(new Input.LinkUp(link, peer(number), Samples.address(number).host(), direction, at));
    return link;
  }

  LinkId linkOf(PeerId peer) {
    return Optional.ofNullable(links.get(peer)).orElseThrow();
  }

  /** The peer sends a hello on its newest stream. */
  void saysHello(int number) {
    sends(peer(number), hello(info(number)));
  }

  /** The peer with this number dials and sends a hello. */
  PeerId peerUp(int number) {
    dialledBy(number);
    saysHello(number);
    written();
    return peer(number);
  }

  /** This node dials the peer with this number, which sends a hello. */
  PeerId dialledUp(int number) {
    dialled(number);
    saysHello(number);
    written();
    return peer(number);
  }

  /** The peer with this number dials, sends a hello and answers a ping at its claimed address. */
  PeerId verifiedUp(int number) {
    peerUp(number);
    answers(peer(number), new Response.Pong(new Request.Ping(), NetworkState.ONLINE));
    written();
    return peer(number);
  }

  /** A legacy peer dials and sends no hello. */
  PeerId legacyPeerUp(int number) {
    LinkId link = dialledBy(number);
    fired(new Timer.HelloExpired(link));
    written();
    return peer(number);
  }

  void peerDown(PeerId peer) {
    happens(new Input.LinkDown(linkOf(peer), "gone"));
  }

  /** One of our frames arrives. */
  void sends(PeerId peer, Frame frame) {
    happens(new Input.FrameArrived(linkOf(peer), frame, true));
  }

  /** One of the original services' messages arrives. */
  void sendsAsLegacy(PeerId peer, Frame frame) {
    happens(new Input.FrameArrived(linkOf(peer), frame, false));
  }

  void announces(PeerId peer, Transaction... transactions) {
    sends(
        peer, new Frame.Announce(List.of(transactions).stream().map(Samples::has).toList(), false));
  }

  void serves(PeerId peer, Transaction transaction) {
    sends(peer, new Frame.Body(transaction.id(), transaction));
  }

  /** The peer answers the request for its log with the last page. */
  void listsLog(PeerId peer, List<Announcement> recent) {
    var details =
        new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    int end = recent.size();
    sends(peer, new Frame.History.Page(0, List.of(), recent, end, end, details));
  }

  /** Which of these transactions a round of reconciliation names to a peer that has none. */
  List<Announcement> offersInRound(PeerId peer, List<TxId> wanted) {
    written();
    listsLog(peer, List.of());
    written();
    sends(peer, new Frame.Recon.Open(9, 0, 1, 2, 0, new Symbol(0, 0)));
    if (framesTo(peer, written()).stream().noneMatch(Frame.Recon.Symbols.class::isInstance)) {
      throw new AssertionError("the node takes no part in the round");
    }
    List<Long> names = wanted.stream().map(new ShortIds(1, 2)::of).toList();
    sends(peer, new Frame.Recon.Found(9, List.of(), names, true, true));
    return framesTo(peer, written()).stream()
        .filter(Frame.Recon.Found.class::isInstance)
        .flatMap(found -> ((Frame.Recon.Found) found).entries().stream())
        .toList();
  }

  // Unary calls.

  /** A peer without a stream answered at its address. */
  PeerId unaryPeerUp(int number) {
    happens(new Input.DialAnswered(Samples.address(number), Transport.GRPC, peer(number)));
    return peer(number);
  }

  /** A peer calls this node. The answer is among the next effects. */
  ReplyTo<Response> calls(int number, Request request) {
    ReplyTo<Response> replyTo = new ReplyTo<>(++numbers);
    happens(
        new Input.Received(
            new Caller(peer(number), Samples.address(number).host()), request, replyTo));
    return replyTo;
  }

  void answers(PeerId peer, Response response) {
    happens(new Input.Answered(peer, response));
  }

  void fails(PeerId peer, Request request, Failure.Kind kind) {
    happens(new Input.CallFailed(peer, request, new Failure(kind, "")));
  }

  // The local side.

  /** The application submits a transaction, and the disk accepts it. */
  void accepts(Transaction transaction) {
    happens(new Input.Submitted(transaction, new ReplyTo<>(++numbers)));
    happens(new Input.Accepted(transaction.id(), ++numbers, true));
  }

  NodeStatus status() {
    ReplyTo<Report.Status> replyTo = new ReplyTo<>(++numbers);
    List<Effect> answer = core.step(new Input.NodeAsked(replyTo), now);
    return ((Report.Status) only(Effect.Tell.class, answer).getFirst().report()).status();
  }

  /** The peer's claim, with another id or host. */
  static PeerInfo claim(int number, String host) {
    return info(peer(number), host, 5001);
  }

  static Frame.Announce announce(boolean own, Transaction transaction) {
    return new Frame.Announce(List.of(has(transaction)), own);
  }

  /** The frames of one step of the test to one peer's newest stream. */
  List<Frame> framesTo(PeerId peer, List<Effect> effects) {
    return only(Effect.Send.class, effects).stream()
        .filter(send -> send.link().equals(linkOf(peer)))
        .map(Effect.Send::frame)
        .toList();
  }
}
