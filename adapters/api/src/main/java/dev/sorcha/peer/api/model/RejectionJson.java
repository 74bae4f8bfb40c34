package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.delivery.CountedRejections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON documents about what subscribers have rejected. Times are Unix milliseconds. */
public final class RejectionJson {

  private RejectionJson() {}

  /** A request that rejects the item at a sequence or position. */
  public record Reject(long position, @Nullable String reason) {}

  /** A request about the rejections at some positions, or all. */
  public record Selection(@Nullable List<Long> positions, @Nullable Boolean all) {}

  /**
   * The same for a discard.
   *
   * @param withoutCopy also resets the counts, if they still have this sum
   */
  public record Discard(
      @Nullable List<Long> positions, @Nullable Boolean all, @Nullable Long withoutCopy) {}

  /**
   * The number of rejections that a request has added, retried or discarded.
   *
   * @param notices what else the operator must know, as text
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Changed(String schema, String name, int count, @Nullable List<String> notices) {
    public static final String SCHEMA = "rejections-change/v1";
  }

  /**
   * A rejection. It has either a message or a transaction, and neither if a message's bytes are
   * gone.
   *
   * @param hash of the transaction, or of the message's envelope
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Row(
      long position,
      String hash,
      String reason,
      long rejectedAt,
      boolean retrying,
      TopicJson.@Nullable Message message,
      DeliveryJson.@Nullable Row transaction) {}

  /**
   * The rejections of one origin that the node has only counted.
   *
   * @param origin empty for transactions, and for all origins after the first 256
   * @param rejectedAt the time of the latest
   */
  public record Counted(
      String origin, long count, long firstPosition, long lastPosition, long rejectedAt) {
    public static Counted of(CountedRejections row) {
      return new Counted(
          row.origin().map(PeerId::hex).orElse(""),
          row.count(),
          row.firstPosition(),
          row.lastPosition(),
          row.rejectedAt());
    }
  }

  /**
   * Some rejections of a subscriber, by position; none after the last.
   *
   * @param withoutCopy the same on every page
   * @param positions those of the rejections on all pages, if the request asks for them
   */
  public record Page(
      String schema,
      String name,
      List<Row> rejections,
      @Nullable List<Counted> withoutCopy,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Long> positions) {
    public static final String SCHEMA = "rejections/v1";
  }
}
