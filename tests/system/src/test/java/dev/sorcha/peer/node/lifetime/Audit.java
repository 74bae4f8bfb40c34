package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the promises that take time, after all faults have ended and the network has settled. */
final class Audit {
  /** Nodes tell each other ages, which the time in transit makes inexact. */
  private static final Duration DATING_ERROR = Duration.ofSeconds(2);

  private final World world;
  private final Transcript transcript;
  private final List<Application> applications;

  Audit(World world, List<Application> applications) {
    this.world = world;
    this.transcript = world.transcript;
    this.applications = applications;
  }

  void run() {
    for (NodeRun run : world.running()) {
      run.checkInvariants();
      checkOutbox(run);
      checkBytes(run);
    }
    world.recoveryCheck.audit();
    for (NodeRun run : world.running()) {
      Map<Tracked, Cause> lacking = checkLog(run.node);
      checkStatus(run, lacking);
      applications.stream()
          .filter(it -> it.node == run.node)
          .forEach(it -> checkComplete(it, lacking));
    }
  }

  private void checkOutbox(NodeRun run) {
    Node node = run.node;
    List<Report.WaitingRow> waiting = run.outbox(1_000);
    if (!waiting.isEmpty() && !world.ledger.isSoleHub(node)) {
      transcript.violated(
          Promise.OUTBOX_DRAINS,
          "%d wait on %s, first %s",
          waiting.size(),
          node,
          waiting.getFirst());
    }
    Set<TxId> kept = new HashSet<>();
    run.deadLetters(1_000).stream()
        .filter(it -> world.ledger.tracked(it.id()).wasDeadLetter)
        .forEach(it -> kept.add(it.id()));
    waiting.forEach(it -> kept.add(it.id()));
    for (Tracked tracked : world.ledger.all) {
      if (!kept.contains(tracked.id())
          && tracked.pending.remove(node) != null
          && !node.history.destroyedAt.containsKey(tracked.id())) {
        transcript.violated(
            Promise.OUTBOX_KEEPS,
            "%s has accepted %s, and has neither kept nor released it",
            node,
            tracked);
      }
    }
  }

  /** A node has the bytes of all that it has not pruned, and an archive node prunes nothing. */
  private void checkBytes(NodeRun run) {
    Node node = run.node;
    long first = node.isArchive ? 0 : run.store.firstSequence();
    for (NodeHistory.Entry entry : node.history.standing()) {
      Tracked tracked = entry.tracked;
      if (entry.sequence < first || node.holds(tracked.id())) {
        continue;
      }
      if (!node.history.destroyedAt.containsKey(tracked.id())) {
        transcript.violated(
            node.isArchive ? Promise.ARCHIVE_KEEPS : Promise.ACCEPTED_IS_STORED,
            "%s has lost the bytes of %d, %s",
            node,
            entry.sequence,
            tracked);
      } else if (!node.history.unlisted.contains(tracked.id())
          && world.nodes.stream()
              .filter(it -> !it.isLeaf)
              .filter(it ->
                  (world.scenario.mustLink(it, node) && it.hasRouteTo(node))
                      || world.network.areLinked(it, node, Scenario.READER_WAIT))
              .anyMatch(it -> it.holds(tracked.id()))) {
        transcript.violated(
            Promise.DAMAGE_IS_REPAIRED,
            "%s still lacks %d, %s, which a peer has",
            node,
            entry.sequence,
            tracked);
      } else if (run.store.status().awaitingRepair() == 0
          && run.store.gaps().blocking(entry.sequence - 1, entry.sequence + 1).isEmpty()) {
        transcript.violated(
            Promise.DAMAGE_IS_REPAIRED,
            "%s does not report the loss of %d, %s",
            node,
            entry.sequence,
            tracked);
      }
    }
  }

  /** Returns what a node lacks of the history that it asks for, with the cause of each. */
  private Map<Tracked, Cause> checkLog(Node node) {
    Map<Tracked, Cause> lacking = new LinkedHashMap<>();
    long wantedFrom =
        node.isArchive || node.wantsHistory
            ? 0
            : Math.max(
                0,
                node.history.joinedAt
                    - world
                        .scenario
                        .ownAge()
                        .multipliedBy(node.retentionFactor)
                        .minus(DATING_ERROR)
                        .toNanos());
    for (Tracked tracked : world.ledger.all) {
      if (tracked.acceptedAt >= wantedFrom
          && node.isOwed(tracked)
          && !node.history.hasStanding(tracked)) {
        world
            .lossCauses
            .of(node, tracked)
            .ifPresentOrElse(
                it -> lacking.put(tracked, it),
                () ->
                    transcript.violated(
                        Promise.AVAILABLE_IS_FETCHED,
                        "%s lacks %s; %s",
                        node,
                        tracked,
                        world.lossCauses.describe(node, tracked)));
      }
    }
    return lacking;
  }

  /** Checks the facts behind "healthy" and "0 behind". */
  private void checkStatus(NodeRun run, Map<Tracked, Cause> lacking) {
    Node node = run.node;
    var status = run.catchingUp();
    boolean looksComplete =
        status.losses().isEmpty()
            && status.backlog().isEmpty()
            && run.store.gaps().all().stream()
                .allMatch(it -> world.scenario.isPrivate() && it.gap().cause() == Gap.Cause.ABSENT);
    lacking.forEach((tracked, cause) -> {
      if (looksComplete
          && tracked.acceptedAt >= node.history.joinedAt
          && needsWarning(tracked, cause)) {
        transcript.violated(
            Promise.STATUS_IS_TRUE,
            "%s shows no loss, but lacks %s; %s",
            node,
            tracked,
            world.lossCauses.describe(node, tracked));
      }
    });
    for (Node reader : world.nodes) {
      if (!reader.isLeaf
          && !node.isLeaf
          && world.network.areLinked(reader, node, Scenario.READER_WAIT)) {
        world.cursorCheck.check(reader, node, status.readers().getOrDefault(reader.id, 0L));
      }
    }
  }

  private boolean needsWarning(Tracked tracked, Cause cause) {
    return cause != Cause.DEAD_LETTER
        && cause != Cause.AWAITS_A_LOST_ORIGIN
        && cause != Cause.RIGHT_TO_PUBLISH_WITHDRAWN
        && !isDestroyedAtItsOrigin(tracked)
        && !(world.transcript.tolerates(Leniency.SILENT_GAPS_AMONG_STRANGERS)
            && !world.scenario.isPrivate()
            && world.scenario.has(Mode.ABOVE_MESH_LIMIT));
  }

  private void checkComplete(Application application, Map<Tracked, Cause> lacking) {
    Node node = application.node;
    if (!application.isUpToDate()) {
      transcript.violated(
          Promise.CURSOR_CONTINUES,
          "%s does not reach %d",
          application,
          node.history.lastSequence());
      return;
    }
    for (Tracked tracked : world.ledger.all) {
      if (tracked.acceptedAt >= node.history.joinedAt && node.isOwed(tracked)) {
        Optional<Cause> cause =
            application.has(tracked)
                ? application.causeOfRepeat(tracked)
                : checkMissed(application, tracked, Optional.ofNullable(lacking.get(tracked)));
        cause.ifPresentOrElse(
            it -> transcript.excuses.excused(Excuses.Kind.TRANSACTIONS, application, tracked, it),
            () -> transcript.excuses.delivered(Excuses.Kind.TRANSACTIONS, application, tracked));
      }
    }
  }

  /** What an application misses needs both a cause and a warning. Returns the cause. */
  private Optional<Cause> checkMissed(
      Application application, Tracked tracked, Optional<Cause> ofNode) {
    Node node = application.node;
    Optional<Cause> cause =
        ofNode.or(() ->
            Optional.ofNullable(node.history.latest.get(tracked.id()))
                .flatMap(application::causeOfSkipping));
    if (cause.isEmpty()
        || (needsWarning(tracked, cause.get()) && !application.hasOrWasWarned(tracked))) {
      transcript.violated(
          Promise.REACHES_EVERYONE,
          "%s never gets %s, and has no %s; %s",
          application,
          tracked,
          cause.isEmpty() ? "cause" : "warning",
          world.lossCauses.describe(node, tracked));
    }
    return cause;
  }

  /**
   * Whether faults have destroyed every copy. The applications of those nodes are checked alone.
   */
  private boolean isDestroyedAtItsOrigin(Tracked tracked) {
    return world.nodes.stream()
        .allMatch(node -> {
          NodeHistory.Entry entry = node.history.latest.get(tracked.id());
          // No hub reads the log of a leaf, so none learns of a loss from it.
          return entry == null
              || node.isLeaf
              || entry.isUndone
              || node.history.destroyedAt.containsKey(tracked.id());
        });
  }
}
