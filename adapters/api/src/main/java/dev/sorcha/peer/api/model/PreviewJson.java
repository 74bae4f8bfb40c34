package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.api.service.reading.MessageSearch;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.topics.envelope.Payload;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The JSON documents that name messages in lists, without their whole content. */
public final class PreviewJson {

  private static final int PREVIEW_BYTES = 256;

  private PreviewJson() {}

  /**
   * A message in a list.
   *
   * @param text the start of the payload, unless that is binary
   * @param truncated whether the payload is longer than that start
   * @param publishedAt by the origin's clock
   * @param expiresAt only if it has a deadline
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record MessagePreview(
      long position,
      String id,
      String topic,
      TopicJson.Signer origin,
      long receivedAt,
      String envelope,
      int size,
      @Nullable String text,
      boolean truncated,
      long publishedAt,
      @Nullable Long expiresAt) {

    public static MessagePreview of(OpenedMessage message) {
      int size = message.content().payload().size();
      return new MessagePreview(
          message.row().sequence(),
          message.id().hex(),
          message.header().topic(),
          TopicJson.Signer.of(message.origin()),
          message.entry().receivedAt(),
          message.entry().hash().hex(),
          size,
          startOf(message).orElse(null),
          size > PREVIEW_BYTES,
          message.header().time(),
          message.expiresAt() == 0 ? null : message.expiresAt());
    }
  }

  /**
   * The matches of a search, newest first.
   *
   * @param next only if older messages may be left to search: the value of {@code before} for them
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record MessageMatches(String schema, List<MessagePreview> messages, @Nullable Long next) {

    public static MessageMatches of(MessageSearch.Step<MessagePreview> step) {
      return new MessageMatches(
          "message-matches/v1",
          step.matches(),
          step.next().isPresent() ? step.next().getAsLong() : null);
    }
  }

  /**
   * The messages that a listed transaction carries.
   *
   * @param id the ID of the first message
   * @param text the start of its payload, if bodies were asked for, it is not binary, and the
   *     envelope has at most 1 MiB
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record EnvelopeSummary(String topic, int count, String id, @Nullable String text) {

    public static EnvelopeSummary of(IndexEntry entry) {
      return of(entry, Optional.empty());
    }

    public static EnvelopeSummary of(IndexEntry entry, Optional<OpenedMessage> first) {
      return new EnvelopeSummary(
          MessageSelection.topicOf(entry.listing()),
          entry.count(),
          entry.idAt(entry.first()).hex(),
          first.flatMap(PreviewJson::startOf).orElse(null));
    }
  }

  /** The IDs of an envelope's messages, which have consecutive numbers. */
  public record MessageIds(String schema, String topic, long firstNumber, List<String> ids) {

    public static MessageIds of(IndexEntry entry) {
      return new MessageIds(
          "message-ids/v1",
          MessageSelection.topicOf(entry.listing()),
          entry.firstNumber(),
          LongStream.rangeClosed(entry.first(), entry.last())
              .mapToObj(position -> entry.idAt(position).hex())
              .toList());
    }
  }

  private static Optional<String> startOf(OpenedMessage message) {
    Payload payload = message.content().payload();
    return DeliveryJson.textOf(
        payload.read(0, PREVIEW_BYTES).toByteArray(), payload.size() > PREVIEW_BYTES);
  }
}
