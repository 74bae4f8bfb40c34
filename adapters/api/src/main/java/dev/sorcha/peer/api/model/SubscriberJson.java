package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.subscribers.HandlerFailure;
import dev.sorcha.peer.api.service.subscribers.SubscriberControl;
import dev.sorcha.peer.api.service.subscribers.SubscriberView;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON documents about named subscribers. */
public final class SubscriberJson {

  public static final String LIST_SCHEMA = "subscribers/v1";
  public static final String ACK_SCHEMA = "acknowledgement/v1";
  public static final String RELEASE_SCHEMA = "subscriber-release/v1";
  public static final String RESUMPTION_SCHEMA = "subscriber-resumption/v1";
  public static final String VERDICT_SCHEMA = "verdict/v1";
  public static final String REMOVAL_SCHEMA = "subscriber-removal/v1";

  private SubscriberJson() {}

  public record All(String schema, long lastSequence, List<Row> subscribers) {}

  /**
   * One subscriber. Times are Unix milliseconds.
   *
   * @param suspended whether delivery is paused until the subscriber is resumed
   * @param gap range of missed sequences, or null
   * @param workers number of streams that share the rows
   * @param unacknowledged number of unacknowledged rows on its streams
   * @param behind number of transactions that it has not acknowledged, sent or not
   * @param state one of suspended, stuck, connected, disconnected
   * @param perSecond acknowledged transactions per second, over the last ten seconds
   * @param waitingMillis time for which one of these transactions has waited; 0 if there is none
   * @param topics the patterns and conditions of a subscriber of messages; empty if it reads
   *     transactions
   * @param rejected the number of its rejections that wait for an operator
   * @param retrying the number of those that are being retried
   * @param rejectedWithoutCopy the number of further rejections, which were only counted
   * @param expired the number of messages that had expired before it could handle them
   * @param next the item at which its handler fails, or else its oldest unacknowledged one
   * @param failure the handler's last error, until that item is acknowledged
   * @param skipped the sequence of a skipped item on which the handler may still hang, because it
   *     has shown no progress since; otherwise 0
   * @param pendingGap only if the node may lack messages after its cursor
   */
  public record Row(
      String name,
      long acknowledged,
      long createdAt,
      long lastSeen,
      boolean suspended,
      Subscriber.@Nullable Gap gap,
      int workers,
      boolean streaming,
      int unacknowledged,
      long behind,
      String state,
      double perSecond,
      long waitingMillis,
      List<String> topics,
      int rejected,
      int retrying,
      long rejectedWithoutCopy,
      long expired,
      @Nullable Item next,
      @Nullable HandlerFailure failure,
      long skipped,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable GapJson pendingGap) {

    public static Row of(SubscriberControl.Status status) {
      SubscriberView view = status.view();
      Subscriber subscriber = view.subscriber();
      return new Row(
          subscriber.name(),
          subscriber.acknowledged(),
          subscriber.createdAt(),
          subscriber.lastSeen(),
          subscriber.suspended(),
          subscriber.gap().orElse(null),
          view.streams().workers(),
          view.streams().isOpen(),
          view.streams().unacknowledged(),
          view.behind(),
          state(status),
          Math.round(view.progress().perSecond() * 10) / 10.0,
          view.behind() > 0 ? view.progress().since().toMillis() : 0,
          patternsOf(subscriber),
          view.rejected(),
          view.retrying(),
          view.rejectedWithoutCopy(),
          view.expired(),
          status.next().map(Item::of).orElse(null),
          status.failure().orElse(null),
          status.skipped(),
          view.pendingGap().map(GapJson::of).orElse(null));
    }

    private static String state(SubscriberControl.Status status) {
      SubscriberView view = status.view();
      if (view.subscriber().suspended()) {
        return "suspended";
      }
      boolean isRetryFailing =
          status.failure().isPresent() && status.next().filter(Delivered::isRetry).isPresent();
      if (isRetryFailing || (view.behind() > 0 && view.progress().isStuck())) {
        return "stuck";
      }
      return view.streams().isOpen() ? "connected" : "disconnected";
    }
  }

  /**
   * A transaction or message that waits for a subscriber.
   *
   * @param sequence for a message its position, and the hash and size are then its envelope's
   * @param topic empty for a transaction
   * @param id the ID of a message, or the hash of a transaction
   */
  public record Item(
      long sequence, String hash, int size, long receivedAt, String topic, @Nullable String id) {
    static Item of(Delivered row) {
      return new Item(
          row.sequence(),
          row.id().hex(),
          row.sizeBytes(),
          row.receivedAtMillis(),
          row.message().map(entry -> MessageSelection.topicOf(entry.listing())).orElse(""),
          MessageReader.idOf(row).hex());
    }
  }

  /**
   * A request to move a subscriber. It has exactly one member.
   *
   * @param to oldest or newest
   */
  public record Move(@Nullable String to, @Nullable Long since, @Nullable Long after) {}

  /**
   * The response to it.
   *
   * @param previous the cursor before the move
   * @param pruned whether the node may have pruned some of what was asked for
   * @param notices the consequences, as text
   */
  public record Moved(
      String schema,
      String name,
      long acknowledged,
      long behind,
      long previous,
      boolean pruned,
      @Nullable List<String> notices) {
    public static final String SCHEMA = "subscriber-move/v1";
  }

  /** A request to skip the next item. With a sequence, it skips no other. */
  public record Skip(@Nullable Long sequence) {}

  /** The skipped item. For a message, {@code hash} is its ID. */
  public record Skipped(String schema, String name, long sequence, String hash) {
    public static final String SCHEMA = "subscriber-skip/v1";
  }

  /** A request that reports the error of a handler. */
  public record Failed(long sequence, String error) {}

  /** The response to it; {@code pending} is false if the item needs no further attempt. */
  public record FailureNoted(String schema, String name, boolean pending) {
    public static final String SCHEMA = "subscriber-failure/v1";
  }

  public record Resumption(
      String schema, String name, long acknowledged, Subscriber.@Nullable Gap gap) {}

  public record Acknowledgement(String schema, String name, long acknowledged) {}

  public record Release(String schema, String name, int released) {}

  /** A request for more time. */
  public record Extend(List<Long> sequences) {}

  /** The response to it, with the number of those items that a worker has. */
  public record Extension(String schema, String name, int extended) {
    public static final String SCHEMA = "subscriber-extension/v1";
  }

  /** A request to change a subscriber's topics. */
  public record ChangeTopics(List<String> topics, @Nullable Boolean strangers) {}

  /** The response to it. */
  public record TopicsChanged(
      String schema,
      String name,
      List<String> topics,
      long acknowledged,
      long behind,
      List<String> previousTopics,
      long previouslyBehind) {
    public static TopicsChanged of(SubscriberControl.TopicChange change) {
      Subscriber now = change.after().subscriber();
      return new TopicsChanged(
          "subscriber-topics/v1",
          now.name(),
          patternsOf(now),
          now.acknowledged(),
          change.after().behind(),
          patternsOf(change.before().subscriber()),
          change.before().behind());
    }
  }

  /** A removed subscriber with its cursor, and the waiting and rejected items that it had left. */
  public record Removal(String schema, String name, long acknowledged, long behind, int rejected) {
    public static Removal of(SubscriberView last) {
      return new Removal(
          REMOVAL_SCHEMA,
          last.subscriber().name(),
          last.subscriber().acknowledged(),
          last.behind(),
          last.rejected() + last.retrying());
    }
  }

  /** Answer to a verdict; {@code rejected} is true if any subscriber rejects the transaction. */
  public record Judged(
      String schema, String name, String hash, boolean accepted, String reason, boolean rejected) {}

  private static List<String> patternsOf(Subscriber subscriber) {
    return subscriber.readsTopics()
        ? MessageSelection.parse(subscriber.topics()).terms()
        : List.of();
  }
}
