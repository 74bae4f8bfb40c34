package dev.sorcha.peer.api.service.publishing;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.envelope.TopicLimits;
import dev.sorcha.peer.topics.publishing.PublishResult;
import dev.sorcha.peer.topics.publishing.RequestChain;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Publishes messages, and waits for the copies of their envelopes on other nodes. */
public final class Publications {

  /** The limit for the payloads and headers of a request with several messages. */
  public static final int MAX_BATCH_BYTES = 1 << 20;

  private final Submitter submitter;
  private final Topics topics;
  private final InstantSource clock;

  /**
   * Published messages.
   *
   * @param copies empty if the caller did not wait for them
   */
  public record Outcome(PublishResult.Published published, Optional<SubmitResult.Copies> copies) {}

  /**
   * A request on its way.
   *
   * @param accepted completes when the messages are on disk or refused, and have left memory
   * @param outcome blocks until the wait for copies is over too, and throws an {@link ApiException}
   *     for a refusal
   */
  public record Pending(CompletableFuture<?> accepted, Supplier<Outcome> outcome) {}

  /**
   * @param clock the time by which this node judges deadlines
   */
  public Publications(Submitter submitter, Topics topics, InstantSource clock) {
    this.clock = clock;
    this.submitter = submitter;
    this.topics = topics;
  }

  /** Tells the topics that a whole file was imported, so what it lacks will not follow. */
  public void onImported() {
    topics.onImported();
  }

  /**
   * Checks the name of a topic.
   *
   * @throws ApiException with BAD_TOPIC
   */
  public static String requireTopic(String topic) {
    try {
      return TopicPatterns.requireTopic(topic);
    } catch (IllegalArgumentException invalid) {
      throw new ApiException(ErrorCode.BAD_TOPIC, Errors.messageOf(invalid));
    }
  }

  /**
   * Creates a message from a caller's values.
   *
   * @throws ApiException with BAD_PARAMETER
   */
  public static MessageContent content(ByteString payload, Map<String, String> headers) {
    return content(payload, headers, Optional.empty());
  }

  /**
   * Creates a message with a deadline in Unix milliseconds. It may have passed, because a retry can
   * be late.
   *
   * @throws ApiException with BAD_PARAMETER
   */
  public static MessageContent content(
      ByteString payload, Map<String, String> headers, Optional<Long> expiresAt) {
    try {
      return new MessageContent(
          payload, headers, expiresAt.map(MessageMarks::expiringAt).orElse(MessageMarks.NONE));
    } catch (IllegalArgumentException invalid) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, Errors.messageOf(invalid));
    }
  }

  /** Whether the deadline of any of these messages has passed for this node's readers. */
  public boolean isAnyExpired(List<MessageContent> messages) {
    OptionalLong first =
        messages.stream().mapToLong(it -> it.marks().expiresAt()).filter(it -> it != 0).min();
    return first.isPresent() && first.getAsLong() <= clock.millis();
  }

  /**
   * Starts to publish messages, all or none, without blocking.
   *
   * @param requestId the idempotency key, or empty
   * @throws ApiException with BAD_TOPIC, BAD_PARAMETER or TOO_LARGE
   */
  public Pending start(
      String topic,
      List<MessageContent> messages,
      String application,
      String requestId,
      CopyWait wait,
      RequestChain chain) {
    CompletableFuture<PublishResult> result =
        topics.publish(
            requireTopic(topic), batchOf(messages, application, requestId), wait.isWanted(), chain);
    // Asking at once keeps a strict wait ahead of the acknowledgements of peers.
    CompletableFuture<Report.Copies> copies =
        result.thenCompose(it ->
            wait.isWanted() && it instanceof PublishResult.Published published
                ? submitter.copies(published.envelope(), wait, application)
                : new CompletableFuture<>());
    return new Pending(
        result,
        () ->
            outcomeOf(
                await(submitter.backend(), result, Backend.TIMEOUT.toNanos()),
                copies,
                wait,
                application));
  }

  private Outcome outcomeOf(
      PublishResult.Published published,
      CompletableFuture<Report.Copies> asked,
      CopyWait wait,
      String application) {
    if (!wait.isWanted()) {
      return new Outcome(published, Optional.empty());
    }
    CompletableFuture<Report.Copies> copies =
        submitter.resubmitIfForgotten(published)
            ? submitter.copies(published.envelope(), wait, application)
            : asked;
    return new Outcome(published, Optional.of(submitter.await(copies, wait)));
  }

  /** Begins a request that may span topics and keys. */
  public BulkPublication bulk(CopyWait wait, String application) {
    return new BulkPublication(submitter, topics, wait, application);
  }

  /**
   * Checks the messages that share a key.
   *
   * @throws ApiException with BAD_PARAMETER or TOO_LARGE
   */
  public static MessageBatch batchOf(
      List<MessageContent> messages, String application, String requestId) {
    long bytes = 0;
    for (MessageContent message : messages) {
      bytes += message.payload().size();
    }
    if (messages.size() > TopicLimits.MAX_MESSAGES
        || (messages.size() > 1 && bytes > MAX_BATCH_BYTES)) {
      throw new ApiException(
          ErrorCode.TOO_LARGE,
          "batch: %d messages of %d bytes (expected: <= %d, of <= %d bytes in total)"
              .formatted(messages.size(), bytes, TopicLimits.MAX_MESSAGES, MAX_BATCH_BYTES));
    }
    try {
      return new MessageBatch(application, requestId, messages);
    } catch (IllegalArgumentException invalid) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, Errors.messageOf(invalid));
    }
  }

  static PublishResult.Published await(
      Backend backend, CompletableFuture<PublishResult> result, long nanos) {
    PublishResult outcome;
    try {
      outcome = backend.await(result, nanos);
    } catch (ApiException slow) {
      throw slow.code() == ErrorCode.BUSY
          ? busy("the node is overloaded, or still reads its log after a start")
          : slow;
    }
    return switch (outcome) {
      case PublishResult.Published published -> published;
      case PublishResult.Refused(var code, var detail) ->
          throw new ApiException(ErrorCode.of(code), detail);
      case PublishResult.Busy(var detail) -> throw busy(detail);
      case PublishResult.Skipped() -> throw busy("an earlier request has failed");
      case PublishResult.IdReused(String key) ->
          throw new ApiException(
              ErrorCode.KEY_REUSED,
              "an earlier request had the idempotency key '"
                  + key
                  + "' and other messages or deadlines; use a new key in place of that one");
    };
  }

  private static ApiException busy(String cause) {
    return new ApiException(
        ErrorCode.BUSY,
        cause + "; the outcome is unknown: repeat it with the same idempotency key");
  }
}
