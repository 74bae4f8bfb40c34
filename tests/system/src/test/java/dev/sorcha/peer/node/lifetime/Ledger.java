package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.OpenStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The record outside the nodes. It hears of every submission, answer, acknowledgement and delivery,
 * and checks each against the promises as it happens. {@link Audit} checks what takes time.
 */
final class Ledger {
  /** The time within which linked and healthy nodes must get a transaction. */
  private static final Duration SPREAD_TIME = Duration.ofSeconds(5);

  /** A node may acknowledge bytes for this long after it has stored or checked them. */
  static final Duration ACKNOWLEDGEMENT_DELAY = Duration.ofSeconds(2);

  private static final Set<Report.Refusal> UNKNOWN_OUTCOMES =
      EnumSet.of(Report.Refusal.STORAGE_ERROR, Report.Refusal.SHUTTING_DOWN);

  private static final @Nullable Pattern TRACED =
      Optional.ofNullable(System.getProperty("trace")).map(Pattern::compile).orElse(null);

  final List<Tracked> all = new ArrayList<>();

  private final Map<TxId, Tracked> byId = new HashMap<>();

  /** When the latest slowing of each flooding leaf ends. FloodingLeafTest judges its causes. */
  private final Map<PeerId, Long> slowedUntil = new HashMap<>();

  private final Simulation simulation;
  private final Transcript transcript;
  private final Scenario scenario;
  private final List<Node> nodes;
  private final Network network;
  private final Holdings holdings;

  Ledger(
      Simulation simulation,
      Transcript transcript,
      Scenario scenario,
      List<Node> nodes,
      Network network,
      Holdings holdings) {

    this.simulation = simulation;
    this.transcript = transcript;
    this.scenario = scenario;
    this.nodes = nodes;
    this.network = network;
    this.holdings = holdings;
  }

  Tracked track(Transaction transaction) {
    Tracked tracked = new Tracked(all.size(), transaction);
    all.add(tracked);
    byId.put(tracked.id(), tracked);
    return tracked;
  }

  Tracked tracked(TxId id) {
    return Objects.requireNonNull(byId.get(id), () -> "nobody has submitted " + id);
  }

  void submitted(Node node, Tracked tracked) {
    tracked.submissions++;
    tracked.releasedAt.remove(node);
    tracked.isRefused = false;
    node.history.givenAt.put(tracked.id(), simulation.nanos());
  }

  void answered(Node node, Tracked tracked, Report.OfSubmission answer) {
    switch (answer) {
      case Report.Refused refused -> {
        tracked.isRefused = tracked.submissions == 1 && !UNKNOWN_OUTCOMES.contains(refused.code());
        transcript.reachedIf(refused.code() == Report.Refusal.QUEUE_FULL, Situation.FULL_OUTBOX);
      }
      case Report.Accepted accepted -> accepted(node, tracked, accepted.sequence());
    }
  }

  private void accepted(Node node, Tracked tracked, long sequence) {
    requireStored(Promise.ACCEPTED_IS_STORED, node, tracked, "accepts");
    NodeHistory.Entry entry = node.history.bySequence.get(sequence);
    if (entry == null || entry.tracked != tracked) {
      transcript.violated(
          Promise.SEQUENCES_RISE,
          "%s accepts %s as %d, which is not its sequence",
          node,
          tracked,
          sequence);
    }
    // A resubmission joins the entry in the outbox, whose release may overtake the answer.
    if (!tracked.releasedAt.contains(node)) {
      tracked.pending.putIfAbsent(node, simulation.nanos());
    }
    if (tracked.acceptedAt < 0) {
      tracked.acceptedAt = simulation.nanos();
      if (tracked.submissions == 1 && !tracked.isForged) {
        nodes.forEach(peer -> expectSoon(node, peer, tracked));
      }
    }
  }

  private void expectSoon(Node origin, Node peer, Tracked tracked) {
    if (peer.isLeaf) {
      // A hub passes a message on in its order, so it may first wait for an earlier one.
      return;
    }
    if (tracked.transaction.size() > Frame.MAX_PUSHED_BYTES
        && (scenario.hasThinLine(origin) || scenario.hasThinLine(peer))) {
      // The line alone takes longer.
      return;
    }
    long calmSince = simulation.nanos() - SPREAD_TIME.toNanos();
    BooleanSupplier isCalm =
        () ->
            network.areLinked(origin, peer, simulation.since(calmSince))
                && Stream.of(origin, peer)
                    .allMatch(it -> it.isHealthy() && it.disturbedAt < calmSince);
    if (isCalm.getAsBoolean()) {
      Duration limit = SPREAD_TIME.plus(backlogTime(origin, peer));
      simulation.after(
          limit,
          () -> {
            if (!peer.history.latest.containsKey(tracked.id())
                && isCalm.getAsBoolean()
                && (!origin.isLeaf || origin.rights.mayPublishSince(calmSince, tracked))
                && slowedUntil.getOrDefault(origin.firstId(), -1L) < tracked.acceptedAt
                && !isBehindRefusedMessages(origin, tracked, calmSince)) {
              transcript.violatedUnless(
                  Leniency.DELAYS,
                  Promise.SPREADS_AT_ONCE,
                  "%s lacks %s, which %s accepted %s ago",
                  peer,
                  tracked,
                  origin,
                  limit);
            }
          });
    }
  }

  /** Messages that a hub refuses keep their places in the window until their attempts end. */
  private boolean isBehindRefusedMessages(Node leaf, Tracked tracked, long since) {
    return leaf.isLeaf
        && all.subList(0, tracked.number).stream()
                .filter(it -> it.pending.containsKey(leaf) && !it.deadLetterAt.contains(leaf))
                .filter(it -> !leaf.rights.mayPublishSince(since, it))
                .count()
            >= scenario.maxInFlight();
  }

  /**
   * An outbox keeps its order, so a new entry waits for each full window before it. On a thin line,
   * a window takes up to two round trips: for the announcement and for the bodies.
   */
  private Duration backlogTime(Node origin, Node peer) {
    if (!scenario.hasThinLine(origin) && !scenario.hasThinLine(peer)) {
      return Duration.ZERO;
    }
    long unsent =
        all.stream()
            .filter(it ->
                it.pending.containsKey(origin)
                    && it.acknowledgements.getOrDefault(origin, Map.of()).isEmpty())
            .count();
    return ThinLine.LATENCY.multipliedBy(4 * (unsent / scenario.maxInFlight()));
  }

  void imported(Node node, Tracked tracked) {
    requireStored(Promise.ACCEPTED_IS_STORED, node, tracked, "imports");
  }

  private void requireStored(Promise promise, Node node, Tracked tracked, String claim) {
    Long destroyedAt = node.history.destroyedAt.get(tracked.id());
    if (!node.holds(tracked.id()) && !isRecent(destroyedAt)) {
      transcript.violated(promise, "%s %s %s without having its bytes", node, claim, tracked);
    }
    requireFlushed(promise, node, tracked, claim);
  }

  private void requireFlushed(Promise promise, Node node, Tracked tracked, String claim) {
    if (tracked.transaction.size() <= Frame.MAX_WHOLE
        && node.disk.unflushed().contains(Folders.text(tracked.transaction.bytes()))) {
      transcript.violated(promise, "%s %s %s before the fsync", node, claim, tracked);
    }
  }

  private boolean isRecent(@Nullable Long nanos) {
    return nanos != null && simulation.since(nanos).compareTo(ACKNOWLEDGEMENT_DELAY) < 0;
  }

  /** A node tells a peer that it has a copy on its disk. */
  void acknowledged(Node node, Node to, TxId id) {
    Tracked tracked = tracked(id);
    tracked.acknowledgementsTo(to).put(node.id, simulation.nanos());
    List<Holdings.Copy> copies = holdings.copies(node, tracked);
    if (copies.size() > 1
        && copies.stream().anyMatch(it -> it.isPruned() && isRecent(it.endedAt))) {
      // The acknowledgement has waited in a list, and is one of the earlier copy.
      return;
    }
    if (isRecent(node.history.savedAt.get(id))) {
      requireFlushed(Promise.ACKNOWLEDGED_IS_STORED, node, tracked, "acknowledges");
    } else {
      requireStored(Promise.ACKNOWLEDGED_IS_STORED, node, tracked, "acknowledges");
    }
  }

  /** A submitter that has waited for copies gets its answer. */
  void copiesReported(Node node, Tracked tracked, CopyWait wait, Report.Copies copies) {
    // A member that has changed its key has one disk all the same.
    long machines =
        holdings.copies(tracked).stream()
            .map(it -> it.node)
            .filter(it -> it != node && copies.peers().stream().anyMatch(it.keys::contains))
            .distinct()
            .count();
    transcript.reachedIf(
        wait.strict() && !copies.reached() && machines > 0, Situation.TOO_FEW_COPIES);
    if ((copies.reached() && machines < (wait.strict() ? wait.copies() - 1 : 1))
        || nodes.stream().anyMatch(it -> it.isLeaf && copies.peers().contains(it.id))
        || !tracked.acknowledgementsTo(node).keySet().containsAll(copies.peers())) {
      transcript.violated(
          Promise.CUSTODY_IS_REAL,
          "%s reports reached=%s for %s with %d peers, of which %d have acknowledged it",
          node,
          copies.reached(),
          tracked,
          copies.peers().size(),
          tracked.acknowledgementsTo(node).size());
    }
  }

  /** Observes a step of a node's core. */
  void stepped(Node node, Input input, List<Effect> effects) {
    if (TRACED != null) {
      Stream.concat(Stream.of(input), effects.stream())
          .map(Object::toString)
          .filter(TRACED.asPredicate())
          .forEach(it -> transcript.note("%s: %s", node, it));
    }
    OpenStore.eachAnswer(answer -> onAnswerOfStore(node, answer)).accept(input);
    if (input instanceof Input.LeafFloods flood) {
      slowedUntil.put(flood.leaf(), simulation.nanos() + Input.LeafFloods.LIFETIME.toNanos());
    }
    if (input instanceof Input.Started) {
      node.history.wasKilled = false;
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.CheckStored check) {
        check.ids().stream()
            .filter(node::holds)
            .forEach(id -> node.history.savedAt.put(id, simulation.nanos()));
      } else if (effect instanceof Effect.Save(Change.Release release)) {
        released(node, tracked(release.id()));
      } else if (effect instanceof Effect.Publish(NodeEvent.Offended offence)) {
        transcript.violated(Promise.NODES_WORK, "%s blames an honest peer: %s", node, offence);
      }
    }
  }

  private void onAnswerOfStore(Node node, Input answer) {
    if ((answer instanceof Input.SaveFailed
            || answer instanceof Input.TimerFired(Timer.HistoryDue _))
        && node.running().filter(it -> it.store.status().failed()).isPresent()) {
      // The store reopens its files after a pause that grows with the time for which they failed.
      node.disturbedAt = simulation.nanos();
    }
    if (answer instanceof Input.Kept kept) {
      node.history.savedAt.put(kept.id(), simulation.nanos());
    }
  }

  /** Such a node may release what nobody has acknowledged, but its leaves are still owed it. */
  boolean isSoleHub(Node node) {
    return !node.isLeaf
        && nodes.size() > 1
        && nodes.stream().allMatch(it -> it == node || it.isLeaf);
  }

  private void released(Node node, Tracked tracked) {
    tracked.pending.remove(node);
    tracked.releasedAt.add(node);
    transcript.reachedIf(
        isSoleHub(node) && tracked.acknowledgementsTo(node).isEmpty(),
        Situation.SOLE_HUB_MAKES_ROOM_IN_ITS_OUTBOX);
  }

  /** Catches up with deliveries that a crash has kept the last process from reporting. */
  void started(NodeRun run) throws StoreException {
    if (run.node.history.isDatabaseDamaged && !run.store.cursorProblem().isEmpty()) {
      // Only the database records a resubmission, and the node has said that it may have lost some.
      all.stream().filter(it -> it.submissions > 1).forEach(it -> it.pending.remove(run.node));
    }
    run.node.history.isDatabaseDamaged = false;
    for (Delivery each : run.store.deliveriesAfter(run.node.history.lastSequence(), 1_000)) {
      delivered(run.node, each);
    }
  }

  void delivered(Node node, Delivery delivery) {
    NodeHistory history = node.history;
    Tracked tracked = tracked(delivery.id());
    NodeHistory.Entry same = history.bySequence.get(delivery.sequence());
    if (same != null && same.tracked == tracked) {
      return;
    }
    if (delivery.sequence() <= history.lastSequence()) {
      transcript.violated(
          Promise.SEQUENCES_RISE,
          "%s delivers %s as %d after %d",
          node,
          tracked,
          delivery.sequence(),
          history.lastSequence());
    }
    if (tracked.isRefused) {
      transcript.violated(Promise.REFUSED_IS_GONE, "%s delivers the refused %s", node, tracked);
    }
    NodeHistory.Entry earlier = history.latest.get(tracked.id());
    if (earlier != null) {
      repeated(node, earlier, delivery);
    }
    if (!history.givenAt.containsKey(tracked.id())) {
      transcript.reachedIf(!scenario.isPrivate(), Situation.DELIVERY_IN_AN_OPEN_NETWORK);
      transcript.reachedIf(
          tracked.transaction.size() > Frame.MAX_WHOLE, Situation.LARGE_BODY_FROM_A_PEER);
    }
    history.add(delivery.sequence(), tracked, simulation.nanos());
    transcript.count(new Rates(1, 0, 0));
  }

  private void repeated(Node node, NodeHistory.Entry earlier, Delivery delivery) {
    Tracked tracked = earlier.tracked;
    if (earlier.isUndone
        || node.history.destroyedAt.getOrDefault(tracked.id(), -1L) >= earlier.storedAt) {
      node.history.repeats.put(tracked, Cause.REPEATED_AFTER_DESTRUCTION);
    } else if (transcript.tolerates(Leniency.REPEATS)
        && holdings.copies(node, tracked).stream()
            .anyMatch(it -> it.position == earlier.sequence && it.forgottenAt != Holdings.NEVER)) {
      node.history.repeats.put(tracked, Cause.REPEATED_AFTER_FORGETTING);
      transcript.count(new Rates(0, 0, 1));
    } else {
      transcript.violated(
          Promise.OLD_IS_NEVER_NEW,
          "%s delivers %s as %d and again as %d, from %s; its copies are %s",
          node,
          tracked,
          earlier.sequence,
          delivery.sequence(),
          nodes.stream().filter(it -> delivery.from().equals(Optional.of(it.id))).toList(),
          holdings.copies(tracked));
    }
  }

  /** How many transactions have followed the oldest one that a node has yet to get. */
  int greatestLag() {
    return all.subList(Math.max(0, all.size() - scenario.ids()), all.size()).stream()
        .filter(tracked ->
            holdings.copies(tracked).stream().anyMatch(Holdings.Copy::isHeld)
                && nodes.stream()
                    .anyMatch(it -> it.isOwed(tracked) && !it.history.hasStanding(tracked)))
        .findFirst()
        .map(it -> all.size() - it.number)
        .orElse(0);
  }

  /**
   * Whether a node lacks a recent transaction that a quarter as many have followed as nodes
   * remember. With much more traffic, its peers would stop offering that transaction.
   */
  boolean isSomebodyFarBehind() {
    for (Tracked tracked :
        all.subList(0, Math.max(0, all.size() - scenario.ids() / 4)).reversed()) {
      if (tracked.acceptedAt < 0) {
        continue;
      }
      if (simulation.since(tracked.acceptedAt).compareTo(scenario.cacheTtl()) > 0) {
        return false;
      }
      if (nodes.stream()
          .anyMatch(it ->
              it.missesUntil < tracked.acceptedAt
                  && it.isOwed(tracked)
                  && !it.history.hasStanding(tracked))) {
        return true;
      }
    }
    return false;
  }

  /** A power cut takes this many bytes from the end of the unflushed part of a node's log. */
  void lostTail(Node node, String unflushed, int lostBytes) {
    if (lostBytes == 0) {
      return;
    }
    String kept = unflushed.substring(0, unflushed.length() - lostBytes);
    for (NodeHistory.Entry entry : node.history.standing().reversed()) {
      Transaction transaction = entry.tracked.transaction;
      if (transaction.size() > Frame.MAX_WHOLE) {
        continue;
      }
      String body = Folders.text(transaction.bytes());
      if (unflushed.contains(body)) {
        entry.isUndone = !kept.contains(body);
      } else if (!node.history.destroyedAt.containsKey(transaction.id())) {
        // Earlier deliveries are flushed, even if the tail has their bytes once more.
        return;
      }
    }
  }

  /** A node has gone back to a backup that holds these deliveries. */
  void restored(Node node, Set<NodeHistory.Entry> saved, long savedAt) {
    node.history.restoredTo = savedAt;
    node.history.rollbacks++;
    node.history.wasRestored = true;
    node.history.restoredAt = simulation.nanos();
    for (NodeHistory.Entry entry : node.history.bySequence.values()) {
      entry.isUndone = !saved.contains(entry);
    }
    all.forEach(it -> it.pending.remove(node));
  }

  /** A fault has damaged or removed a node's copy of a transaction. */
  void destroyed(Node node, Tracked tracked) {
    node.history.destroyedAt.put(tracked.id(), simulation.nanos());
    holdings
        .copies(node, tracked)
        .forEach(it -> it.end(Holdings.Fate.DESTROYED, simulation.nanos()));
  }
}
