package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.api.service.validation.Validation.Unjudged;
import dev.sorcha.peer.api.service.validation.Validation.Verdict;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The validators of a life with {@link Mode#VALIDATORS}, their outages, and the forgeries that
 * applications submit. A validating node may store and send only envelopes and what its own
 * validator has accepted. {@link Audit} demands every valid transaction of it, as of any node.
 */
final class Validators {
  private static final int TICKS_PER_FORGERY = 20;
  private static final int TICKS_PER_OUTAGE = 120;
  private static final Duration HEARTBEAT = Duration.ofSeconds(1);

  private final World world;
  private final Set<Map.Entry<Node, Tracked>> accepted = new HashSet<>();

  Validators(World world) {
    this.world = world;
  }

  void onStarting(NodeRun run) {
    run.engine.validation().ifPresent(queue -> new Validator(run, queue).beat());
  }

  /** One application, which needs some milliseconds for a batch. */
  private final class Validator {
    private final NodeRun run;
    private final Validation queue;
    private boolean isBusy;

    Validator(NodeRun run, Validation queue) {
      this.run = run;
      this.queue = queue;
    }

    void beat() {
      if (!isBusy) {
        call(List.of());
      }
      run.after(HEARTBEAT, this::beat);
    }

    /** An outage takes the verdicts that the validator has yet to send. */
    private void call(List<Verdict> verdicts) {
      isBusy = false;
      if (run.node.isValidatorDown) {
        return;
      }
      List<Unjudged> batch = queue.exchange(verdicts, world.random.nextInt(1, 64));
      if (batch.isEmpty()) {
        var _ = queue.whenWaiting().thenRun(this::wake);
      } else {
        List<Verdict> next = batch.stream().flatMap(it -> judge(it).stream()).toList();
        callSoon(next);
      }
    }

    private void wake() {
      if (!isBusy) {
        callSoon(List.of());
      }
    }

    private void callSoon(List<Verdict> verdicts) {
      isBusy = true;
      run.after(Duration.ofMillis(world.random.nextInt(1, 20)), () -> call(verdicts));
    }

    /** Now and then it gives no verdict, so that the transaction must come again. */
    private Optional<Verdict> judge(Unjudged waiting) {
      Optional<byte[]> bytes =
          waiting.body().map(it -> it.bytes()).or(() -> queue.largeBody(waiting.id()));
      if (bytes.isEmpty() || world.random.nextInt(50) == 0) {
        return Optional.empty();
      }
      Tracked tracked = world.ledger.tracked(TxId.hash(bytes.get()));
      if (tracked.isForged) {
        world.transcript.reachedIf(!waiting.isSubmitted(), Situation.FORGERY_FROM_A_PEER);
        return Optional.of(Verdict.invalid(waiting.id(), "forged"));
      }
      accepted.add(Map.entry(run.node, tracked));
      return Optional.of(Verdict.valid(waiting.id()));
    }
  }

  /** One step of a drawn life. */
  void tick(Lifetime lifetime, boolean maySubmit) {
    if (!world.scenario.has(Mode.VALIDATORS)) {
      return;
    }
    for (NodeRun run : world.runningFullMembers()) {
      if (maySubmit && world.random.nextInt(TICKS_PER_FORGERY) == 0) {
        lifetime.workload.submitForgery(run);
      }
      if (world.scenario.validates(run.node)
          && run.node.isHealthy()
          && world.random.nextInt(TICKS_PER_OUTAGE) == 0) {
        lifetime.faults.stopValidator(run);
      }
    }
  }

  void onAnswered(Node node, Tracked tracked, Report.OfSubmission answer) {
    if (answer instanceof Report.Refused refused) {
      world.transcript.reachedIf(
          refused.code() == Report.Refusal.VALIDATOR_ABSENT, Situation.VALIDATOR_ABSENT);
      if (refused.code() == Report.Refusal.INVALID && !tracked.isForged) {
        world.transcript.violated(Promise.ONLY_FORGERIES_STAY_OUT, "%s refuses %s", node, tracked);
      }
    }
  }

  void onSent(Node node, Frame frame) {
    if (world.scenario.validates(node)) {
      Stream<TxId> stored = frame instanceof Frame.Stored it ? it.ids().stream() : Stream.empty();
      Stream.concat(Leaves.idsIn(frame), stored).forEach(id -> requireAccepted(node, id, "sends"));
    }
  }

  void requireAccepted(Node node, TxId id, String action) {
    Tracked tracked = world.ledger.tracked(id);
    if (world.scenario.validates(node)
        && tracked.topic.isEmpty()
        && !accepted.contains(Map.entry(node, tracked))) {
      world.transcript.violated(
          Promise.ONLY_FORGERIES_STAY_OUT,
          "%s %s %s, which its validator has not accepted",
          node,
          action,
          tracked);
    }
  }
}
