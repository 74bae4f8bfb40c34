package dev.sorcha.peer.core.wiring.bodies;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.gossip.LargeAnnouncement;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.transfer.ChunkServer;
import dev.sorcha.peer.core.transfer.ChunkTransports;
import dev.sorcha.peer.core.transfer.Transfers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Handles bodies above {@link Frame#MAX_WHOLE}. They are announced like all others, but fetched and
 * served in chunks.
 */
public final class LargeBodies {

  /** Damaged bodies that are fetched at a time, so that new ones keep most slots. A guess. */
  private static final int MAX_REPAIRS = 8;

  /** A repair that no peer has begun to serve in this time gives way to the next one. A guess. */
  private static final Duration REPAIR_TIMEOUT = Duration.ofSeconds(5);

  private final Gossip gossip;
  private final PeerDirectory directory;
  private final Links links;
  private final Transfers transfers;
  private final ChunkServer server;

  /** Bodies that come from a file at the moment, and are not fetched from peers. */
  private final LinkedHashSet<TxId> imported = new LinkedHashSet<>();

  /** Bodies that are fetched because the stored copy is damaged, with the time of the request. */
  private final LinkedHashMap<TxId, Instant> repairs = new LinkedHashMap<>();

  public LargeBodies(
      NodeConfig config, Gossip gossip, PeerDirectory directory, Links links, LineActivity line) {

    this.gossip = gossip;
    this.directory = directory;
    this.links = links;
    this.transfers =
        new Transfers(
            config.transfer(), config.gossip().maxTransactionBytes(), this::choiceFor, line);
    this.server = new ChunkServer(config.transfer());
  }

  /**
   * How to fetch a large body from a peer. Only peers that understand our frames send a manifest
   * with the hashes of all chunks.
   */
  private ChunkTransports.Choice choiceFor(PeerId peer) {
    return switch (links.route(peer)) {
      case Router.Route.Stream(var link, var dialect) ->
          dialect == Dialect.OURS
              ? new ChunkTransports.Choice.Link()
              : directory
                  .addressOf(peer)
                  .<ChunkTransports.Choice>map(ChunkTransports.Choice.Stream::new)
                  .orElseGet(ChunkTransports.Choice.None::new);
      case Router.Route.Unary(var at, var transport) ->
          transport == Transport.REST
              ? new ChunkTransports.Choice.Ranges(at)
              : new ChunkTransports.Choice.Stream(at);
      case Router.Route.None none -> new ChunkTransports.Choice.None();
    };
  }

  public Transfers transfers() {
    return transfers;
  }

  public ChunkServer server() {
    return server;
  }

  /** The use of bounded resources. */
  public List<Usage> usages() {
    return List.of(transfers.usage(), server.usage());
  }

  public void onPeerDown(PeerId peer, Effects out) {
    transfers.onPeerDown(peer, out);
    server.onPeerDown(peer, out);
  }

  public void onTransportChanged(PeerId peer, Effects out) {
    transfers.onTransportChanged(peer);
    server.onPeerDown(peer, out);
  }

  public void onBatchEnded(Instant now, Effects out) {
    for (LargeAnnouncement large : gossip.announcements().takeLarge()) {
      if (!imported.contains(large.what().id())
          && !transfers.onAnnounced(large.from(), large.what(), large.wantsCustody(), now, out)) {
        gossip.announcements().onLargeIgnored(large, out);
      }
    }
    transfers.onBatchEnded(now, out);
  }

  /** Fetches a body that is damaged in the store; returns false if too many are under way. */
  boolean repair(Announcement what, List<PeerId> peers, Instant now, Effects out) {
    for (TxId id : List.copyOf(repairs.keySet())) {
      Optional<Report.Arriving> arriving = transfers.arriving(id);
      boolean isOverdue = !repairs.getOrDefault(id, now).plus(REPAIR_TIMEOUT).isAfter(now);
      if (arriving.isEmpty()
          || (isOverdue && arriving.get().sources() == 0 && arriving.get().bytes() == 0)) {
        transfers.onAccepted(id, out);
        repairs.remove(id);
      }
    }
    if (imported.contains(what.id())) {
      return true;
    }
    if (!repairs.containsKey(what.id()) && repairs.size() >= MAX_REPAIRS) {
      return false;
    }
    repairs.putIfAbsent(what.id(), now);
    // The transfer keeps only the first few peers, so each attempt begins with another one.
    List<PeerId> sources = new ArrayList<>(peers);
    Collections.rotate(sources, Math.floorMod(now.toEpochMilli(), sources.size()));
    sources.forEach(peer -> transfers.onAnnounced(peer, what, false, now, out));
    return true;
  }

  /** Returns provable faults of peers. */
  public List<Transfers.Fault> onFrame(PeerId from, Frame.Large frame, Instant now, Effects out) {
    switch (frame) {
      case Frame.Large.AskContents(var id) -> server.onAskContents(from, id, /* held= */ true, out);
      case Frame.Large.AskPieces(var id, var chunkIndexes) ->
          server.onAskPieces(from, id, chunkIndexes, /* held= */ true, out);
      case Frame.Large.Contents(var id, var manifest) ->
          transfers.onContents(from, id, manifest, now, out);
      case Frame.Large.Piece(var id, var chunkIndex, var chunk) -> {
        return transfers.onPiece(from, id, chunkIndex, chunk, now, out);
      }
      case Frame.Large.Lacks(var id) -> transfers.onLacks(from, id, "does not have it", now, out);
    }
    return List.of();
  }

  public void onCallFailed(
      PeerId from, Request.OfChunks request, Failure failure, Instant now, Effects out) {
    if (request instanceof Request.GetPart && failure.kind() == Failure.Kind.UNIMPLEMENTED) {
      transfers.onRangeIgnored(from, request.id());
    } else {
      transfers.onCallFailed(from, request, failure.toString(), now, out);
    }
  }

  /** A peer answers a call that it does not have the body. */
  public void onNoPart(PeerId from, Request.OfChunks request, Instant now, Effects out) {
    transfers.onCallFailed(from, request, "not there", now, out);
    gossip.refetches().onRefused(from, request.id());
  }

  public void onAsked(
      PeerId from,
      Request.OfChunks request,
      ReplyTo<Response> replyTo,
      boolean banned,
      Effects out) {
    if (banned) {
      out.respond(replyTo, new Response.NoPart(request));
    } else {
      server.onAsked(from, request, replyTo, gossip.holdings().isSeen(request.id()), out);
    }
  }

  /** Returns whether this was the last chunk of its body. */
  public boolean onChunkLoaded(Input.ChunkLoaded loaded, Effects out) {
    server.onChunkLoaded(
        loaded.id(), loaded.chunkIndex(), loaded.sizeBytes(), loaded.chunk(), loaded.reader(), out);
    return loaded.chunk().isPresent()
        && loaded.chunkIndex() + 1 == Chunk.countOf(loaded.sizeBytes());
  }

  public void onStaged(
      TxId id, int chunkIndex, Optional<Instant> firstSeen, Instant now, Effects out) {
    Change.Purpose purpose =
        repairs.containsKey(id) ? Change.Purpose.REPAIR : gossip.holdings().purposeOf(id);
    transfers.onStaged(id, chunkIndex, purpose, firstSeen, now, out);
  }

  public void onSaveFailed(TxId id, String detail, Effects out) {
    transfers.onSaveFailed(id, detail, out);
    gossip.refetches().onArrived(id);
    repairs.remove(id);
  }

  /** A body that came from peers is complete and on disk. */
  public void onKept(TxId id, boolean isOld, Instant now, Effects out) {
    if (repairs.remove(id) != null) {
      // A repaired body is not news. This also ends a transfer that an import has overtaken.
      var _ = transfers.onKept(id).or(() -> transfers.onAccepted(id, out));
      return;
    }
    transfers
        .onKept(id)
        .ifPresent(arrived -> {
          Announcement what = arrived.what();
          arrived
              .from()
              .ifPresent(
                  from -> out.publish(new NodeEvent.Learned(id, from, (int) what.sizeBytes())));
          directory.onNewTransaction();
          gossip.onLargeHeld(what, arrived.wantCustody());
          gossip.bodies().onLargeLearned(what, arrived.informed(), isOld, now, out);
        });
  }

  /** Ends the transfer of a dropped body. Returns the peers that wanted custody. */
  public List<PeerId> onDropped(TxId id) {
    return transfers.onKept(id).map(Transfers.Arrived::wantCustody).orElse(List.of());
  }

  /** An own submission is durable. Returns the peers that had announced it before. */
  public List<PeerId> onAccepted(Announcement what, Effects out) {
    Optional<Transfers.Arrived> arrived = transfers.onAccepted(what.id(), out);
    gossip.onLargeHeld(what, arrived.map(Transfers.Arrived::wantCustody).orElse(List.of()));
    return arrived.map(Transfers.Arrived::informed).orElse(List.of());
  }

  /** A body comes from a file: its transfer from peers ends. */
  void onImportBegun(TxId id, Effects out) {
    transfers.onAccepted(id, out);
    imported.add(id);
  }

  void onImportEnded(TxId id) {
    imported.remove(id);
  }
}
