package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Unary pings to peers without a link, a few at a time. Every ping is answered or fails within the
 * adapter's deadline, so none stays in flight.
 */
final class Checks {

  /** Claims that may be checked at once; after that, one per second. */
  private static final int BURST = 128;

  /** Peers that may wait for a check: as many as a table has rows by default. */
  private static final int MAX_WAITING = 1_000;

  private final int maxInFlight;
  private final LinkedHashMap<PeerId, Flight> inFlight = new LinkedHashMap<>();

  /** Peers that wait for a slot, each with its address unless the table is to supply it. */
  private final LinkedHashMap<PeerId, Optional<PeerAddress>> waiting = new LinkedHashMap<>();

  private double tokens = BURST;
  private Instant filledAt = Instant.MIN;

  private record Flight(PeerAddress at, Instant sentAt) {}

  Checks(int maxInFlight) {
    this.maxInFlight = maxInFlight;
  }

  /** Checks the address that a peer claims, unless too many peers make claims at once. */
  void verify(PeerId peer, Instant now) {
    if (filledAt.equals(Instant.MIN)) {
      filledAt = now;
    }
    double seconds = Duration.between(filledAt, now).toMillis() / 1_000.0;
    tokens = Math.min(BURST, tokens + seconds);
    filledAt = now;
    if (tokens >= 1 && !waiting.containsKey(peer) && !inFlight.containsKey(peer)) {
      tokens--;
      soon(peer);
    }
  }

  /** Checks a peer as soon as there is a free slot. Returns false if too many peers wait. */
  boolean soon(PeerId peer) {
    return soon(peer, Optional.empty());
  }

  boolean soon(PeerId peer, Optional<PeerAddress> at) {
    if (waiting.size() < MAX_WAITING) {
      waiting.putIfAbsent(peer, at);
    }
    return waiting.containsKey(peer);
  }

  boolean isInFlight(PeerId peer) {
    return inFlight.containsKey(peer);
  }

  int free() {
    return maxInFlight - inFlight.size();
  }

  /** Takes as many waiting peers as there are free slots. */
  List<Map.Entry<PeerId, Optional<PeerAddress>>> next() {
    List<Map.Entry<PeerId, Optional<PeerAddress>>> next = new ArrayList<>();
    while (!waiting.isEmpty() && next.size() < free()) {
      next.add(waiting.pollFirstEntry());
    }
    return next;
  }

  void ping(PeerId peer, PeerAddress at, Instant now, Effects out) {
    if (inFlight.putIfAbsent(peer, new Flight(at, now)) == null) {
      out.call(peer, at, new Request.Ping());
    }
  }

  /** Ends a ping. Returns empty if none was in flight. */
  Optional<Over> over(PeerId peer, Instant now) {
    return Optional.ofNullable(inFlight.remove(peer))
        .map(flight -> new Over(flight.at(), Duration.between(flight.sentAt(), now)));
  }

  /** A completed ping: its address and duration. */
  record Over(PeerAddress at, Duration took) {}
}
