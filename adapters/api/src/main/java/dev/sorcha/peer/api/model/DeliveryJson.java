package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.api.service.reading.Delivered;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON documents about delivered transactions. */
public final class DeliveryJson {

  private DeliveryJson() {}

  /**
   * A delivered transaction.
   *
   * @param deliveries only on a shared stream
   * @param envelope only if it begins like an envelope of messages
   * @param gap only on the first delivery after a gap
   * @param retry only if an operator has asked for this rejected transaction
   * @param rewoundAt only if a rewind has asked for it again: the time of that rewind
   * @param text the body if it was asked for and is UTF-8
   * @param data otherwise the body in Base64; absent like {@code text} if the bytes were pruned
   * @param truncated only if the body is longer than that
   * @param messages only in a list, for an envelope whose messages were delivered
   */
  public record Row(
      long sequence,
      String hash,
      int size,
      long receivedAt,
      String from,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer deliveries,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable GapJson gap,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean envelope,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean retry,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long rewoundAt,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String text,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String data,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean truncated,
      @JsonInclude(JsonInclude.Include.NON_NULL) PreviewJson.@Nullable EnvelopeSummary messages) {

    public static Row of(Delivered row) {
      return of(row, 0, false, Optional.empty());
    }

    /** Returns a row with the first bytes of its body, or all of them, if these are present. */
    public static Row of(Delivered row, int deliveries, boolean isEnvelope, Optional<byte[]> body) {
      boolean isTruncated = body.filter(bytes -> bytes.length < row.sizeBytes()).isPresent();
      Optional<String> text = body.flatMap(bytes -> textOf(bytes, isTruncated));
      return new Row(
          row.sequence(),
          row.id().hex(),
          row.sizeBytes(),
          row.receivedAtMillis(),
          row.fromPeer(),
          deliveries == 0 ? null : deliveries,
          row.gap().map(GapJson::of).orElse(null),
          isEnvelope ? true : null,
          row.isRetry() ? true : null,
          row.rewoundAt() == 0 ? null : row.rewoundAt(),
          text.orElse(null),
          body.filter(_ -> text.isEmpty()).map(Base64.getEncoder()::encodeToString).orElse(null),
          isTruncated ? true : null,
          null);
    }

    public Row with(PreviewJson.EnvelopeSummary summary) {
      return new Row(
          sequence,
          hash,
          size,
          receivedAt,
          from,
          deliveries,
          gap,
          envelope,
          retry,
          rewoundAt,
          text,
          data,
          truncated,
          summary);
    }
  }

  /** A text that was cut may end within a character, which is left out. */
  static Optional<String> textOf(byte[] bytes, boolean isTruncated) {
    CharBuffer text = CharBuffer.allocate(bytes.length);
    boolean isError =
        StandardCharsets.UTF_8
            .newDecoder()
            .decode(ByteBuffer.wrap(bytes), text, !isTruncated)
            .isError();
    return isError ? Optional.empty() : Optional.of(text.flip().toString());
  }

  /**
   * Some transactions, oldest first.
   *
   * @param next the cursor for the following request
   */
  public record Page(String schema, List<Row> transactions, long next) {
    public static final String SCHEMA = "transactions/v1";
  }
}
