package dev.sorcha.peer.core.trace;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Traces a transaction across linked peers. An operator's question goes to each of them once. They
 * answer whether they have it, and if they share their receive times, when and from whom. No peer
 * forwards a question, so the cost is one answer per peer.
 *
 * <p>Each answer contains its sender's clock, which is compared with the midpoint between question
 * and answer. Times are converted to this node's clock, exact to half a round trip.
 */
public final class Traces {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final TraceConfig config;

  /** Oldest first. */
  private final LinkedHashMap<TxId, Arrival> arrivals = new LinkedHashMap<>();

  /** The validator's reasons, oldest first. */
  private final LinkedHashMap<TxId, String> rejections = new LinkedHashMap<>();

  private final LinkedHashMap<Long, Question> open = new LinkedHashMap<>();
  private long lastNumber;

  /** Answers to each peer within the current second. */
  private final LinkedHashMap<PeerId, Integer> answered = new LinkedHashMap<>();

  private int askedThisSecond;
  private Instant second = Instant.MIN;

  /**
   * @param from the sender; empty for a submission at this node
   */
  private record Arrival(Instant at, Optional<PeerId> from) {}

  private record Question(
      TxId id,
      Instant askedAt,
      LinkedHashSet<PeerId> waiting,
      List<Report.Hop> hops,
      List<PeerId> absentLeaves,
      ReplyTo<Report.Traced> replyTo) {

    Report.Traced soFar() {
      return new Report.Traced(id, hops, List.copyOf(waiting), absentLeaves, true);
    }
  }

  public Traces(TraceConfig config) {
    this.config = config;
  }

  /** Notes arrivals, from the events of a finished step. */
  public void onStepped(List<Effect> written, Instant now) {
    if (!config.shares()) {
      return;
    }
    for (Effect effect : written) {
      if (effect instanceof Effect.Publish(NodeEvent.Accepted accepted)) {
        keep(accepted.id(), new Arrival(now, Optional.empty()));
      } else if (effect instanceof Effect.Publish(NodeEvent.Learned learned)) {
        keep(learned.id(), new Arrival(now, Optional.of(learned.from())));
      }
    }
  }

  private void keep(TxId id, Arrival arrival) {
    if (arrivals.putIfAbsent(id, arrival) == null && arrivals.size() > config.maxKept()) {
      arrivals.pollFirstEntry();
    }
  }

  /** The validator has rejected a transaction. */
  public void onRejected(TxId id, String reason) {
    rejections.putLast(id, reason);
    if (rejections.size() > config.maxKept()) {
      rejections.pollFirstEntry();
    }
  }

  /** Returns the reason of a recent rejection, or an empty text. */
  public String rejectionOf(TxId id) {
    return rejections.getOrDefault(id, "");
  }

  /**
   * An operator asks which peers have a transaction.
   *
   * @param peers peers that can be asked
   * @param absentLeaves leaves that would be asked if they were linked
   */
  public void onAsked(
      TxId id,
      List<PeerId> peers,
      List<PeerId> absentLeaves,
      ReplyTo<Report.Traced> replyTo,
      Instant now,
      Effects out) {
    beginSecond(now);
    if (peers.isEmpty()
        || open.size() >= config.maxOpen()
        || 2 * askedThisSecond >= config.maxAnswers()) {
      out.tell(replyTo, new Report.Traced(id, List.of(), peers, absentLeaves, peers.isEmpty()));
      return;
    }
    askedThisSecond++;
    LinkedHashSet<PeerId> asked = new LinkedHashSet<>();
    peers.stream().limit(config.maxAsked()).forEach(asked::add);
    long number = ++lastNumber;
    open.put(number, new Question(id, now, asked, new ArrayList<>(), absentLeaves, replyTo));
    asked.forEach(peer -> out.send(peer, new Frame.Trace.Ask(id)));
    out.schedule(config.patience(), new Timer.TraceExpired(number));
  }

  /** Counts a peer's question, and returns whether it is within the limit. */
  public boolean mayAnswer(PeerId peer, Instant now) {
    beginSecond(now);
    return answered.merge(peer, 1, Integer::sum) <= config.maxAnswers();
  }

  private void beginSecond(Instant now) {
    if (!now.isBefore(second.plus(SECOND))) {
      second = now;
      answered.clear();
      askedThisSecond = 0;
    }
  }

  /** Answers that a verified copy is here, with its arrival if that is remembered. */
  public void tellHeld(PeerId peer, TxId id, Instant now, Effects out) {
    Arrival arrival = arrivals.get(id);
    if (arrival == null) {
      tell(peer, id, HopState.FORGOTTEN, "", now, out);
    } else {
      out.send(peer, new Frame.Trace.Told(id, HopState.HELD, arrival.at(), now, arrival.from()));
    }
  }

  /** Answers without a time or a sender. */
  public void tell(PeerId peer, TxId id, HopState state, String reason, Instant now, Effects out) {
    out.send(peer, new Frame.Trace.Told(id, state, now, now, Optional.empty(), reason));
  }

  /** A peer answers; unrequested answers are ignored. */
  public void onTold(PeerId from, Frame.Trace.Told told, Instant now, Effects out) {
    List<Long> done = new ArrayList<>();
    open.forEach((number, question) -> {
      if (question.id().equals(told.id()) && question.waiting().remove(from)) {
        question.hops().add(hop(from, told, question.askedAt(), now));
        if (question.waiting().isEmpty()) {
          done.add(number);
        }
      }
    });
    done.forEach(number -> finish(number, out));
  }

  private static Report.Hop hop(PeerId from, Frame.Trace.Told told, Instant askedAt, Instant now) {
    Duration half = Duration.between(askedAt, now).dividedBy(2);
    Duration ahead = Duration.between(askedAt.plus(half), told.now());
    return told.state() == HopState.HELD
        ? new Report.Hop(
            from, told.state(), Optional.of(told.at().minus(ahead)), half, told.from(), "")
        : new Report.Hop(
            from, told.state(), Optional.empty(), half, Optional.empty(), told.reason());
  }

  /** The time for answers is over. */
  public void onExpired(long number, Effects out) {
    finish(number, out);
  }

  private void finish(long number, Effects out) {
    Question question = open.remove(number);
    if (question != null) {
      out.tell(question.replyTo(), question.soFar());
    }
  }
}
