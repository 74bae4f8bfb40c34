package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Handles the manifest and the chunks of a large transaction. Each chunk is checked against the
 * manifest, and the whole body against its ID.
 *
 * <p>A chunk is compared with its own sender's manifest, so a wrong chunk proves a fault of that
 * sender. So does a manifest whose chunks do not add up to the ID. Of peers without a manifest,
 * only one that sent the whole body is blamed.
 */
final class ChunkIntake {

  private final TransferConfig config;
  private final int maxBytes;
  private final Announcers announcers;
  private final ChunkRequests requests;

  /**
   * @param maxBytes the largest body accepted
   */
  ChunkIntake(TransferConfig config, int maxBytes, Announcers announcers, ChunkRequests requests) {
    this.config = config;
    this.maxBytes = maxBytes;
    this.announcers = announcers;
    this.requests = requests;
  }

  /** A manifest arrived from a peer. */
  void onContents(Transfer transfer, PeerId from, Manifest manifest, Instant now, Effects out) {
    Source source = transfer.sources.get(from);
    if (source == null || source.standing != Source.Standing.ASKED) {
      return;
    }
    requests.look();
    source.since = now;
    if (manifest.sizeBytes() > maxBytes) {
      fail(
          transfer,
          source,
          "manifest: " + manifest.sizeBytes() + " bytes (expected: at most " + maxBytes + ")",
          now,
          out);
      return;
    }
    if (transfer.manifest().isPresent()) {
      boolean same = transfer.manifest().get().equals(manifest);
      source.standing = same ? Source.Standing.VOUCHES : Source.Standing.DIFFERS;
      source.hasVouched = same;
      return;
    }
    if (!transfer.adopt(manifest)) {
      // The chunks here came without a manifest: they give way to chunks that can be checked.
      transfer.discard("a manifest does not match the chunks from a peer without one", out);
      transfer.adopt(manifest);
    }
    source.standing = Source.Standing.VOUCHES;
    source.hasVouched = true;
    transfer.begin(out);
  }

  /**
   * A chunk arrived from a peer that sent a manifest. A correct one is kept however late it is.
   *
   * @return the peers at fault, if any
   */
  List<Transfers.Fault> onPiece(
      Transfer transfer, PeerId from, int chunkIndex, Chunk chunk, Instant now, Effects out) {
    Source source = transfer.sources.get(from);
    if (source == null || !source.hasVouched || chunkIndex >= transfer.count()) {
      return List.of();
    }
    Manifest manifest = transfer.manifest().orElseThrow();
    if (!manifest.digests().get(chunkIndex).equals(chunk.digest())) {
      String detail = "chunk " + chunkIndex + " of " + transfer.id + " does not match its manifest";
      source.hasVouched = false;
      fail(transfer, source, "a wrong chunk", now, out);
      return List.of(new Transfers.Fault(from, detail));
    }
    return take(transfer, source, chunkIndex, chunk, now, out);
  }

  /**
   * A chunk arrived from a peer without a manifest.
   *
   * @return the peers at fault, if any
   */
  List<Transfers.Fault> onPart(
      Transfer transfer, PeerId from, int chunkIndex, Chunk chunk, Instant now, Effects out) {
    Source source = transfer.sources.get(from);
    if (source == null || source.standing != Source.Standing.SENDS) {
      return List.of();
    }
    boolean fits =
        transfer
            .manifest()
            .map(said ->
                chunkIndex < transfer.count()
                    && said.digests().get(chunkIndex).equals(chunk.digest()))
            .orElse(true);
    if (!fits || (!transfer.has(chunkIndex) && !transfer.wants(chunkIndex, chunk.size()))) {
      fail(transfer, source, "a chunk of the wrong size or place", now, out);
      return List.of();
    }
    return take(transfer, source, chunkIndex, chunk, now, out);
  }

  private List<Transfers.Fault> take(
      Transfer transfer, Source source, int chunkIndex, Chunk chunk, Instant now, Effects out) {
    requests.look();
    Instant askedAt = source.asked.remove(chunkIndex);
    if (askedAt != null) {
      source.window.onServed(Duration.between(askedAt, now));
    }
    source.releaseLostBefore(chunkIndex);
    // A late chunk may have been requested from another source meanwhile.
    transfer.sources.values().forEach(other -> other.asked.remove(chunkIndex));
    source.since = now;
    source.denials = 0;
    announcers.onServed(source.peer);
    if (!transfer.wants(chunkIndex, chunk.size())) {
      return List.of();
    }
    source.sent++;
    transfer.moved = now;
    transfer.from = Optional.of(source.peer);
    transfer.helpers.add(source.peer);
    transfer.take(chunkIndex, chunk);
    out.save(new Change.Large.Stage(transfer.id, chunkIndex, chunk));
    if (transfer.isHashed() && !transfer.hash().equals(transfer.id)) {
      return wrong(transfer, now, out);
    }
    return List.of();
  }

  private List<Transfers.Fault> wrong(Transfer transfer, Instant now, Effects out) {
    boolean vouched = transfer.manifest().isPresent();
    List<Source> guilty =
        transfer.senders().stream()
            .filter(source -> vouched || source.sent == transfer.count())
            .toList();
    for (Source source : transfer.sources.values()) {
      source.asked.clear();
      source.standing = guilty.contains(source) ? Source.Standing.FAILED : Source.Standing.NEW;
      source.since = now;
    }
    transfer.discard("the bytes do not match the ID", out);
    return guilty.stream()
        .map(source -> new Transfers.Fault(source.peer, "wrong bytes for " + transfer.id))
        .toList();
  }

  /** A peer does not serve the body at present. */
  void onLacks(Transfer transfer, PeerId from, String why, Instant now, Effects out) {
    Source source = transfer.sources.get(from);
    if (source == null || !source.isBusy()) {
      return;
    }
    source.denials++;
    pause(source, now);
    // The source is asked again after each pause, which would crowd out all other events.
    if (source.denials == 1) {
      transfer.leftBy(from, why, out);
    }
  }

  /** A source asks to wait, which is no failure. */
  void onPostponed(Transfer transfer, PeerId from, Duration wait, Instant now, Effects out) {
    Source source = transfer.sources.get(from);
    if (source != null && source.isBusy()) {
      source.asked.clear();
      source.standing = Source.Standing.FAILED;
      // A source that fails at this time may be asked again after the wait.
      source.since = now.plus(wait).minus(config.rest());
      transfer.leftBy(from, "the peer asks to wait for " + wait.toSeconds() + " s", out);
      requests.look();
    }
  }

  /** A source failed to serve: it pauses, and the others continue. */
  void fail(Transfer transfer, Source source, String why, Instant now, Effects out) {
    pause(source, now);
    transfer.leftBy(source.peer, why, out);
  }

  private void pause(Source source, Instant now) {
    source.asked.clear();
    source.standing = Source.Standing.FAILED;
    source.since = now;
    announcers.onNotServed(source.peer);
    requests.look();
  }
}
