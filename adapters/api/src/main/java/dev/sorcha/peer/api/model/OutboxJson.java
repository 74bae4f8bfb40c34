package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.index.IndexEntry;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON documents about the outbox and the dead letters. */
public final class OutboxJson {

  public static final String QUEUE_SCHEMA = "queue/v1";
  public static final String LIST_SCHEMA = "dead-letters/v1";
  public static final String ONE_SCHEMA = "dead-letter/v1";
  public static final String CHANGE_SCHEMA = "dead-letters-change/v1";

  private OutboxJson() {}

  /** Finds out which messages a transaction carries. */
  public interface Envelopes {
    Envelopes NONE = (_, _) -> Optional.empty();

    Optional<IndexEntry> entryOf(long sequence, TxId hash);
  }

  /**
   * Times are Unix milliseconds, or null.
   *
   * @param copied entries that a peer has stored and that do not count against the capacity
   * @param bytes total size of entries and dead letters
   * @param inFlight entries announced to peers and not yet acknowledged
   * @param next {@code after} of the next page, or null
   */
  public record Queue(
      String schema,
      int waiting,
      int capacity,
      int copied,
      long bytes,
      int inFlight,
      @Nullable Long oldest,
      int deadLetters,
      List<Entry> entries,
      @Nullable Long next) {

    public static Queue of(Report.Waiting page) {
      return of(page, Envelopes.NONE);
    }

    public static Queue of(Report.Waiting page, Envelopes envelopes) {
      return new Queue(
          QUEUE_SCHEMA,
          page.queue().waiting(),
          page.queue().capacity(),
          page.queue().copied(),
          page.queue().waitingBytes(),
          page.queue().inFlight(),
          ApiJson.millis(page.queue().oldest()),
          page.queue().dead(),
          page.rows().stream().map(row -> Entry.of(row, envelopes)).toList(),
          page.more() ? page.rows().getLast().sequence() : null);
    }
  }

  public record Entry(
      String hash,
      long sequence,
      int size,
      long acceptedAt,
      String stage,
      int attempts,
      int custody,
      @Nullable Long nextAttempt,
      String lastReason,
      @JsonInclude(JsonInclude.Include.NON_NULL) PreviewJson.@Nullable EnvelopeSummary messages) {

    public static Entry of(Report.WaitingRow row) {
      return of(row, Envelopes.NONE);
    }

    public static Entry of(Report.WaitingRow row, Envelopes envelopes) {
      return new Entry(
          row.id().hex(),
          row.sequence(),
          row.sizeBytes(),
          NodeClock.shownMillis(row.acceptedAt()),
          StageWords.of(row.stage()),
          row.attempts(),
          row.custody(),
          ApiJson.millis(row.nextAttempt()),
          row.lastReason(),
          envelopes
              .entryOf(row.sequence(), row.id())
              .map(PreviewJson.EnvelopeSummary::of)
              .orElse(null));
    }
  }

  public record Letters(String schema, int total, List<Letter> deadLetters, @Nullable Long next) {

    public static Letters of(Report.DeadLetters page) {
      return of(page, Envelopes.NONE);
    }

    public static Letters of(Report.DeadLetters page, Envelopes envelopes) {
      return new Letters(
          LIST_SCHEMA,
          page.total(),
          page.rows().stream().map(row -> Letter.of(row, envelopes)).toList(),
          page.more() ? page.rows().getLast().sequence() : null);
    }
  }

  /**
   * One dead letter. Times are Unix milliseconds.
   *
   * @param retried number of earlier returns to the outbox
   */
  public record Letter(
      String hash,
      long sequence,
      int size,
      long acceptedAt,
      int attempts,
      long firstAttempt,
      long lastAttempt,
      String reason,
      int retried,
      @JsonInclude(JsonInclude.Include.NON_NULL) PreviewJson.@Nullable EnvelopeSummary messages) {

    public static Letter of(DeadLetter letter) {
      return of(letter, Envelopes.NONE);
    }

    public static Letter of(DeadLetter letter, Envelopes envelopes) {
      return new Letter(
          letter.id().hex(),
          letter.sequence(),
          letter.sizeBytes(),
          NodeClock.shownMillis(letter.acceptedAt()),
          letter.attempts(),
          NodeClock.shownMillis(letter.firstAttempt()),
          NodeClock.shownMillis(letter.lastAttempt()),
          letter.reason(),
          letter.retried(),
          envelopes
              .entryOf(letter.sequence(), letter.id())
              .map(PreviewJson.EnvelopeSummary::of)
              .orElse(null));
    }
  }

  public record One(String schema, Letter deadLetter) {}

  /**
   * One line of the export.
   *
   * @param data bytes in standard Base64, or null if they cannot be read
   */
  public record Line(String schema, Letter deadLetter, @Nullable String data) {}

  public record Change(String schema, int count) {}
}
