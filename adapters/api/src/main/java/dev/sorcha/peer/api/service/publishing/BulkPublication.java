package dev.sorcha.peer.api.service.publishing;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.publishing.PublishResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A request with the messages of several topics and keys. Each topic is published in order up to
 * its first failure, whatever happens to the others. One thread uses it, and it keeps no payloads.
 */
public final class BulkPublication {

  /**
   * What became of the messages of one topic.
   *
   * @param runs its first messages, joined where they follow each other in one envelope
   * @param refusal why the next message failed, if there is one
   */
  public record TopicOutcome(
      String topic, List<Publications.Outcome> runs, Optional<ApiException> refusal) {}

  private record Started(
      String topic,
      List<CompletableFuture<PublishResult>> results,
      Optional<ApiException> refusal) {}

  private final Submitter submitter;
  private final Topics topics;
  private final CopyWait wait;
  private final String application;
  private final List<Started> started = new ArrayList<>();
  private final Map<TxId, CompletableFuture<Report.Copies>> copies = new ConcurrentHashMap<>();

  BulkPublication(Submitter submitter, Topics topics, CopyWait wait, String application) {
    this.submitter = submitter;
    this.topics = topics;
    this.wait = wait;
    this.application = application;
  }

  /** Starts to publish in a further topic, without blocking. */
  public void start(String topic, List<MessageBatch> batches) {
    List<CompletableFuture<PublishResult>> results =
        topics.publishAll(Publications.requireTopic(topic), batches, wait.isWanted());
    if (wait.isWanted()) {
      for (CompletableFuture<PublishResult> result : results) {
        // Asking at once keeps a strict wait ahead of the acknowledgements of peers.
        var _ = result.thenAccept(this::askForCopies);
      }
    }
    started.add(new Started(topic, results, Optional.empty()));
  }

  /** Records that nothing is published in a further topic. */
  public void refuse(String topic, ApiException reason) {
    started.add(new Started(topic, List.of(), Optional.of(reason)));
  }

  private void askForCopies(PublishResult result) {
    if (result instanceof PublishResult.Published published) {
      var _ = copiesOf(published);
    }
  }

  private CompletableFuture<Report.Copies> copiesOf(PublishResult.Published published) {
    return copies.computeIfAbsent(
        published.envelope(), id -> submitter.copies(id, wait, application));
  }

  /** Blocks until every topic is on this node's disk or has failed. */
  public List<TopicOutcome> awaitStored() {
    long deadlineNanos = System.nanoTime() + Backend.TIMEOUT.toNanos();
    List<TopicOutcome> outcomes = started.stream().map(it -> outcomeOf(it, deadlineNanos)).toList();
    started.clear();
    return outcomes;
  }

  private TopicOutcome outcomeOf(Started topic, long deadlineNanos) {
    List<Publications.Outcome> runs = new ArrayList<>();
    try {
      for (CompletableFuture<PublishResult> result : topic.results()) {
        append(
            runs,
            Publications.await(submitter.backend(), result, deadlineNanos - System.nanoTime()));
      }
      return new TopicOutcome(topic.topic(), runs, topic.refusal());
    } catch (ApiException refused) {
      topic.results().forEach(result -> result.cancel(false));
      return new TopicOutcome(topic.topic(), runs, Optional.of(refused));
    }
  }

  private static void append(List<Publications.Outcome> runs, PublishResult.Published next) {
    PublishResult.Published run = next;
    if (!runs.isEmpty() && continues(runs.getLast().published(), next)) {
      PublishResult.Published last = runs.removeLast().published();
      run =
          new PublishResult.Published(
              last.envelope(),
              last.epoch(),
              last.firstNumber(),
              last.count() + next.count(),
              last.already());
    }
    runs.add(new Publications.Outcome(run, Optional.empty()));
  }

  private static boolean continues(PublishResult.Published last, PublishResult.Published next) {
    return last.envelope().equals(next.envelope())
        && last.already() == next.already()
        && last.firstNumber() + last.count() == next.firstNumber();
  }

  /**
   * Blocks until the wait for copies is over, and adds them to the result of {@link #awaitStored}.
   */
  public List<TopicOutcome> awaitCopies(List<TopicOutcome> stored) {
    stored.forEach(topic -> topic.runs().forEach(run -> renewCopies(run.published())));
    return stored.stream().map(this::withCopies).toList();
  }

  private void renewCopies(PublishResult.Published published) {
    try {
      if (submitter.resubmitIfForgotten(published)) {
        copies.put(published.envelope(), submitter.copies(published.envelope(), wait, application));
      }
    } catch (ApiException busy) {
      // The first answer stands: the messages are stored, and no copy is known.
    }
  }

  private TopicOutcome withCopies(TopicOutcome stored) {
    List<Publications.Outcome> runs = new ArrayList<>();
    try {
      for (Publications.Outcome run : stored.runs()) {
        SubmitResult.Copies nodes = submitter.await(copiesOf(run.published()), wait);
        runs.add(new Publications.Outcome(run.published(), Optional.of(nodes)));
      }
      return new TopicOutcome(stored.topic(), runs, stored.refusal());
    } catch (ApiException failed) {
      return new TopicOutcome(stored.topic(), runs, Optional.of(failed));
    }
  }
}
