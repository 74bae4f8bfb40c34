package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Collects the effects of one step: one method per effect. */
public final class Effects {

  private final Router router;
  private final List<Effect> written = new ArrayList<>();

  /**
   * Starts an empty list.
   *
   * @param router chooses the transport for messages to peers
   */
  public Effects(Router router) {
    this.router = router;
  }

  /** The effects so far, in order. */
  public List<Effect> written() {
    return written;
  }

  /** Dials. */
  public void dial(
      PeerAddress address, Optional<PeerId> expected, Transport transport, boolean opensLink) {
    written.add(new Effect.Dial(address, expected, transport, opensLink));
  }

  /**
   * Sends a frame to a peer by the best current transport: on its stream, or as unary calls if the
   * original services have one for it. Frames that a legacy peer cannot read are dropped. So are
   * frames to an unreachable peer, whose loss has been reported.
   */
  public void send(PeerId peer, Frame frame) {
    switch (router.route(peer)) {
      case Router.Route.Stream(var link, var dialect) -> {
        if (dialect == Dialect.OURS || frame instanceof Frame.Original) {
          sendOn(link, dialect, frame);
        }
      }
      case Router.Route.Unary(var at, _) -> callFor(peer, at, frame);
      case Router.Route.None() -> {}
    }
  }

  /**
   * Like {@link #send}, but the frame overtakes those that wait for the line, so its meaning must
   * not depend on them. Frames with priority keep their order among themselves. Only a stream has a
   * queue to overtake.
   */
  public void sendWithPriority(PeerId peer, Frame frame) {
    if (!(router.route(peer) instanceof Router.Route.Stream(var link, var dialect))
        || dialect != Dialect.OURS) {
      send(peer, frame);
    } else if (router.maySend(link, frame)) {
      written.add(new Effect.Send(link, dialect, frame, true));
    }
  }

  /** Whether {@link #send} can deliver this frame to this peer at the moment. */
  public boolean carries(PeerId peer, Frame frame) {
    return switch (router.route(peer)) {
      case Router.Route.Stream(var link, var dialect) ->
          dialect == Dialect.OURS || frame instanceof Frame.Original;
      case Router.Route.Unary unary -> true;
      case Router.Route.None none -> false;
    };
  }

  /** Sends a frame on one link, if it concerns the link and not the peer. */
  public void sendOn(LinkId link, Dialect dialect, Frame frame) {
    if (router.maySend(link, frame)) {
      written.add(new Effect.Send(link, dialect, frame));
    }
  }

  /** Closes a link. */
  public void close(LinkId link, CloseReason reason) {
    written.add(new Effect.Close(link, reason));
  }

  /** Makes a unary call, by the transport known to work with this peer. */
  public void call(PeerId to, PeerAddress at, Request request) {
    written.add(new Effect.Call(to, at, router.transport(to), request));
  }

  /** Closes the connection for unary calls. */
  public void hangUp(PeerId to, PeerAddress at) {
    written.add(new Effect.HangUp(to, at));
  }

  /** Stops reading from a peer for a while. */
  public void stopReading(PeerId peer, Duration time) {
    written.add(new Effect.StopReading(peer, time));
  }

  /** Answers a unary call. */
  public void respond(ReplyTo<Response> replyTo, Response response) {
    written.add(new Effect.Respond(replyTo, response));
  }

  /** Answers the local application or an operator. */
  public <A extends Report> void tell(ReplyTo<A> replyTo, A report) {
    written.add(new Effect.Tell(replyTo, report));
  }

  /** Sets a reminder. */
  public void schedule(Duration delay, Timer timer) {
    written.add(new Effect.Schedule(delay, timer));
  }

  /** Takes back some of the timers that this step has set, and returns them. */
  public List<Timer> unschedule(Predicate<Timer> isChosen) {
    List<Timer> taken = new ArrayList<>();
    for (Iterator<Effect> each = written.iterator(); each.hasNext(); ) {
      if (each.next() instanceof Effect.Schedule(_, var timer) && isChosen.test(timer)) {
        taken.add(timer);
        each.remove();
      }
    }
    return taken;
  }

  /** Requests a durable change. */
  public void save(Change change) {
    written.add(new Effect.Save(change));
  }

  /** Reads a body from disk. */
  public void load(TxId id, LoadFor reader) {
    written.add(new Effect.Load(id, reader));
  }

  /** Reads several bodies from disk together. */
  public void loadBodies(List<TxId> ids, BodiesFor requester) {
    written.add(new Effect.LoadBodies(ids, requester));
  }

  /** Verifies the stored bytes of transactions. */
  public void checkStored(List<TxId> ids) {
    written.add(new Effect.CheckStored(ids));
  }

  /** Reads a chunk from disk. */
  public void loadChunk(TxId id, int chunkIndex, PieceFor reader) {
    written.add(new Effect.LoadChunk(id, chunkIndex, reader));
  }

  /** Reads a manifest from disk. */
  public void loadContents(TxId id, PieceFor reader) {
    written.add(new Effect.LoadContents(id, reader));
  }

  /** Requests work on the disk for catching up. */
  public void history(Effect.OfHistory work) {
    written.add(work);
  }

  /** Asks for the node's own address. */
  public void lookUp(AddressSource source) {
    written.add(new Effect.LookUp(source));
  }

  /** Requests work for a tunnel. */
  public void relay(Effect.OfRelay work) {
    written.add(work);
  }

  /** Publishes an event. */
  public void publish(NodeEvent event) {
    written.add(new Effect.Publish(event));
  }

  /**
   * Translates a frame into unary calls. Bodies, refusals and acknowledgements answer frames on a
   * link, and have no call of their own.
   */
  private void callFor(PeerId peer, PeerAddress at, Frame frame) {
    switch (frame) {
      case Frame.Announce(var entries, var wantsCustody, _) ->
          entries.forEach(entry -> call(peer, at, new Request.Notify(entry)));
      case Frame.Get(var ids) -> ids.forEach(id -> call(peer, at, new Request.Get(id)));
      case Frame.AskPeers(var max) -> call(peer, at, new Request.ListPeers(max));
      case Frame.Hello hello -> call(peer, at, new Request.Register(hello.self()));
      case Frame.NotFound _, Frame.Stored _, Frame.Declined _, Frame.Credit _, Frame.Push _ -> {}
      case Frame.Peers _, Frame.Ping _, Frame.Pong _, Frame.AskReach _, Frame.Reach _ -> {}
      case Frame.Body _, Frame.Linked _, Frame.Condition _, Frame.Tunnel _ -> {}
      case Frame.AskDialBack _, Frame.DialedBack _, Frame.Goodbye _, Frame.Summary _ -> {}
      case Frame.Recon _, Frame.Large _, Frame.Trace _, Frame.Members _, Frame.History _ -> {}
    }
  }
}
