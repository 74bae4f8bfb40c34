package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus.OtherKey;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The configured first contacts. The node dials all of them at once and continues with the first
 * that answers. While too few peers are reachable, it dials them again with exponential backoff.
 * With enough peers, the backoff continues for those that have not answered yet: such a node may
 * still be starting, and may know nobody whom it could dial.
 *
 * <p>The first key that answers at an address is pinned, and another one refused. Such a pin ends
 * where it cannot protect: if the address is a name that resolves to several machines, or if the
 * pinned node is linked while another one answers in its place. Nothing is pinned in a closed
 * network, where any member may answer. A peer ID given by the operator is always enforced.
 */
final class Bootstraps {

  private final MembershipConfig config;
  private final boolean pinsKeys;
  private final RandomGenerator random;
  private final List<BootstrapNode> nodes = new ArrayList<>();

  /** Addresses with a peer ID given by the operator. */
  private final Set<PeerAddress> configured = new LinkedHashSet<>();

  /** Keys of first contacts, also at addresses that are no bootstrap nodes at present. */
  private final Map<PeerAddress, PeerId> pins = new LinkedHashMap<>();

  /** Names that resolve to several machines. Their keys are not pinned. */
  private final Set<PeerAddress> shared = new LinkedHashSet<>();

  /** Bootstrap addresses that have answered since this node started. */
  private final Set<PeerAddress> met = new LinkedHashSet<>();

  private final Map<PeerAddress, OtherKey> otherKeys = new LinkedHashMap<>();
  private Duration pause;
  private Instant dueAt = Instant.MAX;
  private int tries;

  Bootstraps(MembershipConfig config, boolean pinsKeys, RandomGenerator random) {
    this.pinsKeys = pinsKeys;
    this.config = config;
    this.random = random;
    this.pause = config.bootstrapRetryFirst();
  }

  void onStarted(List<BootstrapNode> wanted, List<BootstrapNode> stored, Instant now, Effects out) {
    if (pinsKeys) {
      stored.forEach(known -> known.pinned().ifPresent(key -> pins.put(known.address(), key)));
    }
    set(wanted);
    expedite(now, out);
  }

  /** An operator has changed the list. Nodes that stay keep their keys; added ones are dialled. */
  void onReconfigured(List<BootstrapNode> wanted, Instant now, Effects out) {
    Set<PeerAddress> before = new LinkedHashSet<>();
    nodes.forEach(node -> before.add(node.address()));
    set(wanted);
    List<PeerAddress> addresses = nodes.stream().map(BootstrapNode::address).toList();
    otherKeys.keySet().retainAll(addresses);
    met.retainAll(addresses);
    if (nodes.stream().anyMatch(node -> !before.contains(node.address()))) {
      expedite(now, out);
    }
  }

  private void set(List<BootstrapNode> wanted) {
    nodes.clear();
    configured.clear();
    for (BootstrapNode node : wanted) {
      Optional<PeerId> pin = Optional.ofNullable(pins.get(node.address()));
      nodes.add(new BootstrapNode(node.address(), node.pinned().or(() -> pin)));
      if (node.pinned().isPresent()) {
        configured.add(node.address());
      }
    }
  }

  /** Number of bootstrap nodes, without this node itself. */
  int count(Predicate<PeerAddress> own) {
    return (int) nodes.stream().filter(node -> !own.test(node.address())).count();
  }

  /** Whether this is a bootstrap address at which this key may answer. */
  boolean expects(PeerAddress address, PeerId key) {
    return nodes.stream()
        .anyMatch(node -> node.address().equals(address) && node.pinned().orElse(key).equals(key));
  }

  /** Whether the operator gave this key for a bootstrap node. */
  boolean isConfigured(PeerId key) {
    return nodes.stream()
        .anyMatch(
            node -> configured.contains(node.address()) && node.pinned().equals(Optional.of(key)));
  }

  /** Number of consecutive rounds of dials without enough peers. */
  int tries() {
    return tries;
  }

  /** Makes dials due at once and resets the backoff. */
  void expedite(Instant now, Effects out) {
    pause = config.bootstrapRetryFirst();
    if (!nodes.isEmpty() && dueAt.isAfter(now)) {
      schedule(Duration.ZERO, now, out);
    }
  }

  private void schedule(Duration until, Instant now, Effects out) {
    dueAt = now.plus(until);
    out.schedule(until, new Timer.BootstrapDue());
  }

  /**
   * Returns the bootstrap nodes to dial.
   *
   * @param tooFew whether too few peers are reachable
   * @param noneAtAll whether no peer is reachable
   * @param skipped addresses that are linked, being dialled or this node's own
   * @param answers addresses that answered their last check
   */
  List<BootstrapNode> onDue(
      boolean tooFew,
      boolean noneAtAll,
      Predicate<PeerAddress> skipped,
      Predicate<PeerAddress> answers,
      Instant now,
      Effects out) {
    // An obsolete timer: the dials were rescheduled, and another timer is set.
    if (now.isBefore(dueAt)) {
      return List.of();
    }
    List<BootstrapNode> due = nodes.stream().filter(node -> !skipped.test(node.address())).toList();
    if (!tooFew) {
      tries = 0;
      List<BootstrapNode> silent =
          due.stream().filter(node -> !answers.test(node.address())).toList();
      // Skipped addresses count too, because a dial in flight may still fail.
      if (pause.compareTo(config.bootstrapRetryMax()) < 0
          && nodes.stream().anyMatch(this::isUnmet)) {
        schedule(Jitter.around(pause, random), now, out);
        lengthenPause();
        return silent.stream().filter(this::isUnmet).toList();
      }
      schedule(Jitter.around(config.bootstrapRetryMax(), random), now, out);
      return silent;
    }
    schedule(Jitter.around(pause, random), now, out);
    if (due.isEmpty()) {
      // A dial in flight may still succeed.
      return List.of();
    }
    if (tries > 0 && noneAtAll) {
      Duration redial = config.redialInterval();
      out.publish(
          new NodeEvent.BootstrapSilent(
              nodes.size(), redial.isZero() ? pause : Times.shorter(pause, redial)));
    }
    tries++;
    lengthenPause();
    return due;
  }

  private boolean isUnmet(BootstrapNode node) {
    return !met.contains(node.address());
  }

  private void lengthenPause() {
    pause = Times.shorter(pause.multipliedBy(2), config.bootstrapRetryMax());
  }

  /** All bootstrap nodes except the skipped addresses, for a request of the operator. */
  List<BootstrapNode> all(Predicate<PeerAddress> skipped) {
    return nodes.stream().filter(node -> !skipped.test(node.address())).toList();
  }

  /**
   * A peer answered at this address. The first key is pinned.
   *
   * @return whether this is a configured address
   */
  boolean onAnswered(PeerAddress address, PeerId id, Effects out) {
    boolean found = false;
    for (int i = 0; i < nodes.size(); i++) {
      BootstrapNode node = nodes.get(i);
      if (node.address().equals(address)) {
        found = true;
        met.add(address);
        otherKeys.remove(address);
        if (pinsKeys && node.pinned().isEmpty() && !shared.contains(address)) {
          nodes.set(i, new BootstrapNode(address, Optional.of(id)));
          pins.put(address, id);
          out.save(new Change.Pin(address, id));
        }
      }
    }
    return found;
  }

  /**
   * A key answered at this address that may differ from the pinned one.
   *
   * @param severalMachines whether the address is a name that resolves to several machines
   * @param linked whether a peer has a link
   * @return whether the pin was removed, so that the address can be dialled again
   */
  boolean onOtherKey(
      PeerAddress address, PeerId presented, boolean severalMachines, Predicate<PeerId> linked) {
    for (int i = 0; i < nodes.size(); i++) {
      BootstrapNode node = nodes.get(i);
      Optional<PeerId> pinned = node.pinned().filter(key -> !key.equals(presented));
      if (node.address().equals(address) && pinned.isPresent()) {
        boolean given = configured.contains(address);
        if (!given && (severalMachines || linked.test(pinned.get()))) {
          if (severalMachines) {
            shared.add(address);
          }
          otherKeys.remove(address);
          pins.remove(address);
          nodes.set(i, new BootstrapNode(address, Optional.empty()));
          return true;
        }
        otherKeys.put(address, new OtherKey(address, pinned.get(), presented, given));
      }
    }
    return false;
  }

  /**
   * The operator removed a peer. Addresses pinned to it at first contact accept a new key.
   *
   * @return whether there was such a pin
   */
  boolean unpin(PeerId peer) {
    pins.values().removeIf(peer::equals);
    boolean found = false;
    for (int i = 0; i < nodes.size(); i++) {
      BootstrapNode node = nodes.get(i);
      if (node.pinned().equals(Optional.of(peer)) && !configured.contains(node.address())) {
        nodes.set(i, new BootstrapNode(node.address(), Optional.empty()));
        otherKeys.remove(node.address());
        found = true;
      }
    }
    return found;
  }

  /** Addresses whose last answer came with another key than the pinned one. */
  List<OtherKey> otherKeys() {
    return List.copyOf(otherKeys.values());
  }
}
