package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.api.service.publishing.SubmitResult;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.TopicQuery;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.topics.envelope.Payload;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicSummaries;
import dev.sorcha.peer.topics.index.TopicSummary;
import dev.sorcha.peer.topics.indexing.TopicStatus;
import dev.sorcha.peer.topics.order.NumberRange;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.publishing.PublishResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The JSON documents about topics and their messages. Times are Unix milliseconds. */
public final class TopicJson {

  private TopicJson() {}

  /**
   * The node that signed a message.
   *
   * @param id stays the same when a member changes its key
   * @param name the member's certified name; empty for an unknown key
   * @param standing one of member, removed, read-only, unknown
   */
  public record Signer(String id, String name, String standing) {
    public static Signer of(Origin origin) {
      return new Signer(origin.id().hex(), origin.name(), origin.standing().word());
    }
  }

  /** Messages of one origin and topic that the node lacks. */
  public record Missing(String epoch, long first, long last) {
    static Missing of(NumberRange range) {
      return new Missing(OpenedMessage.epochText(range.epoch()), range.first(), range.last());
    }
  }

  /**
   * A delivered message. It has either {@code text} or {@code data}.
   *
   * @param order one of next, late, reused
   * @param envelope the hash of the transaction that carries it
   * @param text the payload if it is UTF-8 of at most 1 MiB
   * @param data otherwise the payload in Base64
   * @param retry only if an operator has asked for this rejected message
   * @param overtaken only on a retry that may follow newer messages, and so must not overwrite
   *     state
   * @param rewoundAt only if a rewind has asked for it again: the time of that rewind
   * @param idempotencyKey only if the request that published it had one
   * @param requestIndex with the key, its place in that request, from 0
   * @param beganEarlier only on this node's first message of an origin and topic that has older
   *     ones
   * @param keyStatus valid, former, retired or unknown, as of its arrival
   * @param expiresAt only if it has a deadline
   * @param expired only if the node judges that it must no longer be acted on
   * @param withheld only on a notice in place of the message, which has no content: the reason
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Message(
      long position,
      String id,
      String topic,
      Signer origin,
      String epoch,
      long number,
      String order,
      long publishedAt,
      long receivedAt,
      String application,
      String envelope,
      Map<String, String> headers,
      int size,
      @Nullable String text,
      @Nullable String data,
      @Nullable List<Missing> missing,
      @Nullable GapJson gap,
      @Nullable Integer deliveries,
      @Nullable Boolean retry,
      @Nullable Boolean overtaken,
      @Nullable Long rewoundAt,
      @Nullable String idempotencyKey,
      @Nullable Integer requestIndex,
      @Nullable Boolean beganEarlier,
      @Nullable String keyStatus,
      @Nullable Long expiresAt,
      @Nullable Boolean expired,
      @Nullable String withheld) {

    public static Message of(OpenedMessage message) {
      if (message.withheld().isPresent()) {
        return withoutPayload(message);
      }
      var payload = message.content().payload().readAll();
      boolean isText = payload.size() <= Frame.MAX_WHOLE && payload.isValidUtf8();
      return of(
          message,
          isText ? payload.toStringUtf8() : null,
          isText ? null : Base64.getEncoder().encodeToString(payload.toByteArray()));
    }

    /** Returns the message with neither text nor data. */
    public static Message withoutPayload(OpenedMessage message) {
      return of(message, null, null);
    }

    private static Message of(OpenedMessage message, @Nullable String text, @Nullable String data) {
      boolean hasKey = !message.idempotencyKey().isEmpty();
      List<Missing> missing = message.missing().stream().map(Missing::of).toList();
      return new Message(
          message.row().sequence(),
          message.id().hex(),
          message.header().topic(),
          Signer.of(message.origin()),
          OpenedMessage.epochText(message.header().epoch()),
          message.number(),
          message.entry().placement().kind().word(),
          message.header().time(),
          message.entry().receivedAt(),
          message.application(),
          message.entry().hash().hex(),
          message.content().headers(),
          message.content().payload().size(),
          text,
          data,
          missing.isEmpty() ? null : missing,
          message.row().gap().map(GapJson::of).orElse(null),
          message.deliveries() == 0 ? null : message.deliveries(),
          message.row().isRetry() ? true : null,
          message.row().isOvertaken() ? true : null,
          message.row().rewoundAt() == 0 ? null : message.row().rewoundAt(),
          hasKey ? message.idempotencyKey() : null,
          hasKey ? message.requestIndex() : null,
          message.beganEarlier() ? true : null,
          message.keyStatus().word(),
          message.expiresAt() == 0 ? null : message.expiresAt(),
          message.isExpired() ? true : null,
          message.withheld().map(Gate.Reason::word).orElse(null));
    }

    /** Writes the JSON of a message. A large payload goes from the disk to the stream in parts. */
    public static void write(OpenedMessage message, OutputStream out) throws IOException {
      if (message.content().payload().size() <= Frame.MAX_WHOLE) {
        out.write(ApiJson.bytes(of(message)));
        return;
      }
      byte[] head = ApiJson.bytes(withoutPayload(message));
      out.write(head, 0, head.length - 1);
      out.write(",\"data\":\"".getBytes(StandardCharsets.US_ASCII));
      Payload payload = message.content().payload();
      // A multiple of three bytes needs no padding.
      int partBytes = 3 << 14;
      for (int offset = 0; offset < payload.size(); offset += partBytes) {
        out.write(Base64.getEncoder().encode(payload.read(offset, partBytes).toByteArray()));
      }
      out.write("\"}".getBytes(StandardCharsets.US_ASCII));
    }
  }

  /**
   * Some messages.
   *
   * @param withheld only if the reader does not get some messages: a notice for each
   * @param next the cursor for the following request
   * @param gap only if one follows the last message. The next message reports it too
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Page(
      String schema,
      List<Message> messages,
      @Nullable List<Message> withheld,
      long next,
      @Nullable GapJson gap) {
    public static final String SCHEMA = "messages/v1";
  }

  /**
   * A message to publish, with either {@code text} or {@code data} in Base64.
   *
   * @param expiresAt its deadline, which a retry must repeat unchanged
   */
  public record NewMessage(
      @Nullable String text,
      @Nullable String data,
      @Nullable Map<String, String> headers,
      @Nullable Long expiresAt) {}

  /** A request that publishes several messages, all or none. */
  public record NewMessages(List<NewMessage> messages) {}

  /** What became of a bulk request, in the order of its topics. */
  public record BulkResult(String schema, List<BulkEntry> topics) {}

  /**
   * What became of one topic of a bulk request.
   *
   * @param published its first messages, in order
   * @param problem only if those are not all: why the next one failed
   * @param retryAfterSeconds the Retry-After of that problem, if it has one
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record BulkEntry(
      List<Published> published,
      @Nullable ProblemJson problem,
      @Nullable Integer retryAfterSeconds) {}

  /**
   * Published messages. They have consecutive numbers.
   *
   * @param already whether an earlier request with the same idempotency key has published them
   * @param expired only if a deadline had passed when a request for one topic arrived
   * @param reached only after a wait for copies, like {@code nodes}
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Published(
      String schema,
      String topic,
      String envelope,
      String epoch,
      long firstNumber,
      int count,
      boolean already,
      @Nullable Boolean expired,
      @Nullable Boolean reached,
      @Nullable List<String> nodes) {

    public static Published of(String topic, Publications.Outcome outcome) {
      return of(topic, outcome, false);
    }

    public static Published of(String topic, Publications.Outcome outcome, boolean isExpired) {
      PublishResult.Published published = outcome.published();
      return new Published(
          "published/v1",
          topic,
          published.envelope().hex(),
          OpenedMessage.epochText(published.epoch()),
          published.firstNumber(),
          published.count(),
          published.already(),
          isExpired ? true : null,
          outcome.copies().map(SubmitResult.Copies::reached).orElse(null),
          outcome.copies().map(SubmitResult.Copies::hex).orElse(null));
    }
  }

  /**
   * What this node keeps of a topic.
   *
   * @param bytes the size of its envelopes
   * @param fromStrangers messages of keys that were never allowed to publish them, which the other
   *     figures leave out
   */
  public record TopicRow(
      String name,
      long messages,
      long bytes,
      long lastAt,
      List<Signer> origins,
      long fromStrangers) {}

  /**
   * The topics by name.
   *
   * @param waiting the envelopes that wait for earlier ones
   * @param invalid the transactions since the start that began like an envelope but were none
   * @param truncated whether there are more topics than these
   * @param next the value of {@code after} for the following page, if this is a page and not the
   *     last
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record TopicList(
      String schema,
      long lastPosition,
      List<TopicRow> topics,
      int waiting,
      long invalid,
      boolean truncated,
      @Nullable String next) {

    public static TopicList of(MessageReader reader, TopicQuery query, List<TopicFilter> readable) {
      TopicSummaries found = reader.summaries(query, readable);
      Map<String, List<TopicSummary>> byTopic = new TreeMap<>();
      for (TopicSummary summary : found.rows()) {
        String topic = MessageSelection.topicOf(summary.listing());
        byTopic.computeIfAbsent(topic, _ -> new ArrayList<>()).add(summary);
      }
      List<TopicRow> rows = new ArrayList<>();
      byTopic.forEach((topic, all) -> rows.add(rowOf(topic, all, reader)));
      TopicStatus status = reader.status();
      return new TopicList(
          "topics/v1",
          reader.lastPosition(),
          rows,
          status.waiting(),
          status.invalid(),
          found.isTruncated(),
          found.isTruncated() && query.isPaged() ? rows.getLast().name() : null);
    }

    private static TopicRow rowOf(String topic, List<TopicSummary> all, MessageReader reader) {
      List<TopicSummary> trusted = all.stream().filter(it -> it.listing().equals(topic)).toList();
      long messages = trusted.stream().mapToLong(TopicSummary::messages).sum();
      return new TopicRow(
          topic,
          messages,
          trusted.stream().mapToLong(TopicSummary::bytes).sum(),
          (trusted.isEmpty() ? all : trusted)
              .stream().mapToLong(TopicSummary::lastAt).max().orElse(0),
          trusted.stream()
              .map(it -> Signer.of(reader.originOf(it.origin())))
              .sorted(Comparator.comparing(Signer::name).thenComparing(Signer::id))
              .toList(),
          all.stream().mapToLong(TopicSummary::messages).sum() - messages);
    }
  }
}
