package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Addresses that lists of the original services give with a name instead of a peer ID. The key that
 * answers a dial identifies the peer. Each address is dialled once while it is remembered.
 */
final class Unidentified {

  /** Remembered addresses: one list of the original services. */
  static final int MAX = 100;

  /** Remembered addresses from one source's net group: a quarter, as in the peer table. */
  static final int MAX_PER_TELLER = MAX / 4;

  private final Duration remembered;
  private final LinkedHashMap<PeerAddress, Entry> entries = new LinkedHashMap<>();

  private record Entry(NetGroup teller, Instant until, boolean dialled) {}

  /**
   * @param remembered time after which an address may be named and dialled again
   */
  Unidentified(Duration remembered) {
    this.remembered = remembered;
  }

  /** Remembers an address that a peer has named and the rules allow. */
  void onHeard(PeerAddress address, NetGroup teller, Instant now) {
    entries.values().removeIf(entry -> !entry.until().isAfter(now));
    long ofTeller = entries.values().stream().filter(it -> it.teller().equals(teller)).count();
    if (entries.size() < MAX && ofTeller < MAX_PER_TELLER) {
      entries.putIfAbsent(address, new Entry(teller, now.plus(remembered), false));
    }
  }

  /** Used and maximum entries for addresses. */
  Usage usage() {
    return new Usage(Usage.Resource.UNIDENTIFIED_ADDRESSES, entries.size(), MAX);
  }

  /** Addresses to dial, at most {@code max}. None of them is returned twice. */
  List<PeerAddress> toDial(int max, Predicate<PeerAddress> skipped) {
    List<PeerAddress> chosen =
        entries.entrySet().stream()
            .filter(entry -> !entry.getValue().dialled() && !skipped.test(entry.getKey()))
            .limit(Math.max(0, max))
            .map(Map.Entry::getKey)
            .toList();
    chosen.forEach(address ->
        entries.computeIfPresent(
            address, (at, entry) -> new Entry(entry.teller(), entry.until(), true)));
    return chosen;
  }
}
