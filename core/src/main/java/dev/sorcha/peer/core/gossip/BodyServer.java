package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Serves bodies to peers: from memory at once, from the disk in turn. Beyond the limits of reads,
 * requests wait. A link gets the bodies of a backlog in the order of its requests, wherever they
 * are.
 */
public final class BodyServer {

  /** Limit for bodies being read from disk for peers; further ones wait. A guess. */
  private static final int MAX_LOADS = 256;

  /**
   * Limit for their bytes, which the last one may exceed. The disk can be faster than this node:
   * 256 bodies of 1 MiB would fill its memory. A guess.
   */
  static final int MAX_LOADING_BYTES = 4 << 20;

  /**
   * Limit for bodies that wait to be read; further requests are refused. Each of a node's 125 links
   * has at most 100 requests in flight.
   */
  static final int MAX_WAITING_LOADS = 12_500;

  /** Limit for the bodies that one leaf awaits from the disk. It needs them only for repairs. */
  private static final int MAX_LOADS_PER_LEAF = 16;

  /** About sixty envelopes with one reading each, beyond which they hardly compress better. */
  private static final int MAX_GATHERED_COST = 22 << 10;

  private final Neighbours neighbours;
  private final Holdings holdings;
  private final Announcer announcer;
  private final ArrayDeque<WaitingLoad> waitingLoads = new ArrayDeque<>();

  /** The bodies being read, which arrive in order. */
  private final ArrayDeque<Load> loading = new ArrayDeque<>();

  /** Bodies for the reader of the first load, which leave together with that one. */
  private final List<Gathered> gathered = new ArrayList<>();

  private long gatheredCost;

  private long loadingBytes;

  private record Gathered(Transaction body, LoadFor reader) {}

  private record Load(int sizeBytes, LoadFor reader) {}

  private record WaitingLoad(TxId id, LoadFor reader) {}

  BodyServer(Neighbours neighbours, Holdings holdings, Announcer announcer) {
    this.neighbours = neighbours;
    this.holdings = holdings;
    this.announcer = announcer;
  }

  /**
   * A peer on a link requests bodies.
   *
   * @return the bodies served at once
   */
  public List<TxId> onGet(PeerId from, List<TxId> ids, Effects out) {
    List<TxId> served = new ArrayList<>();
    Optional<Neighbour> neighbour = neighbours.find(from);
    for (TxId id : ids) {
      announcer.onNews(id, from);
      Optional<Transaction> body = holdings.inMemory(id);
      boolean wouldOvertake =
          neighbour.filter(Neighbour::awaitsLoad).isPresent()
              && holdings.servesWhole(id)
              && !holdings.isSaving(id);
      if ((body.isEmpty() || wouldOvertake) && mayLoad(id, new LoadFor.Peer(from), out)) {
        neighbour.ifPresent(Neighbour::onLoadQueued);
      } else if (body.isPresent()) {
        serve(from, body.get(), out);
        served.add(id);
      } else {
        refuse(from, id);
      }
    }
    return served;
  }

  /** How many more bodies a leaf may request. Half of the queue for old ones is kept for others. */
  public int roomForLeaf(PeerId leaf) {
    int own = neighbours.find(leaf).map(it -> MAX_LOADS_PER_LEAF - it.loads()).orElse(0);
    return Math.max(0, Math.min(own, MAX_LOADS / 2 - waitingLoads.size()));
  }

  /** Number of bodies that wait to be read. */
  int waiting() {
    return waitingLoads.size();
  }

  /** Reads a body from the disk, at once or later. Returns false if that is impossible. */
  private boolean mayLoad(TxId id, LoadFor reader, Effects out) {
    // Anybody can ask for IDs that do not exist, so those requests get few slots.
    boolean isOld = !holdings.isSeen(id) && waitingLoads.size() < MAX_LOADS;
    if (!(isOld || holdings.servesWhole(id)) || waitingLoads.size() >= MAX_WAITING_LOADS) {
      return false;
    }
    waitingLoads.add(new WaitingLoad(id, reader));
    loadNext(out);
    return true;
  }

  /** Three peers that fetch a full outbox request more bodies than the limit of reads. */
  private void loadNext(Effects out) {
    while (loading.size() < MAX_LOADS
        && loadingBytes < MAX_LOADING_BYTES
        && !waitingLoads.isEmpty()) {
      WaitingLoad next = waitingLoads.remove();
      boolean isGone =
          next.reader() instanceof LoadFor.Peer(var peer) && !neighbours.contains(peer);
      if (!isGone) {
        int size = holdings.isSeen(next.id()) ? holdings.seen().sizeOf(next.id()) : Frame.MAX_WHOLE;
        loading.add(new Load(size, next.reader()));
        loadingBytes += size;
        out.load(next.id(), next.reader());
      }
    }
  }

  private void onLoadEnded(Effects out) {
    loadingBytes -= loading.remove().sizeBytes();
    loadNext(out);
  }

  /**
   * A unary caller requests a body.
   *
   * @return whether it was served at once
   */
  public boolean onGet(PeerId from, Request.Get get, ReplyTo<Response> replyTo, Effects out) {
    announcer.onNews(get.id(), from);
    Optional<Transaction> body = holdings.inMemory(get.id());
    if (body.isPresent()) {
      announcer.onInformed(get.id(), from);
      out.respond(replyTo, new Response.Found(get, body.get()));
    } else if (!mayLoad(get.id(), new LoadFor.Call(from, replyTo, get), out)) {
      out.respond(replyTo, new Response.NotFound(get));
    }
    return body.isPresent();
  }

  /**
   * A body was read for a link that can send several in one frame. It waits if the disk is already
   * reading the next one for that link.
   */
  public void onLoadedForSharing(Transaction body, LoadFor reader, Effects out) {
    onLoadEnded(out);
    gathered.add(new Gathered(body, reader));
    gatheredCost += Frame.Push.cost(body.size());
    if (gatheredCost >= MAX_GATHERED_COST
        || loading.isEmpty()
        || !loading.element().reader().equals(reader)) {
      sendGathered(out);
    }
  }

  private void sendGathered(Effects out) {
    for (Gathered next : gathered) {
      TxId id = next.body().id();
      answer(id, Optional.of(next.body()), next.reader(), out);
    }
    gathered.clear();
    gatheredCost = 0;
  }

  /** A body was read from disk. */
  public void onLoaded(TxId id, Optional<Transaction> read, LoadFor reader, Effects out) {
    onLoadEnded(out);
    sendGathered(out);
    if (read.isEmpty()) {
      holdings.seen().gone(id);
    }
    answer(id, read, reader, out);
  }

  /** The body could not be read; a later request may succeed. */
  public void onLoadFailed(TxId id, LoadFor reader, Effects out) {
    onLoadEnded(out);
    sendGathered(out);
    answer(id, holdings.inMemory(id), reader, out);
  }

  private void answer(TxId id, Optional<Transaction> body, LoadFor reader, Effects out) {
    switch (reader) {
      case LoadFor.Peer(var peer) -> {
        neighbours.find(peer).ifPresent(Neighbour::onLoadEnded);
        if (body.isPresent()) {
          serve(peer, body.get(), out);
        } else {
          refuse(peer, id);
        }
      }
      case LoadFor.Call(var from, var replyTo, var get) ->
          out.respond(
              replyTo,
              body.isPresent() ? new Response.Found(get, body.get()) : new Response.NotFound(get));
    }
  }

  private void serve(PeerId peer, Transaction body, Effects out) {
    announcer.onInformed(body.id(), peer);
    neighbours.find(peer).ifPresent(neighbour -> neighbour.onSettled(body.id()));
    out.send(peer, new Frame.Body(body.id(), body));
  }

  private void refuse(PeerId peer, TxId id) {
    neighbours.find(peer).ifPresent(neighbour -> neighbour.respondNotFound(id));
  }
}
