package dev.sorcha.peer.topics.ordering;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.IndexProgress;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.Wait;
import dev.sorcha.peer.topics.index.WaitingTable;
import dev.sorcha.peer.topics.order.HoleRule;
import dev.sorcha.peer.topics.order.HoleRule.Fact;
import dev.sorcha.peer.topics.order.HoleRule.Verdict;
import dev.sorcha.peer.topics.order.Uptime;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the facts about the first hole of each waiting strand, and lets {@link HoleRule} decide.
 *
 * <p>It judges only after the log has been indexed up to where it ended when the facts were taken,
 * so an envelope on this disk is never missing. Its cost follows the waits that are due.
 */
public final class HoleJudge {
  private static final Logger log = LoggerFactory.getLogger(HoleJudge.class);

  /** A pause of the process is no time in which anything could have arrived. */
  private static final long MAX_TICK_MILLIS = 2_000;

  /** Many waiting strands are reviewed less often, so that their backlog gets the time. */
  private static final long REVIEW_PAUSE_MILLIS_PER_STRAND = 10;

  private final TopicContext context;
  private final IndexTables tables;
  private final WaitingTable waiting;
  private final MessageOrder order;
  private final HoleInquiry inquiry;
  private final WaitingRoom room;
  private final ArrayDeque<HoleInquiry.Evidence> evidence = new ArrayDeque<>();

  /** The end of the log, and the time on the wall clock, when the index was opened. */
  private final long startSequence;

  private final long startMillis;

  private Neighbourhood around =
      new Neighbourhood(false, false, false, false, Set.of(), Set.of(), Set.of());

  /** For each linked member, whether it answers questions. */
  private final Map<PeerId, Boolean> answers = new HashMap<>();

  /** Whether a round of judging is due, and how far the log must be indexed before it. */
  private boolean isDue;

  private long needsIndexed;

  /** Whether a review found its timer stopped. Later ones might all fall into such moments, too. */
  private boolean awaitsUpToDate;

  private long rebuiltThrough;
  private long importedThrough;
  private Uptime now;

  public HoleJudge(
      TopicContext context,
      IndexTables tables,
      MessageOrder order,
      IndexProgress saved,
      Runnable onAnswered)
      throws StoreException {
    this.context = context;
    this.tables = tables;
    this.waiting = tables.waiting();
    this.order = order;
    this.inquiry = new HoleInquiry(context, waiting, order, onAnswered);
    this.room = new WaitingRoom(context.store(), tables);
    this.startSequence = context.store().lastSequence();
    this.startMillis = context.wallClock().millis();
    this.rebuiltThrough = saved.rebuiltThrough();
    this.importedThrough = saved.importedThrough();
    this.now = saved.uptime();
    waiting.planAll();
    planRound();
  }

  private void planRound() {
    isDue = true;
    needsIndexed = context.store().lastSequence();
  }

  /** Lets time pass. It stands still while nothing waits, so that an idle node writes nothing. */
  public void onTick(long elapsedMillis, long indexedThrough) throws StoreException {
    if (indexedThrough < rebuiltThrough) {
      // A rebuild takes time, and what arrives meanwhile may close its holes.
      planRound();
    }
    if (waiting.strands() == 0) {
      importedThrough = isDue ? importedThrough : 0;
      return;
    }
    lookAround();
    now = now.plus(Math.min(elapsedMillis, MAX_TICK_MILLIS), around.isUpToDate());
    if (!isDue) {
      planRound();
    }
  }

  private void lookAround() throws StoreException {
    Neighbourhood before = around;
    around = context.neighbours().now();
    answers.clear();
    around.unanswering().forEach(key -> answers.put(context.origins().apply(key).id(), false));
    around.answering().forEach(key -> answers.put(context.origins().apply(key).id(), true));
    importedThrough = around.hasLink() ? 0 : importedThrough;
    if ((around.hasLink() && !before.hasLink())
        || (before.awaitsArchive() && !around.awaitsArchive())
        || (awaitsUpToDate && around.isUpToDate())) {
      awaitsUpToDate = false;
      waiting.planAll();
    }
  }

  public void onImported() throws StoreException {
    planRound();
    importedThrough = needsIndexed;
    lookAround();
    waiting.planAll();
  }

  /**
   * An operator ends some waits for the envelopes up to a sequence. Returns the number of their
   * messages.
   */
  public long release(MessageSelection selection, Optional<PeerId> origin, long through)
      throws StoreException {
    planRound();
    return waiting.release(selection, origin, Math.min(through, needsIndexed));
  }

  /** Takes in answers, and protects envelopes from pruning. Returns whether more is to be done. */
  public boolean prepare() throws StoreException {
    boolean hasMore = room.protect();
    if (evidence.addAll(inquiry.takeEvidence()) || (!isDue && room.crowding().isPresent())) {
      planRound();
    }
    return hasMore;
  }

  public boolean isDue(long indexedThrough) {
    return isDue && indexedThrough >= needsIndexed;
  }

  /** Judges one hole. What an earlier step has freed must have been delivered. */
  public void step() throws StoreException {
    if (!evidence.isEmpty()) {
      Optional<Wait> wait = waiting.of(evidence.element().strand());
      if (wait.isEmpty() || !judge(wait.get(), Optional.of(evidence.element()), Set.of())) {
        evidence.remove();
      }
      return;
    }
    List<Wait> due = waiting.dueForReview(now, 1);
    if (!due.isEmpty()) {
      var _ = judge(due.getFirst(), Optional.empty(), Set.of());
      return;
    }
    rebuiltThrough = 0;
    var _ = room.protect();
    if (room.crowding().isPresent()) {
      var _ =
          judge(
              waiting.of(room.crowding().get()).orElseThrow(),
              Optional.empty(),
              Set.of(Fact.NO_ROOM));
      return;
    }
    isDue = false;
    if (around.isPrivate()) {
      inquiry.ask(now);
    }
  }

  /** Gives up one hole in topics that a lost index had delivered this far, if there is one. */
  public boolean releaseAsBefore(TopicFilter topics) throws StoreException {
    List<Wait> first = waiting.longest(new MessageSelection(topics, false), 1);
    return !first.isEmpty()
        && judge(first.getFirst(), Optional.empty(), Set.of(Fact.DELIVERED_BY_LOST_INDEX));
  }

  /** Returns whether an envelope was released. */
  private boolean judge(Wait wait, Optional<HoleInquiry.Evidence> shown, Set<Fact> given)
      throws StoreException {
    VerifiedEnvelope first = order.firstOf(wait);
    Set<Fact> facts = EnumSet.noneOf(Fact.class);
    long waitLeft =
        context.maxWait().toMillis() - (now.runningMillis() - first.verifiedAt().runningMillis());
    long timerFrom = timerFrom(wait, first);
    long timerLeft = timerLeft(first, timerFrom);
    note(facts, Fact.PASSED_BY_NEIGHBOUR, shown.filter(it -> it.showsPassed(first)).isPresent());
    note(facts, Fact.LOGS_READ, shown.filter(it -> first.sequence() <= it.askedAt()).isPresent());
    note(facts, Fact.NO_ORIGIN, inquiry.hasNoOrigin(wait.strand()));
    note(facts, Fact.AWAITS_ARCHIVE, awaitsArchive(first));
    note(
        facts,
        Fact.IMPORTED_OFFLINE,
        first.sequence() <= importedThrough && !isLinkedLeaf(wait.strand().origin()));
    facts.addAll(given);
    note(facts, Fact.RELEASED_BY_OPERATOR, first.sequence() <= wait.releasedThrough());
    note(facts, Fact.MAX_WAIT_OVER, waitLeft <= 0);
    note(facts, Fact.OLDEST_AFTER_REBUILD, isOldestAfterRebuild(first));
    note(facts, Fact.LOCAL_AFTER_REBUILD, first.sequence() <= rebuiltThrough && isLocal(first));
    note(facts, Fact.NOBODY_TO_ASK, timerLeft <= 0 && around.isUpToDate());

    Verdict verdict = HoleRule.decide(facts);
    if (verdict == Verdict.WAIT && !order.isReady(first)) {
      long pause = Math.min(waitLeft, reviewPauseMillis(wait));
      pause = around.isUpToDate() && timerLeft > 0 ? Math.min(pause, timerLeft) : pause;
      awaitsUpToDate |= timerFrom != Wait.NO_TIMER && !around.isUpToDate();
      waiting.planReview(wait, now.runningMillis() + pause, timerFrom);
      return false;
    }
    log.debug("{} is released: {}", first.header(), verdict);
    waiting.planQuestion(wait, now.runningMillis());
    order.release(wait, first, verdict == Verdict.REBUILT);
    return true;
  }

  private long reviewPauseMillis(Wait wait) {
    long least =
        Math.min(REVIEW_PAUSE_MILLIS_PER_STRAND * waiting.strands(), HoleRule.TIMEOUT.toMillis());
    return Math.max(least, inquiry.pauseMillis(wait, now));
  }

  private static void note(Set<Fact> facts, Fact fact, boolean holds) {
    if (holds) {
      facts.add(fact);
    }
  }

  private boolean isLinkedLeaf(PeerId origin) {
    return around.leaves().stream()
        .anyMatch(key -> context.origins().apply(key).id().equals(origin));
  }

  private boolean awaitsArchive(VerifiedEnvelope first) {
    return around.awaitsArchive() && order.followsEarlierHistory(first);
  }

  /**
   * Whether this node has just published an envelope, so that nothing older can be on its way.
   * During a rebuild, the rest of the log may still have its predecessors. After a restore, an
   * application or an import can bring back those of an earlier run in any order.
   */
  public boolean isJustPublished(VerifiedEnvelope envelope) {
    boolean hasReturned =
        envelope.sequence() > startSequence && envelope.header().time() < startMillis;
    return isLocal(envelope) && envelope.sequence() > rebuiltThrough && !hasReturned;
  }

  /** Whether an envelope is this member's, and was submitted on this node. */
  private boolean isLocal(VerifiedEnvelope envelope) {
    return envelope.row().from().isEmpty() && envelope.strand().origin().equals(context.ownId());
  }

  private boolean isOldestAfterRebuild(VerifiedEnvelope first) throws StoreException {
    return first.sequence() <= rebuiltThrough
        && (context.store().firstSequence() > 1 || order.followsEarlierHistory(first))
        && order.isFirstOfStrand(first);
  }

  /** Knowledge travels the way that the envelope came, and a node that does not answer ends it. */
  private boolean hasNobodyToAsk(VerifiedEnvelope first) {
    if (!around.isPrivate() || !first.strand().isTrusted()) {
      return true;
    }
    Boolean originAnswers = answers.get(first.strand().origin());
    if (originAnswers != null) {
      return !originAnswers;
    }
    return first.row().from().filter(around.unanswering()::contains).isPresent()
        || (around.answering().isEmpty() && !around.unanswering().isEmpty());
  }

  private long timerFrom(Wait wait, VerifiedEnvelope first) {
    if (!hasNobodyToAsk(first)) {
      return Wait.NO_TIMER;
    }
    return wait.timerFrom() == Wait.NO_TIMER ? now.upToDateMillis() : wait.timerFrom();
  }

  private long timerLeft(VerifiedEnvelope first, long from) throws StoreException {
    if (from == Wait.NO_TIMER) {
      return Long.MAX_VALUE;
    }
    boolean predates = order.followsEarlierHistory(first) && order.isFirstOfStrand(first);
    long start = Math.max(from, first.verifiedAt().upToDateMillis());
    Duration timeout = predates ? HoleRule.PREDATING_TIMEOUT : HoleRule.TIMEOUT;
    return start + timeout.toMillis() - now.upToDateMillis();
  }

  /** Describes the selected waits that have gone without progress for longest. */
  public List<WaitingStrand> longest(MessageSelection selection, int max) throws StoreException {
    List<WaitingStrand> described = new ArrayList<>();
    for (Wait wait : waiting.longest(selection, max)) {
      VerifiedEnvelope first = order.firstOf(wait);
      described.add(
          new WaitingStrand(
              context.origins().apply(first.key()),
              wait.strand().topic(),
              wait.messages(),
              tables.strands().read(wait.strand(), strand -> strand.lacking(first)),
              Duration.ofMillis(now.runningMillis() - wait.progressAt()),
              awaitsArchive(first)));
    }
    return described;
  }

  public Uptime now() {
    return now;
  }

  public long rebuiltThrough() {
    return rebuiltThrough;
  }

  public long importedThrough() {
    return importedThrough;
  }
}
