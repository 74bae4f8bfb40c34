package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.RunningHash;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One large transaction on its way: the chunks that are here, those requested, and the peers that
 * have them.
 *
 * <p>A chunk stays in memory until it is on disk and part of the running hash, which takes chunks
 * in order. No chunk is accepted more than {@link TransferConfig#ahead} after the first missing
 * one, which bounds the memory.
 */
final class Transfer {

  final TxId id;
  final Instant since;
  final LinkedHashMap<PeerId, Source> sources = new LinkedHashMap<>();

  /** When the last chunk arrived. */
  Instant moved;

  /** Peers that sent any of the chunks here. */
  final LinkedHashSet<PeerId> helpers = new LinkedHashSet<>();

  /** The peer that sent most chunks; the last sender while chunks are missing. */
  Optional<PeerId> from = Optional.empty();

  /** Whether everything is on disk and being turned into a transaction. */
  boolean keeping;

  /** Whether the start was reported to operators. */
  private boolean begun;

  private Optional<Manifest> manifest = Optional.empty();
  private int sizeBytes;

  /** By position: the hash of each chunk here. */
  private @Nullable TxId[] digests = {};

  /** By position: the chunks that are not hashed. */
  private @Nullable Chunk[] unhashed = {};

  private boolean[] staged = {};
  private RunningHash hash = new RunningHash();
  private int hashed;
  private int here;
  private int onDisk;

  Transfer(TxId id, Instant now) {
    this.id = id;
    this.since = now;
    this.moved = now;
  }

  Optional<Manifest> manifest() {
    return manifest;
  }

  /** Size of the body in bytes; 0 while unknown. */
  int sizeBytes() {
    return sizeBytes;
  }

  /** Number of chunks of the body. */
  int count() {
    return digests.length;
  }

  /** Number of chunks here, verified as far as possible. */
  int here() {
    return here;
  }

  /** Position of the first chunk that is not here. */
  int firstMissing() {
    return hashed;
  }

  /** Number of chunks that stay in memory because an earlier one is missing. */
  int unhashed() {
    return here - hashed;
  }

  /** Bytes of the chunks here. */
  long bytesHere() {
    return Math.min((long) here * Chunk.SIZE, sizeBytes);
  }

  /** Whether any chunk was given to the store. */
  boolean hasStaged() {
    return here > 0;
  }

  /**
   * Puts a manifest in force. The chunks here stay if they match it.
   *
   * @return false if a chunk does not match: then all of them must be discarded first
   */
  boolean adopt(Manifest said) {
    if (here > 0) {
      if (said.sizeBytes() != sizeBytes) {
        return false;
      }
      for (int chunkIndex = 0; chunkIndex < digests.length; chunkIndex++) {
        TxId held = digests[chunkIndex];
        if (held != null && !held.equals(said.digests().get(chunkIndex))) {
          return false;
        }
      }
    } else {
      size(said.sizeBytes());
    }
    manifest = Optional.of(said);
    return true;
  }

  /** Sets the announced size when there is no manifest. */
  void size(int bytes) {
    sizeBytes = bytes;
    int count = Chunk.countOf(bytes);
    digests = new TxId[count];
    unhashed = new Chunk[count];
    staged = new boolean[count];
  }

  /** Reports the start, before the first chunks arrive. */
  void begin(Effects out) {
    if (!begun) {
      begun = true;
      out.publish(new NodeEvent.TransferBegun(id, sizeBytes));
    }
  }

  /** A source stopped serving: others continue from there. */
  void leftBy(PeerId source, String why, Effects out) {
    out.publish(new NodeEvent.TransferMoved(id, source, here, why));
  }

  /** Discards all chunks, in memory and on disk. */
  void discard(String reason, Effects out) {
    out.publish(new NodeEvent.TransferFailed(id, here, reason));
    out.save(new Change.Large.Unstage(id));
    manifest = Optional.empty();
    sizeBytes = 0;
    digests = new TxId[0];
    unhashed = new Chunk[0];
    staged = new boolean[0];
    hash = new RunningHash();
    hashed = 0;
    here = 0;
    onDisk = 0;
    keeping = false;
    begun = false;
    helpers.clear();
    for (Source source : sources.values()) {
      source.sent = 0;
      source.hasVouched = false;
    }
  }

  /** Whether a chunk of this length is missing at this position. */
  boolean wants(int chunkIndex, int length) {
    return chunkIndex >= 0
        && chunkIndex < digests.length
        && digests[chunkIndex] == null
        && length == Chunk.sizeAt(chunkIndex, sizeBytes);
  }

  boolean has(int chunkIndex) {
    return chunkIndex >= 0 && chunkIndex < digests.length && digests[chunkIndex] != null;
  }

  /** Takes a chunk. */
  void take(int chunkIndex, Chunk chunk) {
    digests[chunkIndex] = chunk.digest();
    unhashed[chunkIndex] = chunk;
    here++;
    for (Chunk next = hashed < count() ? unhashed[hashed] : null;
        next != null;
        next = hashed < count() ? unhashed[hashed] : null) {
      hash.add(next);
      unhashed[hashed] = null;
      hashed++;
    }
  }

  /** A chunk is on disk. */
  void onStaged(int chunkIndex) {
    if (has(chunkIndex) && !staged[chunkIndex]) {
      staged[chunkIndex] = true;
      onDisk++;
    }
  }

  boolean isHashed() {
    return count() > 0 && hashed == count();
  }

  boolean isOnDisk() {
    return isHashed() && onDisk == count();
  }

  /** The ID of the received bytes. Call once, when all are here. */
  TxId hash() {
    return hash.end();
  }

  /** The next missing positions, up to {@code max}, within the memory bound. */
  List<Integer> missing(int max, int ahead) {
    int unsaved = here - onDisk;
    int asked = 0;
    for (Source source : sources.values()) {
      asked += source.asked.size();
    }
    int room = Math.min(max, ahead - unsaved - asked);
    List<Integer> chunkIndexes = new ArrayList<>();
    int end = Math.min(count(), hashed + ahead);
    for (int chunkIndex = hashed; chunkIndex < end && chunkIndexes.size() < room; chunkIndex++) {
      if (digests[chunkIndex] == null && !isAsked(chunkIndex)) {
        chunkIndexes.add(chunkIndex);
      }
    }
    return chunkIndexes;
  }

  private boolean isAsked(int chunkIndex) {
    return sources.values().stream().anyMatch(source -> source.asked.containsKey(chunkIndex));
  }

  /** Number of sources with an awaited answer. */
  int busy() {
    int busy = 0;
    for (Source source : sources.values()) {
      busy += source.isBusy() ? 1 : 0;
    }
    return busy;
  }

  /**
   * Whether it waits only for slow sources, and has at most so many chunks in memory or requested.
   */
  boolean isTrickling(int maxChunks) {
    int chunks = unhashed();
    for (Source source : sources.values()) {
      if (source.isBusy() && !source.window.isSlow()) {
        return false;
      }
      chunks += source.asked.size();
    }
    return chunks <= maxChunks;
  }

  /** Whether a source that is not known to be slow could take over from this one. */
  boolean hasFasterThan(Source slow) {
    return sources.values().stream()
        .filter(source -> source != slow && !source.window.isSlow())
        .anyMatch(source ->
            source.standing == Source.Standing.NEW
                || (source.standing == Source.Standing.VOUCHES && !source.isBusy()));
  }

  /** Sources that sent any of the chunks here. */
  List<Source> senders() {
    return sources.values().stream().filter(source -> source.sent > 0).toList();
  }

  /** Whether an answer of this peer is awaited. */
  boolean isBusyWith(PeerId peer) {
    Source source = sources.get(peer);
    return source != null && source.isBusy();
  }

  /** Adds the slow peers from which an answer is awaited. */
  void addSlowPeersTo(Set<PeerId> peers) {
    for (Source source : sources.values()) {
      if (source.isBusy() && source.window.isSlow()) {
        peers.add(source.peer);
      }
    }
  }
}
