package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.CopyStates;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the two ways out of an outbox: custody, and a dead letter after five failed attempts. It
 * judges them by what the network has brought the node, not by what the node makes of that.
 */
final class OutboxCheck {
  private static final int COPIES = 2;
  private static final int ATTEMPTS = 5;

  /** No peer is evicted this soon after it was last heard. The guarantee says about a minute. */
  private static final Duration EVICTION = Duration.ofSeconds(30);

  /** The time in which a node acts on news of a peer. */
  private static final Duration REACTION = Duration.ofSeconds(2);

  /** The time in which a member learns from its hub who else is linked to it. */
  private static final Duration INTRODUCTION = Duration.ofSeconds(15);

  private static final long LONG_AGO = Long.MIN_VALUE / 2;

  /** What one process has heard from one peer. */
  private static final class Peer {
    final PeerId id;

    /** When its first hello arrived, or the first since it may have been evicted. */
    long greetedAt = Holdings.NEVER;

    /** Its latest links that have brought a hello, some of which may have closed since. */
    final Set<LinkId> greetedLinks = new HashSet<>();

    long heardAt = LONG_AGO;

    /** The time until which its last word was that it cannot store. */
    long cannotStoreUntil = LONG_AGO;

    /** The links that brought that word, some of which may have closed since. */
    final Set<LinkId> conditionLinks = new HashSet<>();

    Peer(PeerId id) {
      this.id = id;
    }
  }

  /** What one process has heard from all peers. */
  private static final class Heard {
    final NodeRun run;
    final Map<PeerId, Peer> peers = new HashMap<>();
    final Map<LinkId, Peer> links = new HashMap<>();
    final Map<Long, List<TxId>> askedForCopies = new HashMap<>();

    Heard(NodeRun run) {
      this.run = run;
    }

    Peer from(PeerId id) {
      return peers.computeIfAbsent(id, Peer::new);
    }
  }

  private record Offer(Node node, PeerId peer, TxId id) {}

  private record Entry(Node node, Tracked tracked) {}

  private final World world;
  private final Map<Node, Heard> heard = new HashMap<>();
  private final Map<Offer, Long> refusedAt = new HashMap<>();

  private final Map<Entry, Integer> failedAttempts = new HashMap<>();
  private final Map<Entry, Long> failedAt = new HashMap<>();

  OutboxCheck(World world) {
    this.world = world;
  }

  /** Must see each step before the ledger does. */
  void stepped(NodeRun run, Input input, List<Effect> effects) {
    Heard by =
        heard.compute(run.node, (_, it) -> it == null || it.run != run ? new Heard(run) : it);
    onInput(by, input);
    for (Effect effect : effects) {
      if (effect instanceof Effect.AskCopies ask) {
        by.askedForCopies.put(ask.call(), ask.ids());
      } else if (effect instanceof Effect.Close close) {
        onClosed(by, close.link());
      } else if (effect instanceof Effect.Save(Change.Release release)) {
        onReleased(by, world.ledger.tracked(release.id()));
      } else if (effect instanceof Effect.Publish(NodeEvent.AttemptFailed failed)) {
        onAttemptFailed(by, world.ledger.tracked(failed.id()));
      } else if (effect instanceof Effect.Publish(NodeEvent.DeadLettered(var letter))) {
        onDeadLetter(by, world.ledger.tracked(letter.id()));
      }
    }
  }

  private void onInput(Heard by, Input input) {
    switch (input) {
      case Input.LinkUp up -> by.links.put(up.link(), by.from(up.peer()));
      case Input.LinkDown down ->
          Optional.ofNullable(by.links.remove(down.link()))
              .filter(by.links::containsValue)
              .ifPresent(peer -> endConditionWithItsLink(by, peer));
      case Input.FrameArrived(var link, var frame, _) ->
          Optional.ofNullable(by.links.get(link)).ifPresent(peer -> onFrame(by, peer, link, frame));
      case Input.BytesRead read -> onHeard(by, by.from(read.peer()));
      case Input.Received call -> onHeard(by, by.from(call.from().id()));
      case Input.Answered(var from, var response) -> {
        onHeard(by, by.from(from));
        if (response instanceof Response.Ack ack && !ack.alreadyKnown() && !ack.willRequest()) {
          refusedAt.put(new Offer(by.run.node, from, ack.request().announcement().id()), now());
        }
      }
      case Input.CopiesTold(var call, var from, var told) -> {
        List<TxId> ids = Optional.ofNullable(by.askedForCopies.remove(call)).orElse(List.of());
        for (int i = 0; i < Math.min(ids.size(), told.states().size()); i++) {
          if (told.states().get(i) == CopyStates.State.REFUSED) {
            refusedAt.put(new Offer(by.run.node, from, ids.get(i)), now());
          }
        }
      }
      default -> {}
    }
  }

  /** A peer that may have been evicted is as new, and counts only after its next hello. */
  private void onHeard(Heard by, Peer peer) {
    if (peer.heardAt <= ago(EVICTION) && !hasGreetedLink(by, peer)) {
      peer.greetedAt = Holdings.NEVER;
    }
    peer.heardAt = now();
  }

  private static boolean hasGreetedLink(Heard by, Peer peer) {
    return peer.greetedLinks.stream().anyMatch(by.links::containsKey);
  }

  private void onFrame(Heard by, Peer peer, LinkId link, Frame frame) {
    onHeard(by, peer);
    switch (frame) {
      case Frame.Hello _ -> {
        peer.greetedAt = Math.min(peer.greetedAt, now());
        peer.greetedLinks.retainAll(by.links.keySet());
        peer.greetedLinks.add(link);
        endConditionWithItsLink(by, peer);
      }
      case Frame.Condition(var condition) -> {
        peer.conditionLinks.removeIf(it -> !condition.cannotStore() || !by.links.containsKey(it));
        peer.conditionLinks.add(link);
        peer.cannotStoreUntil =
            condition.cannotStore() ? Holdings.NEVER : Math.min(peer.cannotStoreUntil, now());
      }
      case Frame.Declined(var ids, _, _) ->
          ids.forEach(id -> refusedAt.put(new Offer(by.run.node, peer.id, id), now()));
      default -> {}
    }
  }

  /** A link that the node closes reports its end only later. */
  private void onClosed(Heard by, LinkId link) {
    Optional.ofNullable(by.links.get(link)).ifPresent(peer -> peer.greetedLinks.remove(link));
  }

  /** A newer link ends what a peer has said, but only once the older links have closed. */
  private void endConditionWithItsLink(Heard by, Peer peer) {
    if (peer.conditionLinks.stream().noneMatch(by.links::containsKey)) {
      peer.cannotStoreUntil = Math.min(peer.cannotStoreUntil, now());
    }
  }

  // Custody.

  private void onReleased(Heard by, Tracked tracked) {
    Node node = by.run.node;
    tracked.deadLetterAt.remove(node);
    Long acceptedAt = tracked.pending.get(node);
    if (acceptedAt == null || world.ledger.isSoleHub(node) || hasForgottenOtherHubs(by)) {
      return;
    }
    long since = acceptedAt - Ledger.ACKNOWLEDGEMENT_DELAY.toNanos();
    List<Node> holders =
        world.everyNode.stream()
            .filter(it -> it != node && !it.isLeaf && acknowledgedAt(it, node, tracked) >= since)
            .toList();
    if (holders.isEmpty()) {
      world.transcript.violated(
          Promise.OUTBOX_KEEPS,
          "%s releases %s, which no full member has acknowledged",
          node,
          tracked);
    } else if (holders.size() < COPIES) {
      long firstCopyAt = world.holdings.copies(tracked).getFirst().storedAt;
      world.nodes.stream()
          .filter(it -> it != node && !it.isLeaf && !it.isRemoved && !holders.contains(it))
          .filter(it -> !hasDeclined(new Offer(node, it.id, tracked.id())))
          .filter(it -> isAwaited(by, it) || isAwaitedBehindAHub(by, it, firstCopyAt))
          .findFirst()
          .ifPresent(it ->
              world.transcript.violated(
                  Promise.OUTBOX_KEEPS,
                  "%s releases %s with a copy at %s alone, and does not wait for %s",
                  node,
                  tracked,
                  holders.getFirst(),
                  it));
    }
  }

  /** The member list of a backup lacks those who joined later, until the node meets them again. */
  private boolean hasForgottenOtherHubs(Heard by) {
    Node node = by.run.node;
    return !node.isLeaf
        && world.nodes.stream().anyMatch(it -> it.isLeaf)
        && world.nodes.stream()
            .filter(it -> it != node && !it.isLeaf)
            .allMatch(it ->
                node.history.restoredTo < it.history.joinedAt
                    && it.history.joinedAt < node.history.restoredAt
                    && it.keys.stream().noneMatch(by.peers::containsKey)
                    && !world.contacts.met(node, it, node.history.restoredAt, now()));
  }

  private static long acknowledgedAt(Node peer, Node node, Tracked tracked) {
    return peer.keys.stream()
        .mapToLong(key -> tracked.acknowledgementsTo(node).getOrDefault(key, LONG_AGO))
        .reduce(LONG_AGO, Math::max);
  }

  private boolean hasDeclined(Offer offer) {
    return refusedAt.containsKey(offer);
  }

  /**
   * A node waits for an absent peer while it checks on it. A metered node or a leaf checks none,
   * and no node can check one without an address. A metered node gives its peers none.
   */
  private boolean isAwaited(Heard by, Node other) {
    Peer peer = by.from(other.id);
    Node node = by.run.node;
    boolean hasAddress = other.isDialable && !world.scenario.isMetered(other);
    boolean checksAbsentPeers = !node.isLeaf && !world.scenario.isMetered(node) && hasAddress;
    return peer.greetedAt < ago(REACTION)
        && peer.heardAt > ago(EVICTION)
        && peer.cannotStoreUntil < ago(REACTION)
        && (checksAbsentPeers || hasGreetedLink(by, peer));
  }

  /** Such a member has a minute from the first copy to fetch the transaction. */
  private boolean isAwaitedBehindAHub(Heard by, Node member, long firstCopyAt) {
    Node node = by.run.node;
    return world.scenario.isPrivate()
        && !node.isLeaf
        && !node.isDialable
        && !member.isDialable
        && firstCopyAt > ago(EVICTION)
        && member.isHealthy()
        && member.disturbedAt < ago(INTRODUCTION)
        && world.hubs().stream()
            .anyMatch(hub ->
                world.network.areLinked(node, hub, INTRODUCTION)
                    && world.network.areLinked(member, hub, INTRODUCTION));
  }

  // Dead letters.

  private void onAttemptFailed(Heard by, Tracked tracked) {
    Node node = by.run.node;
    Duration attempt = world.scenario.settings(node, List.of()).outbox().attemptTime();
    if (node.history.destroyedAt.containsKey(tracked.id())
        || by.peers.values().stream().anyMatch(it -> hasFailedToTake(by, it, tracked, attempt))) {
      failedAttempts.merge(new Entry(node, tracked), 1, Integer::sum);
      failedAt.put(new Entry(node, tracked), now());
    } else {
      world.transcript.violated(
          Promise.OUTBOX_KEEPS,
          "%s counts a failed attempt for %s, which no reachable peer has failed to take",
          node,
          tracked);
    }
  }

  /**
   * A refusal counts once, however long the bytes in flight make its attempt. Time spent offline,
   * or waiting for a peer's disk, does not count.
   */
  private boolean hasFailedToTake(Heard by, Peer peer, Tracked tracked, Duration attempt) {
    Offer offer = new Offer(by.run.node, peer.id, tracked.id());
    long begunAfter = ago(attempt.plus(REACTION));
    long previousFailure = failedAt.getOrDefault(new Entry(by.run.node, tracked), LONG_AGO);
    return refusedAt.getOrDefault(offer, LONG_AGO) > previousFailure
        || ((peer.heardAt > begunAfter || seemsLegacy(by, peer))
            && peer.cannotStoreUntil != Holdings.NEVER
            && world.everyNode.stream().noneMatch(it -> it.isLeaf && it.keys.contains(peer.id)));
  }

  /** A link without a hello is taken for a legacy peer's, whose silence says nothing. */
  private static boolean seemsLegacy(Heard by, Peer peer) {
    return by.links.containsValue(peer) && !hasGreetedLink(by, peer);
  }

  private void onDeadLetter(Heard by, Tracked tracked) {
    Node node = by.run.node;
    onAttemptFailed(by, tracked);
    int attempts = failedAttempts.getOrDefault(new Entry(node, tracked), 0);
    if (attempts < ATTEMPTS) {
      world.transcript.violated(
          Promise.OUTBOX_KEEPS, "%s gives %s up after %d failed attempts", node, tracked, attempts);
    } else {
      tracked.wasDeadLetter = true;
      tracked.deadLetterAt.add(node);
    }
  }

  private long ago(Duration time) {
    return now() - time.toNanos();
  }

  private long now() {
    return world.simulation.nanos();
  }
}
