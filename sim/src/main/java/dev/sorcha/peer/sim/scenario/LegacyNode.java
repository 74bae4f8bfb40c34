package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.sim.world.Party;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * A legacy peer, with the two original services and without streams. It notifies {@code
 * ceil(sqrt(peers))} peers of every new transaction once, and requests missing transactions from
 * the notifier. It knows exactly which transactions it has; the original's filter has false
 * positives.
 */
final class LegacyNode implements Party {

  /** Between two requests for a peer list. A guess; the original waits 15 min. */
  private static final Duration REFRESH = Duration.ofSeconds(2);

  private final PeerInfo self;
  private final RandomGenerator random;
  private final LinkedHashMap<PeerId, PeerAddress> peers = new LinkedHashMap<>();
  private final LinkedHashMap<TxId, Transaction> held = new LinkedHashMap<>();

  /** Transactions being fetched. */
  private final LinkedHashSet<TxId> asked = new LinkedHashSet<>();

  private final LinkedHashMap<TxId, ReplyTo<Report.OfSubmission>> submitted = new LinkedHashMap<>();

  private LegacyNode(PeerInfo self, PeerInfo first, RandomGenerator random) {
    this.self = self;
    this.random = random;
    learn(first);
  }

  /** Legacy peers with this peer in their configuration. */
  static Party.Maker knowing(PeerInfo first) {
    return (config, random) -> new LegacyNode(config.self(), first, random);
  }

  private void learn(PeerInfo peer) {
    if (!peer.id().equals(self.id())) {
      peer.address().ifPresent(address -> peers.put(peer.id(), address));
    }
  }

  @Override
  public List<Effect> step(Input input, Instant now) {
    List<Effect> out = new ArrayList<>();
    switch (input) {
      case Input.Started _, Input.TimerFired _ -> refresh(out);
      case Input.Submitted(var transaction, var application, _, _, var reply, _) -> {
        submitted.put(transaction.id(), reply);
        held.put(transaction.id(), transaction);
        out.add(new Effect.Save(new Change.Accept(transaction)));
      }
      case Input.Accepted(var id, var sequence, var fresh, _) -> {
        ReplyTo<Report.OfSubmission> reply = Objects.requireNonNull(submitted.remove(id));
        out.add(new Effect.Tell(reply, new Report.Accepted(id, sequence, !fresh)));
        // A legacy peer has no outbox.
        out.add(new Effect.Save(new Change.Release(id)));
        spread(id, out);
      }
      case Input.Received(var from, var request, var reply) ->
          out.add(new Effect.Respond(reply, answer(from, request, out)));
      case Input.Answered(var from, var response) -> onAnswered(from, response, out);
      case Input.CallFailed(var to, Request.Get(var id), var failure) -> asked.remove(id);
      default -> {}
    }
    return out;
  }

  private void refresh(List<Effect> out) {
    List<PeerId> ids = List.copyOf(peers.keySet());
    PeerId peer = ids.get(random.nextInt(ids.size()));
    call(peer, new Request.Register(self), out);
    call(peer, new Request.ListPeers(Frame.MAX_PEERS), out);
    out.add(new Effect.Schedule(REFRESH, new Timer.DiscoveryDue()));
  }

  private void call(PeerId peer, Request request, List<Effect> out) {
    out.add(new Effect.Call(peer, Objects.requireNonNull(peers.get(peer)), request));
  }

  private void spread(TxId id, List<Effect> out) {
    List<PeerId> others = new ArrayList<>(peers.keySet());
    int fanout = (int) Math.ceil(Math.sqrt(others.size()));
    Transaction transaction = Objects.requireNonNull(held.get(id));
    for (int i = 0; i < fanout; i++) {
      PeerId peer = others.remove(random.nextInt(others.size()));
      call(peer, new Request.Notify(new Announcement(id, transaction.size())), out);
    }
  }

  private Response answer(Caller from, Request request, List<Effect> out) {
    return switch (request) {
      case Request.Notify notify -> {
        TxId id = notify.announcement().id();
        boolean wanted = !held.containsKey(id) && peers.containsKey(from.id()) && asked.add(id);
        if (wanted) {
          call(from.id(), new Request.Get(id), out);
        }
        yield new Response.Ack(notify, held.containsKey(id), wanted);
      }
      case Request.Get get -> {
        Transaction transaction = held.get(get.id());
        yield transaction == null
            ? new Response.NotFound(get)
            : new Response.Found(get, transaction);
      }
      case Request.ListPeers list -> {
        List<PeerInfo> known =
            peers.entrySet().stream()
                .limit(Math.min(list.max(), Frame.MAX_PEERS))
                .map(row ->
                    new PeerInfo(
                        row.getKey(),
                        row.getValue().host(),
                        row.getValue().port(),
                        self.transports(),
                        self.capabilities()))
                .toList();
        yield new Response.Peers(list, known, peers.size());
      }
      case Request.Register register -> {
        PeerInfo claim = register.claim();
        learn(claim.hasAddress() ? claim : claim.withHost(from.host()));
        yield new Response.Registered(register, true, "");
      }
      case Request.Ping ping -> new Response.Pong(ping, NetworkState.ONLINE);
      case Request.Stream _, Request.GetPart _, Request.Statements _ ->
          throw new IllegalStateException("a legacy peer is asked for " + request);
    };
  }

  private void onAnswered(PeerId from, Response response, List<Effect> out) {
    switch (response) {
      case Response.Peers(var list, var told, var total, var unidentified, _) ->
          told.forEach(this::learn);
      case Response.Found(var get, var transaction) -> {
        asked.remove(get.id());
        if (held.putIfAbsent(transaction.id(), transaction) == null) {
          out.add(new Effect.Save(new Change.Keep(transaction, from)));
          spread(transaction.id(), out);
        }
      }
      case Response.NotFound(var get) -> asked.remove(get.id());
      default -> {}
    }
  }
}
