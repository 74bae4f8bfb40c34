package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.node.lifetime.Holdings.Copy;
import dev.sorcha.peer.node.lifetime.Holdings.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that each gap has a cause in the test's record. A loss that a node reports needs a record
 * in the named log that this node could not get or compare. A gap that an application is told of
 * needs such a loss at that place, or a pruned or destroyed copy inside the gap.
 */
final class GapCauses {
  /** Without a recent cursor in a log, a node compares only this share of its memory with it. */
  static final double COMPARED = 0.5;

  /** A node keeps this share of its memory for what it forgets during a read. */
  static final double RESERVE = 0.1;

  /** The time between a node's warning and its reader's report. */
  private static final Duration REPORT_DELAY = Duration.ofSeconds(6);

  /** The time between a report and the end of the next save of the cursors. */
  private static final Duration SAVE_DELAY = Duration.ofSeconds(3);

  /** A page gives the age of a record, which therefore looks younger by the page's way. */
  private static final Duration TRANSIT = Duration.ofMillis(50);

  /** A report whose cause was found, with the node's last sequence and the time. */
  private record Justified(Node node, Node log, long sequence, long at) {}

  private final World world;
  private final List<Justified> justified = new ArrayList<>();

  /** When each hub last lost the index that knew which topics it had pruned. */
  private final Map<Node, Long> indexLostAt = new HashMap<>();

  private final Map<Node, Long> crashedAt = new HashMap<>();

  /** The hubs that crashed before their newest index had saved the end of its rebuild. */
  private final Set<Node> interruptedRebuilds = new HashSet<>();

  /** When each leaf reported the warning of each hub. */
  private final Map<Map.Entry<Node, Node>, Long> warnedByYoungerHubs = new HashMap<>();

  private final CallsAfterRemoval callsAfterRemoval;
  private final UnservedAnnouncements unserved;

  GapCauses(World world) {
    this.world = world;
    this.callsAfterRemoval = new CallsAfterRemoval(world);
    this.unserved = new UnservedAnnouncements(world);
  }

  void onStartedWithoutIndex(NodeRun run) {
    indexLostAt.put(run.node, now());
    interruptedRebuilds.remove(run.node);
  }

  /** A leaf reports a warning before it saves its cursor, so a crash in between repeats it. */
  void onCrashed(Node node) {
    crashedAt.put(node, now());
    if (indexLostAt.containsKey(node) && now() - indexLostAt.get(node) < SAVE_DELAY.toNanos()) {
      interruptedRebuilds.add(node);
    }
    warnedByYoungerHubs
        .entrySet()
        .removeIf(it ->
            it.getKey().getKey() == node
                && world.simulation.since(it.getValue()).compareTo(SAVE_DELAY) < 0);
  }

  void stepped(NodeRun run, Input input, List<Effect> effects) {
    unserved.stepped(run, input, effects);
    callsAfterRemoval.stepped(run, effects);
    for (Effect effect : effects) {
      if (effect instanceof Effect.Publish(NodeEvent.TransactionsLost lost)) {
        onLoss(run, lost);
      } else if (effect instanceof Effect.Publish(NodeEvent.PeerUp _)
          && input instanceof Input.TimerFired(Timer.HelloExpired _)) {
        // A link without a hello is taken for a peer without a log, which cannot end an absence.
        justified.add(new Justified(run.node, run.node, run.store.lastSequence(), now()));
      }
    }
  }

  private void onLoss(NodeRun run, NodeEvent.TransactionsLost lost) {
    Node node = run.node;
    for (Node log : world.everyNode) {
      Optional<String> cause =
          log.keys.contains(lost.source()) ? causeOf(node, log, lost) : Optional.empty();
      if (cause.isPresent()) {
        world.transcript.note("%s reports a loss in the log of %s: %s", node, log, cause.get());
        justified.add(new Justified(node, log, run.store.lastSequence(), now()));
        return;
      }
    }
    world.transcript.violated(
        Promise.GAPS_HAVE_A_CAUSE,
        "%s reports %s in the log of %s",
        node,
        lost,
        world.everyNode.stream().filter(it -> it.keys.contains(lost.source())).toList());
  }

  private Optional<String> causeOf(Node node, Node log, NodeEvent.TransactionsLost lost) {
    long knownUntil = node == log ? -1 : world.contacts.knownUntil(node, log);
    Predicate<Copy> isNews =
        it -> it.storedAt > knownUntil || isUnannounced(it) || wasWithheld(it, node);
    return find(log, "it cannot get", it -> isOutOfReach(node, it))
        .or(() ->
            find(
                log,
                "it has forgotten",
                isNews.and(it -> !it.isHeld() && hasForgotten(node, it.tracked))))
        .or(() ->
            find(
                log,
                "it cannot compare",
                isNews.and(it -> lost.count() == 0 && isBeyondComparing(node, it))))
        .or(() ->
            node.isLeaf
                ? gapOfHub(
                    node,
                    log,
                    world.leaves.knownAt(log, node).hasGrownSince(knownUntil) ? -1 : knownUntil)
                : Optional.of("the log is younger")
                    .filter(_ -> knownUntil < 0 && lost.count() == 0 && hasPassedOver(log, node)))
        .or(() ->
            justified.stream()
                .filter(it -> it.node() != node && !it.node().isLeaf && mayPassOn(it, log, lost))
                .filter(it -> it.at() > world.contacts.knownUntil(node, it.node()))
                .findFirst()
                .map(it -> it.node() + " has passed it on"))
        .or(() ->
            Optional.of("it has forgotten when it joined")
                .filter(_ -> lost.count() == 0 && takesHubForYounger(node, log)));
  }

  /**
   * A leaf whose clock went back distrusts the date of its first start, and one whose clock is
   * ahead of the hub's seems to have started earlier. Each hub may warn once.
   */
  private boolean takesHubForYounger(Node node, Node hub) {
    boolean isAhead = node.clock.error().compareTo(hub.clock.error()) > 0;
    return node.isLeaf && (node.clock.hasBootedWrong() || isAhead) && isFirstWarning(node, hub);
  }

  private boolean isFirstWarning(Node leaf, Node hub) {
    return warnedByYoungerHubs.putIfAbsent(Map.entry(leaf, hub), now()) == null;
  }

  /**
   * In a large open network, nobody is told of a record that a node has stored long after it
   * spread. A neighbour first sees it after their next round, however long their link has lasted.
   */
  private boolean isUnannounced(Copy copy) {
    return !world.scenario.isPrivate()
        && world.scenario.has(Mode.ABOVE_MESH_LIMIT)
        && copy.storedAt - world.holdings.copies(copy.tracked).getFirst().storedAt
            > Contacts.EXCHANGE_NANOS;
  }

  /** A loss keeps the name of its log, and is also a possible gap in the log of its own node. */
  private static boolean mayPassOn(Justified earlier, Node log, NodeEvent.TransactionsLost lost) {
    return earlier.node() == log
        ? earlier.log() == log || lost.count() == 0
        : earlier.log() == log && lost.isPassedOn();
  }

  /** When a node first found a transaction gone from some log while this copy of it existed. */
  OptionalLong firstMissed(Node node, Copy copy) {
    return justified.stream()
        .filter(
            it -> it.node() == node && it.at() > Math.max(copy.storedAt, node.history.restoredAt))
        .filter(it ->
            world.holdings.copies(it.log(), copy.tracked).stream()
                .anyMatch(gone -> gone.endedAt < it.at()))
        .mapToLong(Justified::at)
        .findFirst();
  }

  private Optional<String> find(Node log, String why, Predicate<Copy> isCause) {
    return world.holdings.copies(log).reversed().stream()
        .filter(isCause)
        .findFirst()
        .map(it -> why + " " + it.tracked + ", " + it);
  }

  /** Whether a node lacks a transaction that it is owed, and cannot have this copy of it. */
  private boolean isOutOfReach(Node node, Copy copy) {
    if (!concerns(copy, node) || !lacks(node, copy.tracked) || isKnownToPredate(copy, node)) {
      return false;
    }
    return copy.isHeld()
        ? world.lossCauses.isOlderThanMemory(node, copy.tracked, now())
            || world.lossCauses.isMisdated(node, copy)
        : copy.fate != Fate.EXPIRED || !mustKeepFor(node, copy);
  }

  /**
   * A leaf accounts for a topic from its first grant on, which is dated as well as the clocks go.
   */
  private boolean concerns(Copy copy, Node node) {
    long granted = node.isLeaf ? node.rights.firstGrantOf(copy.tracked) : RightsHistory.ALWAYS;
    return copy.storedAt >= granted
        || copy.storedAt
                + clockErrors(world.everyNode.stream().filter(it -> it == node || !it.isLeaf))
            >= granted;
  }

  /** A hub neither lists nor keeps a message for a leaf while that lacks the right. */
  private boolean wasWithheld(Copy copy, Node node) {
    return node.isLeaf
        && concerns(copy, node)
        && !world.leaves.knownAt(copy.node, node).isUnbrokenSince(copy.storedAt, copy.tracked);
  }

  private boolean lacks(Node node, Tracked tracked) {
    return !node.history.hasStanding(tracked)
        || world.holdings.copies(node, tracked).stream().allMatch(Copy::isDestroyed);
  }

  /**
   * Time decides where a new node begins, so a copy must be older by more than the clocks' errors.
   */
  private static boolean predates(Copy copy, Node node) {
    return copy.storedAt + clockErrors(Stream.of(node, copy.node)) < node.history.joinedAt;
  }

  /** Damage can take the date of a record, so that only the next intact one tells its age. */
  private boolean isKnownToPredate(Copy copy, Node node) {
    return copy.isDestroyed()
        ? world.holdings.copies(copy.node).stream()
            .anyMatch(it -> it.position > copy.position && !it.isDestroyed() && predates(it, node))
        : predates(copy, node);
  }

  /** The most by which the clocks of these nodes together can misdate an event, in nanoseconds. */
  private static long clockErrors(Stream<Node> nodes) {
    return nodes.mapToLong(it -> it.clock.changeSince(0).toNanos()).sum();
  }

  /** A member keeps what a neighbour has not read beyond its age. */
  private boolean mustKeepFor(Node node, Copy copy) {
    return world.scenario.isPrivate()
        && !wasWithheld(copy, node)
        && node.onlyHub == null
        && copy.node.onlyHub == null
        && node.history.restoredAt < copy.storedAt
        && world.holdings.copies(node, copy.tracked).isEmpty()
        && node.member.filter(it -> it.wasRemovedBy(copy.endedAt)).isEmpty()
        && !wasReadWithTheKeyOf(node, copy)
        && world.contacts.met(node, copy.node, copy.node.history.restoredAt, copy.storedAt);
  }

  /** A log cannot tell a member from another machine that has the member's key. */
  private boolean wasReadWithTheKeyOf(Node node, Copy copy) {
    return world.holdings.copies(copy.tracked).stream()
        .filter(it -> it.node != node && it.node.keys.stream().anyMatch(node.keys::contains))
        .anyMatch(it ->
            it.storedAt < copy.endedAt
                && world.contacts.met(it.node, copy.node, copy.storedAt, copy.endedAt));
  }

  private boolean hasForgotten(Node node, Tracked tracked) {
    List<Copy> own = world.holdings.copies(node, tracked);
    return !own.isEmpty() && own.getLast().forgottenAt != Holdings.NEVER;
  }

  /** Whether the log or the node no longer reaches back to a record, which is a possible gap. */
  private boolean isBeyondComparing(Node node, Copy copy) {
    return concerns(copy, node)
        && (!predates(copy, node) || node.history.joinedAt - copy.storedAt < TRANSIT.toNanos())
        && (copy.forgottenAt != Holdings.NEVER
            || world.lossCauses.hasStoredSince(node, copy.tracked, now(), COMPARED)
            || world.lossCauses.isMisdated(node, copy)
            || isPassedOverByANewcomer(node, copy));
  }

  private boolean isPassedOverByANewcomer(Node node, Copy copy) {
    return world.everyNode.stream()
        .anyMatch(it ->
            it != node
                && !it.isLeaf
                && it.history.joinedAt + TRANSIT.toNanos() > copy.storedAt
                && (!it.history.hasStanding(copy.tracked)
                    || hasJustGot(it, copy.tracked)
                    || followsWhatItMissedOnOnePage(it, copy)
                    || hasFilledItsMemoryBeforeReading(it, copy.node)));
  }

  /**
   * A newcomer cannot compare the earlier part of a log if its memory is full by then, either with
   * the history of another log, or because it meets this one late.
   */
  private boolean hasFilledItsMemoryBeforeReading(Node newcomer, Node log) {
    long earlier =
        world.holdings.copies(newcomer).stream()
            .filter(it ->
                it.tracked.acceptedAt < newcomer.history.joinedAt
                    || !world.contacts.met(newcomer, log, 0, it.storedAt))
            .count();
    return newcomer != log
        && !newcomer.isArchive
        && earlier >= world.scenario.idsOf(newcomer) * (1 - RESERVE);
  }

  /** A page gives no positions for what it cannot supply, so a newcomer doubts all of it. */
  private boolean followsWhatItMissedOnOnePage(Node newcomer, Copy copy) {
    List<Copy> log = world.holdings.copies(copy.node);
    int index = log.indexOf(copy);
    return newcomer != copy.node
        && log.subList(Math.max(0, index - world.scenario.pageRecords()), index).stream()
            .anyMatch(it -> it.endedAt <= newcomer.history.joinedAt);
  }

  /** Whether a node still lacked a transaction when it sent what another now reports. */
  private boolean hasJustGot(Node node, Tracked tracked) {
    long storedAt = world.holdings.copies(node, tracked).getFirst().storedAt;
    return storedAt > node.history.joinedAt + REPORT_DELAY.toNanos()
        && world.simulation.since(storedAt).compareTo(REPORT_DELAY) < 0;
  }

  /** A hub cannot tell the topics of what it lacks, so it warns all its leaves. */
  private Optional<String> gapOfHub(Node leaf, Node hub, long knownUntil) {
    // A new index lists the gaps of its log again.
    long toldUntil = indexLostAt.getOrDefault(hub, -1L) > knownUntil ? -1 : knownUntil;
    if (tellsOfARestoreAfter(hub, toldUntil)
        || unserved.hasReportedAfter(hub, toldUntil)
        || justified.stream().anyMatch(it -> it.node() == hub && it.at() > toldUntil)) {
      return Optional.of("the hub has a gap");
    }
    // The warning travels with the next page, which may come long after the first contact.
    if (hasMissedBeforeItsStart(hub, leaf) && (isFirstWarning(leaf, hub) || knownUntil < 0)) {
      return Optional.of("the hub is younger");
    }
    long lostAt = indexLostAt.getOrDefault(hub, -1L);
    // A crash takes a leaf's latest progress, and a hub cannot tell that from a rollback.
    long provenUntil = crashedAt.getOrDefault(leaf, -1L) > knownUntil ? -1 : knownUntil;
    return find(
            hub,
            "the hub has lost",
            it -> it.isDestroyed() && Math.max(it.endedAt, lostAt) > knownUntil)
        .or(() ->
            find(
                hub,
                "the hub's new index lacks",
                it -> lostAt > knownUntil && it.endedAt <= lostAt && it.storedAt >= provenUntil))
        .or(() ->
            find(
                hub,
                "the hub has crashed during a rebuild, and has pruned",
                it ->
                    lostAt > knownUntil
                        && interruptedRebuilds.contains(hub)
                        && it.isPruned()
                        && it.endedAt >= lostAt))
        .or(() ->
            find(
                hub,
                "the hub's new index reaches beyond its memory with",
                it ->
                    lostAt > knownUntil
                        && it.isHeld()
                        && concerns(it, leaf)
                        && !predates(it, leaf)
                        && world.lossCauses.isOlderThanMemory(leaf, it.tracked, now())));
  }

  /** A log reports a restore with its next delivery. */
  private static boolean tellsOfARestoreAfter(Node hub, long time) {
    long restoredAt = hub.history.seemedRestoredAt();
    return restoredAt >= 0
        && hub.history.bySequence.values().stream()
            .noneMatch(it -> restoredAt < it.storedAt && it.storedAt <= time);
  }

  /**
   * What a younger node has passed over from the time between the first starts of the two. It does
   * not notice if a second log supplies what the first had pruned.
   */
  private Stream<Tracked> missedBeforeItsStart(Node younger, Node older) {
    return world.ledger.all.stream()
        .filter(it ->
            it.acceptedAt >= older.history.joinedAt && it.acceptedAt < younger.history.joinedAt)
        .filter(it -> !younger.history.hasStanding(it) || wasGoneFromANeighbour(younger, it));
  }

  /** A newcomer also passes over what it has, if it can no longer compare a log with its own. */
  private boolean hasPassedOver(Node younger, Node older) {
    return missedBeforeItsStart(younger, older).findAny().isPresent()
        || (older.history.joinedAt < younger.history.joinedAt
            && world.everyNode.stream()
                .filter(it -> !it.isLeaf && it.history.joinedAt < younger.history.joinedAt)
                .filter(it -> world.contacts.met(younger, it, 0, now()))
                .anyMatch(it -> hasFilledItsMemoryBeforeReading(younger, it)));
  }

  private boolean wasGoneFromANeighbour(Node younger, Tracked tracked) {
    long fetchedAt = world.holdings.copies(younger, tracked).getFirst().storedAt;
    return world.holdings.copies(tracked).stream()
        .anyMatch(it -> !it.node.isLeaf && it.endedAt < fetchedAt);
  }

  /** Whether a new hub still lacked such a record when it sent the page that a leaf now reports. */
  private boolean hasJustGotWhatWasPrunedElsewhere(Node hub) {
    return world.holdings.copies(hub).stream()
        .filter(it -> world.simulation.since(it.storedAt).compareTo(REPORT_DELAY) < 0)
        .flatMap(it -> world.holdings.copies(it.tracked).stream())
        .anyMatch(it -> !it.node.isLeaf && it.isPruned() && it.endedAt < hub.history.joinedAt);
  }

  /** Such a log starts a reader afresh, and leaves out what preceded that reader's join. */
  private boolean hasMetARestoredLog(Node hub) {
    return world.everyNode.stream()
        .anyMatch(it -> it != hub && !it.isLeaf && it.history.restoredAt > hub.history.joinedAt);
  }

  /** A hub knows neither the topics nor the dates of the records that it never got. */
  private boolean hasMissedBeforeItsStart(Node hub, Node leaf) {
    return leaf.history.joinedAt < hub.history.joinedAt
        && (missedBeforeItsStart(hub, world.everyNode.getFirst()).findAny().isPresent()
            || hasJustGotWhatWasPrunedElsewhere(hub)
            || hasMetARestoredLog(hub))
        && world.everyNode.stream().noneMatch(older -> vouchesFor(hub, older, leaf));
  }

  /**
   * Whether a leaf has read an older hub with its present rights, while that was in touch with the
   * younger one.
   */
  private boolean vouchesFor(Node younger, Node older, Node leaf) {
    long readAt = world.contacts.knownUntil(leaf, older);
    return older.history.joinedAt < younger.history.joinedAt
        && readAt > Math.max(younger.history.joinedAt, leaf.rights.changedAt())
        && world
            .contacts
            .firstExchange(older, younger, readAt, readAt + Contacts.EXCHANGE_NANOS)
            .isPresent();
  }

  /** Checks a gap that an application of a node is told of. */
  void onTold(Node node, Gap gap) {
    Stream<Copy> inside =
        world.holdings.copies(node).stream()
            .filter(it -> gap.after() < it.position && it.position <= gap.through());
    boolean hasCause =
        switch (gap.cause()) {
          case PRUNED -> inside.anyMatch(it -> !it.isHeld());
          case DAMAGED -> inside.anyMatch(Copy::isDestroyed);
          case LOST -> inside.anyMatch(Copy::isDestroyed) || isUnknownToAnOldDatabase(gap, node);
          case RESTORED -> beginsBefore(gap, node, node.history.seemedRestoredAt());
          case ABSENT ->
              justified.stream()
                      .anyMatch(it ->
                          it.node() == node
                              && gap.after() <= it.sequence()
                              && it.sequence() <= gap.through())
                  || unserved.explains(node, gap.after(), gap.through())
                  || callsAfterRemoval.explains(node, gap);
          // All nodes of a life have the same size limit.
          case TOO_LARGE -> false;
        };
    if (!hasCause) {
      world.transcript.violated(Promise.GAPS_HAVE_A_CAUSE, "%s says that %s", node, gap.describe());
    }
  }

  /**
   * A start after a crash skips sequences. Until the log has a later record, only the database
   * knows that they were never used.
   */
  private boolean isUnknownToAnOldDatabase(Gap gap, Node node) {
    return crashedAt.containsKey(node)
        && beginsBefore(gap, node, node.history.databaseDamagedAt)
        && node.history.bySequence.subMap(gap.after(), false, gap.through(), true).isEmpty();
  }

  /** Whether a gap begins before all that a node has delivered since a fault, if there was one. */
  private static boolean beginsBefore(Gap gap, Node node, long faultAt) {
    return faultAt >= 0
        && node.history.bySequence.headMap(gap.after(), true).values().stream()
            .allMatch(it -> it.storedAt <= faultAt);
  }

  /**
   * Why an application may have skipped a delivery of its node; empty if it may not.
   *
   * @param holdsRetention whether the node must keep what it has not read beyond its age
   */
  Optional<Cause> ofSkipping(Node node, NodeHistory.Entry entry, boolean holdsRetention) {
    if (entry.isUndone || world.holdings.wasDestroyed(node, entry.tracked)) {
      return Optional.of(Cause.DESTROYED_BEFORE_READING);
    }
    // Own transactions stay longer than others, but a cursor must lie after all that is pruned.
    return world.holdings.copies(node).stream()
        .filter(it -> it.position >= entry.sequence)
        .flatMap(it -> it.pruning.stream())
        .filter(it -> it == Fate.DISPLACED || !holdsRetention)
        .findFirst()
        .map(_ -> Cause.PRUNED_BEFORE_READING);
  }

  private long now() {
    return world.simulation.nanos();
  }
}
