package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The applications that submit transactions, and the operator who imports them. */
final class Workload {
  private static final int WAIT_SECONDS = 3;
  private static final List<CopyWait> COPY_WAITS =
      List.of(
          CopyWait.ofCustody(WAIT_SECONDS),
          CopyWait.ofCopies(2, WAIT_SECONDS),
          CopyWait.ofCopies(3, WAIT_SECONDS));

  private static final int MAX_IMPORTED = 20;

  private final World world;
  private final Ledger ledger;

  Workload(World world) {
    this.world = world;
    this.ledger = world.ledger;
  }

  /** Submits new transactions to one running node. */
  void submit(int count) {
    List<NodeRun> running = world.runningFullMembers();
    if (!running.isEmpty()) {
      NodeRun run = world.pick(running);
      for (int i = 0; i < count; i++) {
        submit(
            run,
            create(world.random.nextInt(20, Scenario.MAX_BODY_BYTES)),
            world.random.nextInt(8) == 0);
      }
    }
  }

  /** Submits a new transaction without waiting for copies. */
  Tracked submitTo(NodeRun run) {
    Tracked tracked = create(world.random.nextInt(20, Scenario.MAX_BODY_BYTES));
    submit(run, tracked, false);
    return tracked;
  }

  void submitLarge(NodeRun run) {
    submitAbove(Frame.MAX_WHOLE, run);
  }

  /** Submits a transaction that is a little larger than a limit. */
  void submitAbove(int limitBytes, NodeRun run) {
    Tracked tracked = create(limitBytes + world.random.nextInt(1, 10_000));
    world.transcript.note("%s is given the large %s", run.node, tracked);
    submit(run, tracked, false);
  }

  /** Submits a forgery, which is sometimes large if the life has large bodies. */
  void submitForgery(NodeRun run) {
    boolean isLarge = world.scenario.has(Mode.LARGE_BODIES) && world.random.nextInt(16) == 0;
    Tracked tracked = create(isLarge ? Frame.MAX_WHOLE + 1 : Scenario.MAX_BODY_BYTES / 2);
    tracked.isForged = true;
    submit(run, tracked, world.random.nextBoolean());
  }

  private Tracked create(int size) {
    byte[] bytes = new byte[size];
    world.random.nextBytes(bytes);
    return ledger.track(Transaction.owning(bytes));
  }

  /** Submits some earlier transactions again: recent ones, damaged ones and any others. */
  void resubmit(NodeRun run) {
    List<Tracked> chosen = new ArrayList<>(damagedOn(run.node));
    for (int i = 0; i < 4 && !ledger.all.isEmpty(); i++) {
      int reach =
          world.random.nextBoolean()
              ? Math.min(ledger.all.size(), world.scenario.ids())
              : ledger.all.size();
      chosen.add(ledger.all.get(ledger.all.size() - 1 - world.random.nextInt(reach)));
    }
    chosen.removeIf(world.messaging::isKnownOnlyToItsPublisher);
    world.transcript.note("%s is given %s again", run.node, chosen);
    chosen.forEach(it -> submit(run, it, true));
  }

  private List<Tracked> damagedOn(Node node) {
    return ledger.all.reversed().stream()
        .filter(it -> node.history.destroyedAt.containsKey(it.id()))
        .limit(2)
        .toList();
  }

  private void submit(NodeRun run, Tracked tracked, boolean waitsForCopies) {
    Transaction transaction = tracked.transaction;
    ledger.submitted(run.node, tracked);
    CompletableFuture<Report.OfSubmission> answer;
    if (waitsForCopies && transaction.size() <= Frame.MAX_WHOLE) {
      answer = run.submitter.submitUrgently(transaction, "");
      CopyWait wait = world.pick(COPY_WAITS);
      when(
          run.submitter.copies(tracked.id(), wait, ""),
          copies -> ledger.copiesReported(run.node, tracked, wait, copies));
    } else {
      answer = run.submitter.submit(transaction, "");
    }
    when(answer, it -> ledger.answered(run.node, tracked, it));
    when(answer, it -> world.validators.onAnswered(run.node, tracked, it));
    when(answer, it -> world.backlogCheck.onAnswered(run, tracked, it, waitsForCopies));
  }

  /** Imports a run of small transactions that another node holds. */
  void importInto(NodeRun run) {
    Node source = world.pick(world.nodes);
    List<NodeHistory.Entry> log = source.history.standing();
    if (source == run.node || log.isEmpty()) {
      return;
    }
    List<Tracked> file =
        log.stream()
            .skip(world.random.nextInt(log.size()))
            .map(it -> it.tracked)
            .distinct()
            .filter(it ->
                it.acceptedAt >= 0
                    && it.transaction.size() <= Frame.MAX_WHOLE
                    && source.holds(it.id()))
            .limit(MAX_IMPORTED)
            .toList();
    if (file.isEmpty()) {
      return;
    }
    boolean isOffered =
        world.simulation.since(file.getFirst().acceptedAt).compareTo(world.scenario.ownAge()) < 0
            && file.stream()
                .allMatch(it -> ledger.all.size() - it.number < world.scenario.ids() / 4);
    world.transcript.note(
        "%s imports %d of %s from %s on, offered: %s",
        run.node, file.size(), source, file.getFirst(), isOffered);
    importInto(run, source, file, isOffered);
  }

  void importInto(NodeRun run, Node source, List<Tracked> file, boolean isOffered) {
    long newestAt = file.stream().mapToLong(it -> it.acceptedAt).max().orElseThrow();
    file.forEach(it -> run.node.history.givenAt.put(it.id(), world.simulation.nanos()));
    // Those that are here already keep their place in the log, so the others may push them out.
    List<Tracked> lacking =
        file.stream().filter(it -> !run.node.holds(it.id()) && !it.isForged).toList();
    when(
        run.engine.importBatch(
            file.stream().map(it -> it.transaction).toList(),
            source.id,
            isOffered ? Optional.empty() : Optional.of(Simulation.EPOCH.plusNanos(newestAt))),
        report -> {
          if (report.problem().isEmpty()) {
            lacking.forEach(it -> ledger.imported(run.node, it));
            world.messaging.indexOf(run.node).holes.onImported();
            run.topics.onImported();
          }
        });
  }

  /** Checks an answer when it comes. The future would swallow a failure of the check itself. */
  private <T> void when(CompletableFuture<T> answer, Consumer<T> check) {
    var _ =
        answer.thenAccept(value -> {
          try {
            check.accept(value);
          } catch (RuntimeException defect) {
            world.transcript.violated(Promise.NODES_WORK, "checking %s fails: %s", value, defect);
          }
        });
  }
}
