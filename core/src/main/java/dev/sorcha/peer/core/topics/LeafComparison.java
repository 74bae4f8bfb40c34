package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * One comparison of a hub with a leaf's strands of one origin, page by page.
 *
 * <pre>
 *   SUMMARISE ─► CHECK ─► READ_LOGS ─► CHECK ─► FETCH ─► REPORT ─► the next page, or DONE
 * </pre>
 *
 * <p>A page ends as soon as nothing of it is lacking. A step begins only at a tick, so no answer of
 * the leaf can cause more than one question and one task for the index in a second.
 *
 * <p>The leaf's own strands must rest before they are fetched, because its outbox may be delivering
 * them. With priority topics, a first pass fetches only their small envelopes, even during a
 * backlog. It reports nothing, because the ordinary pass then covers all strands.
 */
final class LeafComparison {

  /** The largest answer takes 3 s on the slowest line, but the leaf's index may be busy. */
  static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(2);

  /** On a thin line, the bursts of a backlog arrive several seconds apart. */
  private static final Duration MAX_BURST_PAUSE = Duration.ofSeconds(10);

  enum Step {
    SUMMARISE,
    CHECK,
    READ_LOGS,
    FETCH,
    REPORT,
    DONE,
    /** The leaf may have more, so the comparison must be repeated. */
    FAILED
  }

  private record OpenQuestion(Frame.History.Compare frame, Instant dueAt) {}

  private record NextOffer(Comparison.Lack lack, long after) {}

  private final PeerId leaf;
  private final Optional<PeerId> origin;
  private final LeafComparisons.Hub hub;
  private final LongSupplier questionNumbers;
  private final PriorityTopics priority;
  private boolean isPriorityPass;
  private boolean hasDifferences;
  private Step step = Step.SUMMARISE;
  private Optional<OpenQuestion> open = Optional.empty();

  private String nextPageAfter = "";
  private Optional<List<PeerId>> receivedOrigins = Optional.empty();
  private List<Comparison.Target> targets = List.of();
  private Optional<Comparison.Lacks> lacks = Optional.empty();
  private OptionalInstant arrivingUntil = OptionalInstant.NONE;
  private OptionalInstant unchangedSince = OptionalInstant.NONE;
  private OptionalInstant indexedSince = OptionalInstant.NONE;
  private boolean hasReadLogs;

  /** For each topic, the newest end that the hub still lacked when its page ended. */
  private final Map<String, Comparison.End> undelivered = new LinkedHashMap<>();

  private final ArrayDeque<NextOffer> unasked = new ArrayDeque<>();

  /** The envelopes of the last offer that are neither stored nor known to be unobtainable. */
  private final Set<TxId> awaited = new LinkedHashSet<>();

  /** Those that the hub had at the offer. Later ones may displace their IDs from its memory. */
  private List<TxId> known = List.of();

  /**
   * @param origin empty for the strands of the leaf itself
   */
  LeafComparison(
      PeerId leaf, Optional<PeerId> origin, LeafComparisons.Hub hub, LongSupplier questionNumbers) {
    this.leaf = leaf;
    this.origin = origin;
    this.hub = hub;
    this.questionNumbers = questionNumbers;
    this.priority = origin.isEmpty() ? hub.priorityOf(leaf) : PriorityTopics.NONE;
    this.isPriorityPass = !priority.isEmpty();
  }

  Step step() {
    return step;
  }

  Optional<PeerId> origin() {
    return origin;
  }

  /** See {@link Comparison.Ends#origins}. */
  Optional<List<PeerId>> receivedOrigins() {
    return receivedOrigins;
  }

  /** What the leaf has in a topic beyond the hub; empty until that is known. */
  Optional<Witness> witnessFor(String topic) {
    return step == Step.DONE && undelivered.size() < Comparison.MAX_ENDS
        ? Optional.of(new Witness(leaf, Stream.ofNullable(undelivered.get(topic)).toList()))
        : Optional.empty();
  }

  boolean awaits(TxId id) {
    return awaited.contains(id);
  }

  /** Takes the next step, and returns its task for the index if it has one. */
  Optional<Comparison.Task> onTick(Instant now, Effects out) {
    if (open.isPresent()) {
      step = open.get().dueAt().isBefore(now) ? Step.FAILED : step;
      return Optional.empty();
    }
    if (step == Step.FETCH) {
      continueFetching(now, out);
    }
    return switch (step) {
      case SUMMARISE -> Optional.of(new Comparison.Summarise(origin, nextPageAfter));
      case CHECK, REPORT ->
          Optional.of(
              new Comparison.FindLacks(origin, targets, step == Step.REPORT, hub.firstStart()));
      case READ_LOGS, FETCH, DONE, FAILED -> Optional.empty();
    };
  }

  private void continueFetching(Instant now, Effects out) {
    awaited.removeIf(hub::isStored);
    known.stream().filter(id -> !hub.isFetching(id)).forEach(awaited::remove);
    if (!awaited.isEmpty()) {
      step = awaited.stream().anyMatch(hub::isFetching) ? step : Step.FAILED;
    } else if (!unasked.isEmpty()) {
      NextOffer next = unasked.remove();
      var limit = Optional.of(ageLimit(now));
      ask(new Comparison.AskOffer(origin, next.lack(), next.after(), limit), now, out);
    } else if (isPriorityPass) {
      endPage();
    } else {
      step = Step.REPORT;
    }
  }

  /**
   * The hub knows what it has had as far back as either its index or its memory of IDs goes. One
   * that has forgotten nothing still sends its time, so that the leaf can allow for a slow clock.
   */
  private Comparison.AgeLimit ageLimit(Instant now) {
    return new Comparison.AgeLimit(
        hub.memoryAge(now)
            .filter(_ -> !indexedSince.isAfter(now))
            .map(age -> Times.longer(age, Ages.of(indexedSince, now)))
            .orElse(Duration.between(Instant.EPOCH, now)),
        now);
  }

  private void ask(Comparison.Question question, Instant now, Effects out) {
    var frame = new Frame.History.Compare(questionNumbers.getAsLong(), question);
    open = Optional.of(new OpenQuestion(frame, now.plus(ANSWER_TIMEOUT)));
    out.send(leaf, frame);
  }

  void onResult(Comparison.Result result, Instant now, Effects out) {
    switch (result) {
      case Comparison.AskEnds question -> ask(question, now, out);
      case Comparison.Lacks found -> onLacks(found, now);
      case Comparison.Answer _ -> throw new AssertionError("only a leaf's index answers questions");
    }
  }

  private void onLacks(Comparison.Lacks found, Instant now) {
    // What the leaf's outbox or a member is still delivering needs no offer.
    boolean isUnchanged = lacks.filter(it -> it.lacks().equals(found.lacks())).isPresent();
    if (step == Step.CHECK && lacks.filter(it -> !held(it).equals(held(found))).isPresent()) {
      arrivingUntil = OptionalInstant.of(now.plus(MAX_BURST_PAUSE));
    }
    unchangedSince = isUnchanged ? unchangedSince : OptionalInstant.of(now);
    lacks = Optional.of(found);
    indexedSince = OptionalInstant.of(now.minus(found.indexAge()));
    if (found.lacks().isEmpty() || step == Step.REPORT) {
      endPage();
    } else if (origin.isPresent()
        || (isUnchanged && !arrivingUntil.isAfter(now) && !mayComeWithBacklog(now))) {
      step = hasReadLogs ? Step.FETCH : Step.READ_LOGS;
      unasked.clear();
      found.lacks().stream()
          .filter(lack -> maySupply(lack.end().topic()))
          .forEach(lack -> unasked.add(new NextOffer(lack, 0)));
    }
  }

  private boolean maySupply(String topic) {
    LeafRights rights = hub.rightsOf(leaf);
    return origin.isEmpty() ? rights.mayPublish(topic) : rights.mayReceive(topic);
  }

  /** The part of a result that arrivals change. The members' answers also move its start time. */
  private static List<List<Comparison.Range>> held(Comparison.Lacks found) {
    return found.lacks().stream().map(Comparison.Lack::unwanted).toList();
  }

  /** Hints bring the priority envelopes of an outbox early, so those that do not come are lost. */
  private boolean mayComeWithBacklog(Instant now) {
    return hub.awaitsBodiesOf(leaf, now)
        && (!isPriorityPass || unchangedSince.isAfter(now.minus(MAX_BURST_PAUSE)));
  }

  private void endPage() {
    for (Comparison.End end : lacks.map(Comparison.Lacks::undelivered).orElse(List.of())) {
      if (undelivered.size() < Comparison.MAX_ENDS) {
        undelivered.merge(
            end.topic(), end, (one, other) -> one.time() > other.time() ? one : other);
      }
    }
    lacks = Optional.empty();
    hasReadLogs = false;
    step = nextPageAfter.isEmpty() ? Step.DONE : Step.SUMMARISE;
    if (step == Step.DONE && isPriorityPass && hasDifferences) {
      isPriorityPass = false;
      step = Step.SUMMARISE;
    }
  }

  /** An answer counts only if it has the number and the kind of the open question. */
  void onAnswer(Frame.History.Compared frame, Instant now, Effects out) {
    if (open.isEmpty() || open.get().frame().number() != frame.number()) {
      return;
    }
    Comparison.Question question = open.get().frame().question();
    open = Optional.empty();
    if (question instanceof Comparison.AskEnds && frame.answer() instanceof Comparison.Ends page) {
      onEnds(page);
    } else if (question instanceof Comparison.AskOffer asked
        && frame.answer() instanceof Comparison.Offer offer) {
      if (offer.nextAfter() > 0) {
        unasked.addFirst(new NextOffer(asked.lack(), offer.nextAfter()));
      }
      List<Announcement> wanted =
          offer.envelopes().stream()
              .filter(it -> !isPriorityPass || it.sizeBytes() <= PriorityTopics.MAX_ENVELOPE_BYTES)
              .toList();
      awaited.addAll(hub.fetch(leaf, wanted, lacks.orElseThrow().hasDamage(), now, out));
      known = awaited.stream().filter(hub::isStored).toList();
    } else {
      step = Step.FAILED;
    }
  }

  private void onEnds(Comparison.Ends page) {
    nextPageAfter = page.nextAfter();
    receivedOrigins = page.origins();
    hasDifferences |= !page.ends().isEmpty();
    targets =
        page.ends().stream()
            .filter(end -> !isPriorityPass || priority.matches(end.topic()))
            .map(end -> new Comparison.Target(end, 0))
            .limit(origin.isEmpty() ? Comparison.MAX_STREAMS : Comparison.MAX_ENDS)
            .toList();
    step = Step.CHECK;
    if (targets.isEmpty()) {
      endPage();
    }
  }

  /** What the members are asked before their logs are read. */
  List<StrandMark> marks() {
    Comparison.Lacks found = lacks.orElseThrow();
    return found.lacks().stream()
        .map(Comparison.Lack::end)
        .map(end ->
            new StrandMark(
                found.origin(),
                end.topic(),
                end.epoch(),
                end.clockSetbacks(),
                end.time(),
                end.number()))
        .toList();
  }

  /**
   * @param passed the members' answer to each of the {@link #marks}; empty if the hub could not
   *     store what their logs had
   */
  void onLogsRead(Optional<List<Long>> passed) {
    if (passed.isEmpty()) {
      step = Step.FAILED;
      return;
    }
    List<Comparison.Lack> asked = lacks.orElseThrow().lacks();
    Map<Comparison.End, Long> answers = new LinkedHashMap<>();
    for (int i = 0; i < asked.size(); i++) {
      answers.put(asked.get(i).end(), passed.get().get(i));
    }
    // A received strand has several ends, and only one was asked about.
    targets =
        targets.stream()
            .map(Comparison.Target::end)
            .filter(end -> origin.isPresent() || answers.containsKey(end))
            .map(end -> new Comparison.Target(end, answers.getOrDefault(end, 0L)))
            .toList();
    hasReadLogs = true;
    step = Step.CHECK;
  }

  void onUnobtainable(TxId id) {
    awaited.remove(id);
  }
}
