package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.base.worker.WorkerRunner;
import dev.sorcha.peer.core.PeerCore;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only worker that calls the core. Inputs come from a mailbox; effects go to a handler that
 * never waits.
 *
 * <p>A batch is the inputs that waited when the loop looked, up to about {@value #MAX_INPUTS}. An
 * input of its own ends the batch; the core then writes the lists it collected.
 *
 * <p>An exception from the core is a defect. The loop then logs the last inputs, calls {@code
 * crashed} and ends: a half-broken node is worse than none.
 */
public final class EventLoop implements AutoCloseable {

  /**
   * A node that is behind sends one message to each peer per batch, so longer batches make it
   * faster.
   */
  private static final int MAX_INPUTS = 2_048;

  /**
   * Longest sleep. Health checks doubt a loop after 10 s without a sign of {@link #silentNanos}.
   */
  private static final Duration BEAT = Duration.ofSeconds(4);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Logger log = LoggerFactory.getLogger(EventLoop.class);

  private final Mailbox mailbox;
  private final PeerCore core;
  private final EffectHandler handler;
  private final InputObserver observer;
  private final Consumer<Throwable> crashed;
  private final NodeClock clock;
  private final TimerQueue timers = new TimerQueue();
  private final FlightRecorder recorder = new FlightRecorder();
  private final WorkerRunner thread;

  /**
   * Whether the last batch sent something to the store, whose answer may arrive without waking this
   * thread.
   */
  private boolean saved;

  private volatile boolean running = true;
  private volatile long lastBeatNanos;

  /**
   * Does nothing before {@link #start}.
   *
   * @param thread the thread of all steps; nothing else of this node runs on it
   * @param crashed called once if the core throws
   */
  public EventLoop(
      WorkerRunner thread,
      NodeClock clock,
      Mailbox mailbox,
      PeerCore core,
      EffectHandler handler,
      InputObserver observer,
      Consumer<Throwable> crashed) {
    this.mailbox = mailbox;
    this.core = core;
    this.handler = handler;
    this.observer = observer;
    this.crashed = crashed;
    this.thread = thread;
    this.clock = clock;
    this.lastBeatNanos = clock.nanos();
  }

  /** Starts the loop. */
  public void start() {
    thread.begin(mailbox.turns(), this::turn);
  }

  /** Nanoseconds since the loop last ran, for a liveness probe. */
  public long silentNanos() {
    return clock.nanos() - lastBeatNanos;
  }

  /** Whether the loop runs: false before the start and after any kind of end. */
  public boolean isRunning() {
    return running && mailbox.turns().isWorking();
  }

  private long turn() {
    lastBeatNanos = clock.nanos();
    saved = false;
    // A loop that hangs or fails must not look idle.
    mailbox.setCoreIdle(false);
    try {
      batch();
    } catch (RuntimeException | Error bug) {
      log.error("the core has failed; the node stops. Last inputs, oldest first:");
      recorder.last().forEach(input -> log.error("  {}", input));
      log.error("cause", bug);
      running = false;
      crashed.accept(bug);
      return over();
    }
    if (!running) {
      return over();
    }
    mailbox.setCoreIdle(core.isIdle());
    long max = (saved ? Mailbox.LATER : BEAT).toNanos();
    return mailbox.isEmpty() ? timers.waitNanos(clock.nanos(), max) : 0;
  }

  private long over() {
    mailbox.close();
    return Worker.OVER;
  }

  private void batch() {
    int stepped = 0;
    Mailbox.Mail mail = mailbox.poll();
    while (mail != null) {
      step(mail.input());
      mail.following().forEach(this::step);
      mail.stepped().run();
      stepped += 1 + mail.following().size();
      mail = stepped < MAX_INPUTS ? mailbox.poll() : null;
    }
    long now = clock.nanos();
    while (timers.isDue(now)) {
      step(new Input.TimerFired(timers.next()));
      stepped++;
    }
    if (stepped > 0) {
      step(new Input.BatchEnded());
      handler.onBatchEnded();
    }
  }

  private void step(Input input) {
    recorder.record(input);
    long nanos = clock.nanos();
    List<Effect> effects = core.step(input, clock.instant(nanos));
    observer.stepped(input, effects);
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Schedule(var delay, var timer) -> timers.add(nanos + delay.toNanos(), timer);
        case Effect.Tell(var replyTo, var report) -> mailbox.answer(replyTo, report);
        case Effect.Respond(var replyTo, var response) -> mailbox.answer(replyTo, response);
        case Effect.ForAdapter work -> {
          saved |= work instanceof Effect.Save;
          handler.handle(work);
        }
      }
    }
  }

  /** Ends the loop after a last batch, and waits at most two seconds for it. */
  @Override
  public void close() {
    running = false;
    mailbox.turns().wake();
    try {
      mailbox.turns().join(TIMEOUT);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
