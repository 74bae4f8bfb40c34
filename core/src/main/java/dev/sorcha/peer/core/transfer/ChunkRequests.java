package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the peer for each request, within three bounds: bodies at a time, peers per body, and
 * chunks in flight per peer. Runs once at the end of a batch, if an event may have made room for
 * another request.
 *
 * <p>If peers have a manifest, several of them are asked for chunks at once. Otherwise a single
 * peer is asked for the whole body. No chunk is requested from two peers at a time.
 */
final class ChunkRequests {

  /**
   * Transfers from slow sources that run beside the others, so that thin lines do not take the
   * slots of fast ones. Each has at most {@link TransferConfig#inFlight} chunks in memory. A guess.
   */
  private static final int MAX_TRICKLING = 16;

  private final TransferConfig config;
  private final int maxBytes;
  private final ChunkTransports transports;
  private final Announcers announcers;
  private final Collection<Transfer> transfers;

  /** Whether an event may have made room for another request. */
  private boolean worthALook;

  /**
   * @param maxBytes the largest body accepted
   * @param transfers a live view of the transfers, oldest first
   */
  ChunkRequests(
      TransferConfig config,
      int maxBytes,
      ChunkTransports transports,
      Announcers announcers,
      Collection<Transfer> transfers) {
    this.config = config;
    this.maxBytes = maxBytes;
    this.transports = transports;
    this.announcers = announcers;
    this.transfers = transfers;
  }

  /** Notes that there may be room for another request. */
  void look() {
    worthALook = true;
  }

  /** Ends a batch: sends the requests that the bounds allow. */
  void onBatchEnded(Instant now, Effects out) {
    if (!worthALook) {
      return;
    }
    worthALook = false;
    int active = 0;
    int trickling = 0;
    for (Transfer transfer : transfers) {
      if (transfer.busy() > 0) {
        boolean isSlow = trickling < MAX_TRICKLING && transfer.isTrickling(config.inFlight());
        trickling += isSlow ? 1 : 0;
        active += isSlow ? 0 : 1;
        // Slow sources may become fast again, but the memory does not grow with them.
        ask(
            transfer,
            true,
            isSlow || active > config.atOnce() ? config.inFlight() : config.ahead(),
            now,
            out);
      }
    }
    active += begin(false, config.atOnce() - active, now, out);
    // Peers that announce and do not serve must not take every slot.
    begin(true, Math.max(1, config.atOnce() - 1) - active, now, out);
  }

  private int begin(boolean doubtful, int room, Instant now, Effects out) {
    // A second body would delay the one that a slow peer is already sending.
    Set<PeerId> fullLines = new LinkedHashSet<>();
    transfers.forEach(transfer -> transfer.addSlowPeersTo(fullLines));
    int begun = 0;
    for (Transfer transfer : transfers) {
      if (begun >= room) {
        break;
      }
      if (!transfer.keeping
          && transfer.busy() == 0
          && !fullLines.containsAll(transfer.sources.keySet())) {
        ask(transfer, doubtful, config.ahead(), now, out);
        begun += transfer.busy() > 0 ? 1 : 0;
        transfer.addSlowPeersTo(fullLines);
      }
    }
    return begun;
  }

  /**
   * @param ahead as {@link TransferConfig#ahead}
   */
  private void ask(Transfer transfer, boolean doubtful, int ahead, Instant now, Effects out) {
    if (transfer.keeping || transfer.isHashed()) {
      return;
    }
    boolean sent = transfer.sources.values().stream().anyMatch(ChunkRequests::sends);
    int used = 0;
    for (Source source : transfer.sources.values()) {
      used += source.standing == Source.Standing.ASKED ? 1 : 0;
      used += source.standing == Source.Standing.VOUCHES ? 1 : 0;
    }
    for (Source source : transfer.sources.values()) {
      if (!sent
          && used < config.sourcesAtOnce()
          && source.standing == Source.Standing.NEW
          && (doubtful || !announcers.isDoubtful(source.peer))
          && transports.to(source.peer) instanceof ChunkTransports.Choice.Link) {
        source.standing = Source.Standing.ASKED;
        source.since = now;
        used++;
        out.send(source.peer, new Frame.Large.AskContents(transfer.id));
      }
    }
    for (Source source : transfer.sources.values()) {
      if (source.standing == Source.Standing.VOUCHES) {
        askPieces(transfer, source, ahead, now, out);
      } else if (source.standing == Source.Standing.SENDS) {
        askParts(transfer, source, now, out);
      }
    }
    if (used == 0 && !sent) {
      askForAll(transfer, doubtful, now, out);
    }
  }

  private static boolean sends(Source source) {
    return source.standing == Source.Standing.SENDS;
  }

  private void askPieces(Transfer transfer, Source source, int ahead, Instant now, Effects out) {
    int share = share(transfer, source, source.window.size());
    List<Integer> chunkIndexes = transfer.missing(share - source.asked.size(), ahead);
    if (!chunkIndexes.isEmpty()) {
      if (source.asked.isEmpty()) {
        source.since = now;
      }
      chunkIndexes.forEach(chunkIndex -> source.asked.put(chunkIndex, now));
      out.send(source.peer, new Frame.Large.AskPieces(transfer.id, chunkIndexes));
    }
  }

  /**
   * Limit for chunks in flight with one peer. Transfers from the same peer share it, because all
   * other messages of the peer wait behind these chunks.
   */
  private int share(Transfer transfer, Source source, int window) {
    long others =
        transfers.stream()
            .filter(other -> other != transfer && other.isBusyWith(source.peer))
            .count();
    return (int) Math.max(1, window / (1 + others));
  }

  private void askParts(Transfer transfer, Source source, Instant now, Effects out) {
    if (!(choiceFor(source) instanceof ChunkTransports.Choice.Ranges(var at))) {
      return;
    }
    // Each chunk is a call, so the window does not grow.
    int share = share(transfer, source, Math.min(config.inFlight(), source.window.size()));
    List<Integer> chunkIndexes = transfer.missing(share - source.asked.size(), config.ahead());
    for (int chunkIndex : chunkIndexes) {
      source.asked.put(chunkIndex, now);
      out.call(source.peer, at, new Request.GetPart(transfer.id, chunkIndex, transfer.sizeBytes()));
    }
  }

  /** Without a manifest, the first suitable peer is asked for the whole body. */
  private void askForAll(Transfer transfer, boolean doubtful, Instant now, Effects out) {
    for (Source source : transfer.sources.values()) {
      ChunkTransports.Choice choice = choiceFor(source);
      if (source.standing != Source.Standing.NEW
          || (!doubtful && announcers.isDoubtful(source.peer))
          || choice instanceof ChunkTransports.Choice.Link
          || choice instanceof ChunkTransports.Choice.None) {
        continue;
      }
      int size = Math.toIntExact(Math.min(source.sizeBytes, maxBytes));
      if (transfer.here() > 0 && transfer.sizeBytes() != size) {
        source.standing = Source.Standing.DIFFERS;
        continue;
      }
      if (transfer.here() == 0) {
        transfer.size(size);
      }
      source.standing = Source.Standing.SENDS;
      source.since = now;
      transfer.begin(out);
      if (choice instanceof ChunkTransports.Choice.Stream(var at)) {
        out.call(source.peer, at, new Request.Stream(transfer.id, size, transfer.firstMissing()));
      } else {
        askParts(transfer, source, now, out);
      }
      return;
    }
  }

  private ChunkTransports.Choice choiceFor(Source source) {
    ChunkTransports.Choice choice = transports.to(source.peer);
    return source.ignoresRanges && choice instanceof ChunkTransports.Choice.Ranges(var at)
        ? new ChunkTransports.Choice.Stream(at)
        : choice;
  }
}
