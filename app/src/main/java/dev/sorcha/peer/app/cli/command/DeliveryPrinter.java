package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.http.EventStream;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.OutputPipe;
import dev.sorcha.peer.client.internal.FailedAttempt;
import dev.sorcha.peer.client.internal.Resumption;
import dev.sorcha.peer.client.internal.Resumption.Cursor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints a stream of deliveries until a count or a time is reached, and acknowledges them for a
 * named subscriber after they are written. The library's {@link Resumption} decides how it
 * continues after an interruption. An instance is used once.
 *
 * @param <T> the content of a delivery's event
 */
public final class DeliveryPrinter<T> {

  /** A stream that is silent for this long has no backlog. The time is a guess. */
  private static final Duration PAUSE = Duration.ofMillis(2);

  /** The longest wait for the acknowledgement at the end, if the node hangs. */
  private static final Duration LAST_CALL = Duration.ofSeconds(2);

  private final Console console;
  private final NodeOptions node;
  private final Source<T> source;
  private final @Nullable String subscriber;
  private final @Nullable Long after;
  private final @Nullable Long count;
  private final Gate gate;
  private final Resumption resumption;
  private final AtomicReference<@Nullable NodeClient> inUse = new AtomicReference<>();
  private final WrittenDeliveries written;

  /** Whether a signal or a closed output has ended the command. */
  private volatile boolean isStopped;

  private String startQuery = "";
  private long seen;
  private @Nullable Place lastShown;

  /** Where the first stream begins. */
  public sealed interface Start {

    record After(long sequence) implements Start {}

    /** The node finds the place from a parameter with a leading ampersand, or takes the newest. */
    record ChosenByNode(String parameter) implements Start {}
  }

  /** Identifies a delivery. After a rewind, the same cursor is a new delivery. */
  public record Place(Cursor cursor, long rewoundAt, boolean isRetry) {

    public static Place of(
        long sequence, String id, @Nullable Long rewoundAt, @Nullable Boolean retry) {
      return new Place(
          new Cursor(sequence, id),
          Objects.requireNonNullElse(rewoundAt, 0L),
          Boolean.TRUE.equals(retry));
    }
  }

  /**
   * What differs between transactions and messages. A method that is given an invalid event throws
   * an {@link IllegalArgumentException}.
   */
  public interface Source<T> {

    /** The type of the events that are deliveries. */
    String eventType();

    /** The query parameter for the ID at a cursor. */
    String idParameter();

    /** Returns the start of a reader without {@code --after}. */
    Start start(NodeClient client) throws CommandFailed, NodeUnreachable, ApiProblem;

    /**
     * Opens the stream.
     *
     * @param parameters say who reads and from where, each with a leading ampersand
     */
    EventStream open(NodeClient client, String parameters)
        throws CommandFailed, NodeUnreachable, ApiProblem;

    T parse(EventStream.Event event);

    Place placeOf(T delivery);

    void show(NodeClient client, T delivery) throws CommandFailed, NodeUnreachable, ApiProblem;

    /** Reports a gap that comes without a delivery. */
    void showGap(GapJson gap);

    /** Reports a notice in place of a message. */
    default void showWithheld(T notice) {}
  }

  /**
   * @param subscriber the name under which the node keeps the cursor, if it does
   * @param after the sequence after which to start, if it is known
   * @param count the number of deliveries after which to stop, if any
   * @param gate what the user accepts
   */
  public DeliveryPrinter(
      Console console,
      NodeOptions node,
      Source<T> source,
      @Nullable String subscriber,
      @Nullable Long after,
      @Nullable Long count,
      Gate gate) {
    this.gate = gate;
    this.console = console;
    this.node = node;
    this.source = source;
    this.subscriber = subscriber;
    this.after = after;
    this.count = count;
    this.written = new WrittenDeliveries(subscriber);
    this.resumption = new Resumption(subscriber != null, after != null);
  }

  /** Follows the stream and returns the exit code. */
  public int run(@Nullable Duration timeout)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    Thread timer = timeout == null ? null : startTimer(timeout);
    Thread reader = OutputPipe.whenClosed(this::stop);
    ExitDelay exit = new ExitDelay();
    if (subscriber != null) {
      exit.begin(this::stop, () -> {});
    }
    try {
      return follow();
    } finally {
      reader.interrupt();
      if (timer != null) {
        timer.interrupt();
      }
      acknowledgeRest();
      exit.end();
    }
  }

  /** Needs a new client, because the end of the command closes the one in use. */
  private void acknowledgeRest() {
    if (!written.needsAcknowledgement()) {
      return;
    }
    Thread timer = startTimer(LAST_CALL);
    try (NodeClient client = node.connect()) {
      inUse.set(client);
      written.acknowledge(client);
    } catch (CommandFailed | NodeUnreachable | ApiProblem _) {
      // The next reader gets these deliveries again.
    } finally {
      timer.interrupt();
    }
  }

  private void stop() {
    isStopped = true;
    end();
  }

  /** Closes the client at the end of the time, which interrupts a pending read. */
  private Thread startTimer(Duration time) {
    return Thread.ofVirtual()
        .start(() -> {
          try {
            Thread.sleep(time);
          } catch (InterruptedException notNeeded) {
            return;
          }
          end();
        });
  }

  private void end() {
    resumption.close();
    NodeClient client = inUse.get();
    if (client != null) {
      client.close();
    }
  }

  private int follow() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    while (!resumption.isClosed()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      try (NodeClient client = node.connect()) {
        inUse.set(client);
        // The time may have ended before this client existed.
        if (!resumption.isClosed() && read(client)) {
          return ExitCode.OK;
        }
      } catch (NodeUnreachable gone) {
        if (!resumption.hasConnected() && !resumption.isClosed()) {
          throw gone;
        }
      } catch (IOException lost) {
        // This is handled like the end of the stream.
      } catch (ApiProblem problem) {
        if (needsUser(problem) || !resumption.recover(problem.attempt(), new Notices())) {
          throw problem;
        }
        continue;
      }
      resumption.recover(FailedAttempt.NO_RESPONSE, new Notices());
    }
    return onTimeout();
  }

  /**
   * Unlike an application, a command exits if it cannot start, or at a defect, a full disk or a
   * loss that its user has not accepted.
   */
  private boolean needsUser(ApiProblem problem) {
    return !resumption.hasConnected()
        || (problem.code().equals("SUBSCRIBER_SUSPENDED") && !gate.accepts(Gate.Accept.LOSS))
        || (problem.status() >= 500 && problem.status() != 503 && !problem.isFromProxy());
  }

  private final class Notices implements Resumption.Listener {

    @Override
    public void onMoved() {
      console.say("'" + subscriber + "' was moved; continuing at its new position");
      written.onMoved();
    }

    @Override
    public void onSuspended() {
      console.say("'" + subscriber + "' was suspended; continuing when it is resumed");
    }

    @Override
    public void onInterrupted() {
      String where =
          subscriber == null
              ? "after " + resumption.cursor().map(Cursor::sequence).orElse(0L)
              : "as '" + subscriber + "'";
      console.say(
          "the connection to the node was lost; continuing " + where + " when the node is back");
    }
  }

  /** Reads one stream. Returns true if the command is done, and false if the stream has ended. */
  private boolean read(NodeClient client)
      throws IOException, CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    if (!resumption.hasConnected()) {
      startAt(after != null ? new Start.After(after) : source.start(client));
    }
    if (subscriber != null
        && resumption.mustCheckSubscriber()
        && client.lacksSubscriber(subscriber)) {
      console.say(Resumption.describeLoss(subscriber));
    }
    try (EventStream deliveries = source.open(client, parameters())) {
      if (subscriber == null && resumption.cursor().isEmpty()) {
        // Knowing the cursor before the first delivery, it misses nothing during a restart.
        deliveries.readInitialId().ifPresent(sequence -> startAt(new Start.After(sequence)));
      }
      resumption.onConnected();
      written.onNewStream();
      try {
        return print(client, deliveries);
      } catch (IllegalArgumentException malformed) {
        throw new CommandFailed(
            ExitCode.FAILED, "the node sent an invalid event: " + malformed.getMessage());
      } finally {
        deliveries.passedThrough().ifPresent(it -> resumption.advanceTo(new Cursor(it, "")));
      }
    }
  }

  private void startAt(Start start) {
    switch (start) {
      case Start.After(long sequence) -> {
        startQuery = "&after=" + sequence;
        resumption.advanceTo(new Cursor(sequence, ""));
      }
      case Start.ChosenByNode(String parameter) -> startQuery = parameter;
    }
  }

  private String parameters() {
    return (subscriber == null ? "" : "&subscriber=" + NodeClient.encoded(subscriber))
        + resumption
            .cursor()
            .map(at ->
                "&after="
                    + at.sequence()
                    + "&"
                    + source.idParameter()
                    + "="
                    + NodeClient.encoded(at.id()))
            .orElse(startQuery)
        + gate.accepted().stream()
            .sorted()
            .map(it -> "&accept=" + it.word())
            .collect(Collectors.joining());
  }

  private int onTimeout() {
    if (count == null || isStopped) {
      return ExitCode.OK;
    }
    console.say(seen + " of " + count + " arrived before the time-out");
    return ExitCode.TIMED_OUT;
  }

  private boolean print(NodeClient client, EventStream deliveries)
      throws IOException, CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    for (Optional<EventStream.Event> event = next(client, deliveries);
        event.isPresent();
        event = next(client, deliveries)) {
      switch (event.get().type()) {
        // The next deliveries were pruned during the read: the same refusal as at the start.
        case "lagged" -> throw ended(410, event.get());
        // Reconnecting would take the subscription back, and the two readers would alternate for
        // ever.
        case "taken" -> throw ended(409, event.get());
        case "removed" -> throw ended(404, event.get());
        case "moved" -> throw ended(409, event.get());
        case "gap" -> onGap(client, event.get().parse(GapJson.class).value());
        case "withheld" -> onWithheld(source.parse(event.get()));
        default -> {}
      }
      if (!event.get().type().equals(source.eventType())) {
        continue;
      }
      T delivery = source.parse(event.get());
      Place place = source.placeOf(delivery);
      if (!written.canWaitFor(place)) {
        written.acknowledge(client);
      }
      if (!written.contains(place)) {
        source.show(client, delivery);
        lastShown = place;
        seen++;
        resumption.onProgress();
      }
      if (console.out().checkError()) {
        // The delivery stays unacknowledged. Cli decides whether this is a failure.
        return true;
      }
      resumption.advanceTo(place.cursor());
      written.add(place);
      if (count != null && seen >= count && place.equals(lastShown)) {
        written.acknowledge(client);
        return true;
      }
    }
    return false;
  }

  /** Returns the next event. Unless a delivery follows at once, it first acknowledges. */
  private Optional<EventStream.Event> next(NodeClient client, EventStream deliveries)
      throws IOException, NodeUnreachable, ApiProblem, InterruptedException {
    if (!written.needsAcknowledgement()) {
      return deliveries.next();
    }
    Future<Optional<EventStream.Event>> read = deliveries.beginNext();
    try {
      if (!isDeliverySoon(read)) {
        written.acknowledge(client);
      }
      return read.get();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof IOException lost) {
        throw lost;
      }
      throw new IllegalStateException(failed);
    }
  }

  private boolean isDeliverySoon(Future<Optional<EventStream.Event>> read)
      throws InterruptedException {
    try {
      return read.get(PAUSE.toNanos(), TimeUnit.NANOSECONDS)
          .filter(event -> event.type().equals(source.eventType()))
          .isPresent();
    } catch (TimeoutException | ExecutionException _) {
      return false;
    }
  }

  private void onGap(NodeClient client, GapJson gap) throws NodeUnreachable, ApiProblem {
    source.showGap(gap);
    if (subscriber != null) {
      client.confirmGap(subscriber, gap.through());
    }
  }

  private void onWithheld(T notice) {
    source.showWithheld(notice);
    resumption.advanceTo(source.placeOf(notice).cursor());
  }

  private static ApiProblem ended(int status, EventStream.Event event) {
    return NodeClient.problem(status, event.data().getBytes(StandardCharsets.UTF_8), -1);
  }
}
