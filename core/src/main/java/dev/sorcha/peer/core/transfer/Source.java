package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;

/** A peer that announced a large transaction. */
final class Source {

  /** State of a source. */
  enum Standing {
    /** Not asked for anything. */
    NEW,
    /** Asked for the manifest. */
    ASKED,
    /** Sent the manifest in force, and is asked for chunks. */
    VOUCHES,
    /** Sent another manifest; it is asked again if the others were wrong. */
    DIFFERS,
    /** Has no manifest: it sends the chunks in order, or one per call. */
    SENDS,
    /** Failed to serve. */
    FAILED
  }

  final PeerId peer;

  /** The size that the peer announced. */
  final long sizeBytes;

  boolean wantsCustody;
  Standing standing = Standing.NEW;

  /** Whether the peer answers a request for a range of bytes with the whole body. */
  boolean ignoresRanges;

  /** Positions of the requested chunks that have not arrived, with the time of each request. */
  final LinkedHashMap<Integer, Instant> asked = new LinkedHashMap<>();

  /** The chunks that were requested when a duplicate link closed, oldest first. */
  private List<Integer> possiblyLost = List.of();

  final ChunkWindow window;

  /** Whether the peer has sent the manifest in force. It answers for that even after a failure. */
  boolean hasVouched;

  /** How often the peer has said that it lacks the body since its last chunk. */
  int denials;

  /** Number of chunks received from this peer. */
  int sent;

  /** When the peer last served, was first asked after a pause, or failed. */
  Instant since;

  Source(PeerId peer, long sizeBytes, boolean wantsCustody, ChunkWindow window, Instant now) {
    this.window = window;
    this.peer = peer;
    this.sizeBytes = sizeBytes;
    this.wantsCustody = wantsCustody;
    this.since = now;
  }

  /** Notes that any of the requested chunks may be lost, and returns the one requested last. */
  int markPossiblyLost() {
    possiblyLost = List.copyOf(asked.keySet());
    return possiblyLost.getLast();
  }

  /** A peer serves chunks in order, so the last of those shows which others are really lost. */
  void releaseLostBefore(int arrivedIndex) {
    if (!possiblyLost.isEmpty() && possiblyLost.getLast() == arrivedIndex) {
      possiblyLost.forEach(asked::remove);
      possiblyLost = List.of();
    }
  }

  /** Whether it waits for its turn or serves. Asking it again after a denial shows neither. */
  boolean isWorking() {
    return standing == Standing.NEW || (standing != Standing.FAILED && denials == 0);
  }

  /** Whether an answer is awaited. */
  boolean isBusy() {
    return switch (standing) {
      case ASKED, SENDS -> true;
      case VOUCHES -> !asked.isEmpty();
      case NEW, DIFFERS, FAILED -> false;
    };
  }
}
