package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.core.PeerCore;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Runs the real core behind a mailbox, with a real store, no peers, and a clock that stands still.
 * A test can answer any kind of question in the core's place.
 */
public final class ScriptedCore implements AutoCloseable {

  /** The core's time. */
  private static final Instant NOW = Instant.ofEpochMilli(5_000);

  private final Mailbox mailbox;
  private final TransactionStore store;
  private final NodeConfig config;
  private final Map<Class<?>, Predicate<Input>> scripts = new ConcurrentHashMap<>();
  private PeerCore core;
  private volatile boolean isPaused;
  private volatile boolean isClosed;

  public ScriptedCore(Mailbox mailbox, TransactionStore store, NodeConfig config) {
    this.mailbox = mailbox;
    this.store = store;
    this.config = config;
    this.core = newCore();
    restart(StoredState.EMPTY);
    WorkerThread.own("scripted core", true).begin(mailbox.turns(), this::turn);
  }

  private PeerCore newCore() {
    return new PeerCore(config, new SplittableRandom(1));
  }

  /** Replaces the core by one that has loaded this state. */
  public void restart(StoredState state) {
    mailbox.put(new Input.Started(state, List.of()));
  }

  /** Answers all questions of one kind. */
  public <Q extends Input.Question> void answer(Class<Q> kind, Function<Q, Report> script) {
    answerSome(kind, script.andThen(Optional::of));
  }

  /** Answers some questions of one kind, and leaves the others to the core. */
  public <Q extends Input.Question> void answerSome(
      Class<Q> kind, Function<Q, Optional<Report>> script) {
    scripts.put(
        kind,
        input -> {
          Q question = kind.cast(input);
          Optional<Report> report = script.apply(question);
          report.ifPresent(it -> reply(question, it));
          return report.isPresent();
        });
  }

  /** Passes all questions of one kind to the test, which may {@link #reply} later or never. */
  public <Q extends Input.Question> void withhold(Class<Q> kind, Consumer<Q> test) {
    scripts.put(
        kind,
        input -> {
          test.accept(kind.cast(input));
          return true;
        });
  }

  public void reply(Input.Question question, Report report) {
    mailbox.answer(question.replyTo(), report);
  }

  /** Stops reading the mailbox and fills it, so that it refuses further questions. */
  public synchronized void overload() {
    isPaused = true;
    while (mailbox.waiting() < Mailbox.MAX_WAITING) {
      mailbox.put(new Input.BatchEnded());
    }
  }

  private synchronized long turn() {
    if (isClosed) {
      mailbox.close();
      return Worker.OVER;
    }
    if (!isPaused) {
      for (Mailbox.Mail mail = mailbox.poll(); mail != null; mail = mailbox.poll()) {
        Input input = mail.input();
        if (input instanceof Input.Started) {
          core = newCore();
        }
        if (input instanceof Input.SubmittedBatch batch
            && (scripts.containsKey(Input.Submitted.class)
                || scripts.containsKey(Input.CopiesAsked.class))) {
          split(batch);
        } else if (!scripts.getOrDefault(input.getClass(), _ -> false).test(input)) {
          step(input);
        }
      }
      step(new Input.BatchEnded());
    }
    return Duration.ofMinutes(1).toNanos();
  }

  /** Asks a batch as single questions, so that the scripts for those apply to it, too. */
  private void split(Input.SubmittedBatch batch) {
    List<CompletableFuture<Report.OfSubmission>> outcomes = new ArrayList<>();
    List<CompletableFuture<Report.Copies>> copies = new ArrayList<>();
    for (Transaction it : batch.transactions()) {
      outcomes.add(mailbox.ask(to -> new Input.Submitted(it, batch.application(), to)));
      if (batch.copies() > 0) {
        copies.add(
            mailbox.ask(to ->
                new Input.CopiesAsked(
                    it.id(), batch.copies(), batch.strict(), batch.copyTimeout(), to, "")));
      }
    }
    var _ =
        allOf(outcomes)
            .thenAcceptBoth(allOf(copies), (a, b) -> reply(batch, new Report.Batch(a, b)));
  }

  private static <T> CompletableFuture<List<T>> allOf(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }

  /** Only bodies are saved, because a test may have invented the rest of the core's state. */
  private void step(Input input) {
    for (Effect effect : core.step(input, NOW)) {
      if (effect instanceof Effect.Tell(var replyTo, var report)) {
        mailbox.answer(replyTo, report);
      } else if (effect instanceof Effect.Save(Change.OfBody body)) {
        store.save(body);
      } else if (effect instanceof Effect.CheckStored(var ids)) {
        store.loader().checkStored(ids);
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    mailbox.turns().wake();
  }
}
