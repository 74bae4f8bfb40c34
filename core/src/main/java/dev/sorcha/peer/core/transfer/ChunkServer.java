package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.PieceFor;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves large transactions to peers, in chunks. Peers take turns, and each gets its chunks in the
 * order of its requests. A chunk is read from disk when memory has room for it. Beyond {@link
 * TransferConfig#inMemory} chunks, each peer may still have one, so that no peer waits for a slow
 * one. A chunk leaves memory when its link has sent it.
 */
public final class ChunkServer {

  /** Pairs of transaction and peer whose sent bytes are remembered. A guess: 100 bytes each. */
  private static final int MAX_REMEMBERED = 1_024;

  private final TransferConfig config;

  /** Peers with chunks that are waiting or in memory, the next one to serve first. */
  private final LinkedHashMap<PeerId, Requester> requesters = new LinkedHashMap<>();

  private final LinkedHashMap<Fetch, Long> sent = new LinkedHashMap<>();

  /** Manifests being read from disk. */
  private int lists;

  private int waiting;
  private int inMemory;

  private static final class Requester {
    final ArrayDeque<Wanted> waiting = new ArrayDeque<>();
    int inMemory;
  }

  private record Wanted(TxId id, int chunkIndex, PieceFor reader) {}

  private record Fetch(PeerId peer, TxId id) {}

  public ChunkServer(TransferConfig config) {
    this.config = config;
  }

  /**
   * A peer on a link asks for a manifest.
   *
   * @param held whether the transaction is here
   */
  public void onAskContents(PeerId from, TxId id, boolean held, Effects out) {
    if (held && lists < config.lists()) {
      lists++;
      out.loadContents(id, new PieceFor.Peer(from));
    } else {
      out.send(from, new Frame.Large.Lacks(id));
    }
  }

  /** A peer on a link asks for chunks. */
  public void onAskPieces(
      PeerId from, TxId id, List<Integer> chunkIndexes, boolean held, Effects out) {
    for (int chunkIndex : chunkIndexes) {
      if (!held || !enqueue(from, new Wanted(id, chunkIndex, new PieceFor.Peer(from)))) {
        out.send(from, new Frame.Large.Lacks(id));
        break;
      }
    }
    loadNext(out);
  }

  /** A caller asks for a whole body or for one chunk. */
  public void onAsked(
      PeerId from, Request.OfChunks request, ReplyTo<Response> replyTo, boolean held, Effects out) {
    PieceFor reader = new PieceFor.Call(from, replyTo, request);
    if (request instanceof Request.Stream stream && held && lists < config.lists()) {
      lists++;
      out.loadContents(stream.id(), reader);
    } else if (request instanceof Request.GetPart(var id, var chunkIndex, var size)
        && held
        && enqueue(from, new Wanted(id, chunkIndex, reader))) {
      loadNext(out);
    } else {
      out.respond(replyTo, new Response.NoPart(request));
    }
  }

  /** A peer that restarts a transfer asks again for chunks that still wait. It gets each once. */
  private boolean enqueue(PeerId peer, Wanted wanted) {
    if (requesters.containsKey(peer) && requesters.get(peer).waiting.contains(wanted)) {
      return true;
    }
    if (waiting >= config.waiting()) {
      return false;
    }
    Requester requester = requesters.computeIfAbsent(peer, one -> new Requester());
    if (requester.waiting.size() >= config.waitingPerPeer()) {
      return false;
    }
    waiting++;
    requester.waiting.add(wanted);
    return true;
  }

  private void loadNext(Effects out) {
    for (var next = next(); next.isPresent(); next = next()) {
      Requester requester = next.get().getValue();
      requesters.putLast(next.get().getKey(), requester);
      Wanted wanted = requester.waiting.remove();
      waiting--;
      requester.inMemory++;
      inMemory++;
      out.loadChunk(wanted.id(), wanted.chunkIndex(), wanted.reader());
    }
  }

  /** The next peer that waits and has room for a chunk. */
  private Optional<Map.Entry<PeerId, Requester>> next() {
    if (waiting == 0) {
      return Optional.empty();
    }
    boolean room = inMemory < config.inMemory();
    return requesters.entrySet().stream()
        .filter(requester -> !requester.getValue().waiting.isEmpty())
        .filter(requester -> room || requester.getValue().inMemory == 0)
        .findFirst();
  }

  /** A chunk has left memory: its link sent it, or the call was answered. */
  public void onChunkLeft(PeerId peer, Effects out) {
    Requester requester = requesters.get(peer);
    if (requester == null || requester.inMemory == 0) {
      // It belonged to an earlier link.
      return;
    }
    requester.inMemory--;
    inMemory--;
    forgetIdle(peer, requester);
    loadNext(out);
  }

  /** A link of this peer is gone, and with it the chunks not sent. */
  public void onLinkGone(PeerId peer, Effects out) {
    Requester requester = requesters.get(peer);
    if (requester != null) {
      inMemory -= requester.inMemory;
      requester.inMemory = 0;
      forgetIdle(peer, requester);
      loadNext(out);
    }
  }

  /** The peer has no link: its pending requests are dropped. */
  public void onPeerDown(PeerId peer, Effects out) {
    Requester requester = requesters.get(peer);
    if (requester != null) {
      waiting -= requester.waiting.size();
      requester.waiting.removeIf(wanted -> wanted.reader() instanceof PieceFor.Peer);
      waiting += requester.waiting.size();
      onLinkGone(peer, out);
    }
  }

  private void forgetIdle(PeerId peer, Requester requester) {
    if (requester.inMemory == 0 && requester.waiting.isEmpty()) {
      requesters.remove(peer);
    }
  }

  /** A manifest was read from disk. */
  public void onContentsLoaded(TxId id, Optional<Manifest> manifest, PieceFor reader, Effects out) {
    lists--;
    switch (reader) {
      case PieceFor.Peer(var peer) ->
          out.send(
              peer,
              manifest.isPresent()
                  ? new Frame.Large.Contents(id, manifest.get())
                  : new Frame.Large.Lacks(id));
      case PieceFor.Call(var from, var replyTo, var request) -> {
        if (manifest.isPresent() && request instanceof Request.Stream stream) {
          out.respond(replyTo, new Response.Contents(stream, manifest.get()));
        } else {
          out.respond(replyTo, new Response.NoPart(request));
        }
      }
    }
  }

  /**
   * A chunk was read from disk.
   *
   * @param sizeBytes size of the whole body
   */
  public void onChunkLoaded(
      TxId id, int chunkIndex, int sizeBytes, Optional<Chunk> chunk, PieceFor reader, Effects out) {
    switch (reader) {
      case PieceFor.Peer(var peer) -> {
        if (chunk.isPresent()) {
          note(peer, id, chunk.get());
          // The link reports when it has sent the chunk.
          out.send(peer, new Frame.Large.Piece(id, chunkIndex, chunk.get()));
        } else {
          out.send(peer, new Frame.Large.Lacks(id));
          onChunkLeft(peer, out);
        }
      }
      case PieceFor.Call(var from, var replyTo, var request) -> {
        if (chunk.isPresent()) {
          note(from, id, chunk.get());
          out.respond(replyTo, new Response.Part(request, chunkIndex, sizeBytes, chunk.get()));
        } else {
          out.respond(replyTo, new Response.NoPart(request));
        }
        onChunkLeft(from, out);
      }
    }
  }

  private void note(PeerId peer, TxId id, Chunk chunk) {
    sent.merge(new Fetch(peer, id), (long) chunk.size(), Long::sum);
    if (sent.size() > MAX_REMEMBERED) {
      sent.pollFirstEntry();
    }
  }

  /** Bytes of this transaction sent to each peer in chunks, as far as remembered. */
  public Map<PeerId, Long> sentOf(TxId id) {
    Map<PeerId, Long> bytes = new LinkedHashMap<>();
    sent.forEach((fetch, count) -> {
      if (fetch.id().equals(id)) {
        bytes.put(fetch.peer(), count);
      }
    });
    return bytes;
  }

  /** Used and maximum entries for chunks that wait to be read. */
  public Usage usage() {
    return new Usage(Usage.Resource.CHUNK_READS, waiting, config.waiting());
  }

  /** Number of chunks in memory or waiting. */
  public int size() {
    return inMemory + waiting;
  }
}
