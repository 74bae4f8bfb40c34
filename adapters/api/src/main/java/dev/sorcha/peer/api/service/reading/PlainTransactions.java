package dev.sorcha.peer.api.service.reading;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/** Keeps envelopes from a reader of transactions, to whom they would be foreign bytes. */
public final class PlainTransactions extends WithholdingFeed {

  /** How long a read that must not wait goes on through envelopes that are there. A guess. */
  private static final Duration MIN_SEARCH_TIME = Duration.ofSeconds(1);

  /** Reads the next rows of the underlying feed. */
  public interface Read {
    List<Delivered> next(Duration time) throws InterruptedException;
  }

  private final Read read;
  private final Predicate<Delivered> isEnvelope;

  /** The envelopes of the last batch. The cursor may pass each only after the rows before it. */
  private final Deque<Withheld> envelopes = new ArrayDeque<>();

  private long passedThrough;

  PlainTransactions(Feed rows, Read read, Predicate<Delivered> isEnvelope) {
    super(rows);
    this.read = read;
    this.isEnvelope = isEnvelope;
  }

  @Override
  public List<Delivered> next(Duration time) throws InterruptedException {
    long began = System.nanoTime();
    long searchNanos = Math.max(time.toNanos(), MIN_SEARCH_TIME.toNanos());
    while (true) {
      withholdBefore(Long.MAX_VALUE);
      rows.passWithheld();
      long spent = System.nanoTime() - began;
      if (spent > searchNanos && passedThrough > 0) {
        return List.of();
      }
      List<Delivered> batch = read.next(Duration.ofNanos(Math.max(1, time.toNanos() - spent)));
      List<Delivered> plain = withoutEnvelopes(batch);
      if (!plain.isEmpty() || batch.isEmpty()) {
        return plain;
      }
    }
  }

  /** An operator who retries an envelope wants it delivered. */
  private List<Delivered> withoutEnvelopes(List<Delivered> batch) {
    List<Delivered> plain = new ArrayList<>(batch.size());
    for (Delivered row : batch) {
      if (row.isRetry()) {
        plain.add(row);
      } else if (isEnvelope.test(row)) {
        carry(row.gap());
        envelopes.add(new Withheld(row.sequence(), false, row.gap()));
        passedThrough = row.sequence();
      } else {
        plain.add(withCarriedGap(row));
        passedThrough = 0;
      }
    }
    return plain;
  }

  @Override
  public boolean sending(Delivered row) {
    withholdBefore(row.sequence());
    return rows.sending(row);
  }

  private void withholdBefore(long sequence) {
    while (!envelopes.isEmpty() && envelopes.getFirst().sequence() < sequence) {
      rows.withhold(envelopes.removeFirst());
    }
  }

  @Override
  public long passedThrough() {
    return passedThrough;
  }
}
