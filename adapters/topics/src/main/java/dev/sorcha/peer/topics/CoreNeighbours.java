package dev.sorcha.peer.topics;

import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.context.Neighbours;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reaches the neighbours through the node's core. */
public final class CoreNeighbours implements Neighbours {

  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private final PeerId self;
  private final Mailbox mailbox;
  private final Supplier<Optional<Roster>> roster;
  private final Consumer<Future<?>> waiter;
  private volatile Report.Neighbours last = Report.Neighbours.none(false);

  /**
   * @param roster supplies the member list; empty outside private networks
   */
  public CoreNeighbours(PeerId self, Mailbox mailbox, Supplier<Optional<Roster>> roster) {
    this(self, mailbox, roster, CoreNeighbours::awaitBriefly);
  }

  /**
   * @param waiter gives the core a short time to complete a future
   */
  public CoreNeighbours(
      PeerId self, Mailbox mailbox, Supplier<Optional<Roster>> roster, Consumer<Future<?>> waiter) {
    this.self = self;
    this.mailbox = mailbox;
    this.roster = roster;
    this.waiter = waiter;
  }

  private static void awaitBriefly(Future<?> answer) {
    try {
      answer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException busy) {
      // The caller sees that there is no answer.
    }
  }

  private Optional<Report.Neighbours> ask() {
    CompletableFuture<Report.Neighbours> asked = mailbox.ask(Input.NeighboursAsked::new);
    waiter.accept(asked);
    return asked.state() == Future.State.SUCCESS
        ? Optional.of(asked.resultNow())
        : Optional.empty();
  }

  /** Whether the node is linked, and is known to have everything that its neighbours can supply. */
  public boolean hasCaughtUp() {
    return ask().filter(Report.Neighbours::hasCaughtUp).isPresent();
  }

  /** A core that is too busy to answer counts as linked and behind, which ends no wait. */
  @Override
  public Neighbourhood now() {
    Optional<Report.Neighbours> answer = ask();
    boolean isAnswered = answer.isPresent();
    Report.Neighbours known = answer.orElse(last);
    last = known;
    return new Neighbourhood(
        roster.get().isPresent(),
        !isAnswered || !known.answering().isEmpty() || !known.unanswering().isEmpty(),
        isAnswered && known.isUpToDate(),
        known.awaitsArchive(),
        Set.copyOf(known.answering()),
        Set.copyOf(known.unanswering()),
        Set.copyOf(known.leaves()));
  }

  @Override
  public boolean isIdle() {
    return mailbox.isCoreIdle();
  }

  @Override
  public void reportIndexing(boolean canIndex) {
    mailbox.put(new Input.IndexingChanged(canIndex));
  }

  @Override
  public CompletableFuture<List<Checked>> inquire(List<StrandMark> marks, boolean alwaysReads) {
    if (marks.size() > StrandMark.MAX_PER_QUESTION) {
      throw new IllegalArgumentException("too many marks for one question: " + marks.size());
    }
    boolean isOnlyLog = roster.get().filter(this::hasNoOtherLog).isPresent();
    CompletableFuture<Report.Inquired> asked =
        mailbox.askInternally(
            replyTo -> new Input.InquiryAsked(marks, alwaysReads, isOnlyLog, replyTo));
    return asked
        .thenApply(report -> checked(marks, report.passed().orElse(List.of()), alwaysReads))
        .exceptionally(_ -> List.of());
  }

  /**
   * Pairs the marks with the core's answers, in which 0 stands for none, as it does on the wire.
   */
  static List<Checked> checked(List<StrandMark> marks, List<Long> answers, boolean alwaysReads) {
    List<Checked> checked = new ArrayList<>();
    for (int i = 0; i < answers.size(); i++) {
      long passed = answers.get(i);
      if (alwaysReads || passed >= marks.get(i).needed()) {
        checked.add(
            new Checked(
                marks.get(i), passed == 0 ? OptionalLong.empty() : OptionalLong.of(passed)));
      }
    }
    return checked;
  }

  @Override
  public Optional<List<PeerId>> receiversOf(String topic) {
    // A list without this node has yet to arrive, and would seem to name nobody.
    return roster
        .get()
        .filter(known -> known.member(self).isPresent())
        .map(known ->
            known.members().stream()
                .filter(it -> !it.isRemoved() && !it.keys().contains(self))
                .filter(it -> it.leaf().map(rights -> rights.mayReceive(topic)).orElse(true))
                .map(Roster.Member::id)
                .toList());
  }

  @Override
  public CompletableFuture<List<Witness>> witnesses(String topic, List<PeerId> members) {
    List<PeerId> keys =
        roster.get().stream()
            .flatMap(known -> members.stream().flatMap(id -> known.member(id).stream()))
            .map(Roster.Member::key)
            .toList();
    CompletableFuture<Report.Witnessed> asked =
        mailbox.askInternally(replyTo -> new Input.WitnessesAsked(topic, keys, replyTo));
    return asked.thenApply(Report.Witnessed::witnesses);
  }

  private boolean hasNoOtherLog(Roster members) {
    return members
        .member(self)
        .filter(own ->
            members.members().stream()
                .allMatch(it ->
                    it.id().equals(own.id()) || it.isRemoved() || it.readOnly() || it.isLeaf()))
        .isPresent();
  }

  /** Lets the topics answer the neighbours' questions, until the node stops. */
  public void answerWith(Topics topics) {
    var _ =
        mailbox
            .askInternally(Input.StrandQuestionAwaited::new)
            .thenAccept(question -> {
              answerWith(topics);
              var _ =
                  CompletableFuture.completedFuture(question)
                      .thenCompose(it -> answer(it, topics))
                      .exceptionally(_ -> List.of())
                      .thenAccept(passed ->
                          mailbox.put(new Input.StrandQuestionAnswered(question.peer(), passed)));
            });
  }

  private CompletableFuture<List<Long>> answer(Report.StrandQuestion question, Topics topics) {
    List<StrandMark> marks = question.marks();
    if (topics.leaves().rightsOf(self).isPresent()) {
      CompletableFuture<Report.Waiting> outbox =
          mailbox.askInternally(replyTo -> new Input.OutboxAsked(0, 1, replyTo));
      return outbox.thenCompose(page ->
          topics.sent(
              marks, page.rows().isEmpty() ? Long.MAX_VALUE : page.rows().getFirst().sequence()));
    }
    return topics.passed(marks);
  }
}
