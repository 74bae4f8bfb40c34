package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Admission.Admitted;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.net.keys.PeerIds;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * The certificates with which peers were admitted, so that they can be judged again. A peer may
 * have shown several, and its connections or its role may rest on any of them. If one is no longer
 * accepted, or has to be forgotten, the peer must connect again. Thread-safe.
 */
final class AdmittedPeers {

  /** As many peers as a node is connected to, several times over. */
  static final int MAX_PEERS = 4_096;

  /** A peer normally has one certificate, and two around a renewal. */
  static final int MAX_PER_PEER = 8;

  private record Shown(List<X509Certificate> chain, String network) {}

  /**
   * @param name the name that an authority has certified
   */
  private record Verdict(Admitted admitted, long version, Optional<PeerName> name) {
    boolean hasExpired(Instant now) {
      return admitted.member().filter(member -> now.isAfter(member.until())).isPresent();
    }
  }

  private record Stale(PeerId peer, Shown shown, Admitted admitted) {}

  /** The peer that was admitted longest ago comes first. */
  private final LinkedHashMap<PeerId, SequencedMap<Shown, Verdict>> peers = new LinkedHashMap<>();

  /** The peers that the next review reports. */
  private final Set<PeerId> dropped = new LinkedHashSet<>();

  private volatile long version;

  /** Counts the changes of the rules. Read it before judging, in case they change meanwhile. */
  long version() {
    return version;
  }

  /**
   * Remembers an admission.
   *
   * @param network the network that the peer named
   * @param judgedAt the {@link #version} before the peer was judged
   */
  void add(List<X509Certificate> chain, String network, Admitted admitted, long judgedAt) {
    PeerId peer = PeerIds.of(chain.getFirst());
    Optional<PeerName> name =
        admitted.member().flatMap(member -> CertifiedName.of(chain.getFirst(), member));
    synchronized (this) {
      SequencedMap<Shown, Verdict> shown =
          Objects.requireNonNullElseGet(peers.remove(peer), LinkedHashMap::new);
      shown.putLast(new Shown(List.copyOf(chain), network), new Verdict(admitted, judgedAt, name));
      peers.put(peer, shown);
      if (shown.size() > MAX_PER_PEER) {
        drop(peer);
      } else if (peers.size() > MAX_PEERS) {
        drop(peers.firstEntry().getKey());
      }
    }
  }

  synchronized boolean contains(PeerId peer) {
    return peers.containsKey(peer);
  }

  /** Returns the certified name of each peer that has one, from the certificate it showed last. */
  synchronized Map<PeerId, PeerName> names() {
    Map<PeerId, PeerName> names = new LinkedHashMap<>();
    peers.forEach((peer, shown) ->
        shown.values().stream()
            .flatMap(verdict -> verdict.name().stream())
            .forEach(name -> names.put(peer, name)));
    return names;
  }

  /**
   * Judges again whatever was admitted under older rules. Only one thread may call this.
   *
   * @param changed whether the rules have changed since the last call
   * @return the peers whose connections must end
   */
  List<PeerId> review(
      boolean changed, Instant now, BiFunction<List<X509Certificate>, String, Admission> judge) {
    // Handshakes must not wait while thousands of chains are validated, so no lock is held.
    for (Stale stale : takeStale(changed, now)) {
      if (!judge.apply(stale.shown().chain(), stale.shown().network()).equals(stale.admitted())) {
        drop(stale.peer());
      }
    }
    synchronized (this) {
      List<PeerId> result = List.copyOf(dropped);
      dropped.clear();
      return result;
    }
  }

  private synchronized List<Stale> takeStale(boolean changed, Instant now) {
    long current = changed ? version + 1 : version;
    version = current;
    List<Stale> stale = new ArrayList<>();
    for (var peer : List.copyOf(peers.entrySet())) {
      Map<Shown, Verdict> shown = peer.getValue();
      // An expired certificate ends nothing if the peer has shown its successor.
      shown.values().removeIf(verdict -> verdict.hasExpired(now));
      for (var one : shown.entrySet()) {
        if (one.getValue().version() != current) {
          stale.add(new Stale(peer.getKey(), one.getKey(), one.getValue().admitted()));
          one.setValue(new Verdict(one.getValue().admitted(), current, one.getValue().name()));
        }
      }
      if (shown.isEmpty()) {
        drop(peer.getKey());
      }
    }
    return stale;
  }

  private synchronized void drop(PeerId peer) {
    peers.remove(peer);
    // Reviews are seconds apart, so only a flood of admitted peers could reach this limit.
    if (dropped.size() < 2 * MAX_PEERS) {
      dropped.add(peer);
    }
  }
}
