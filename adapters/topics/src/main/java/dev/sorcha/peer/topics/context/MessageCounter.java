package dev.sorcha.peer.topics.context;

import dev.sorcha.peer.base.facts.MessageCounts;
import dev.sorcha.peer.topics.index.EnvelopeCount;
import dev.sorcha.peer.topics.order.Placement;

/** Counts messages for the metrics and the status. Thread-safe. */
public final class MessageCounter {

  private EnvelopeCount published = EnvelopeCount.NONE;
  private long next;
  private long late;
  private long reused;
  private long gaps;

  /** Counts one envelope. */
  public synchronized void onPublished(int messages) {
    published = published.plus(new EnvelopeCount(1, messages));
  }

  public synchronized EnvelopeCount published() {
    return published;
  }

  public synchronized void onIndexed(int messages, Placement placement) {
    switch (placement.kind()) {
      case NEXT -> next += messages;
      case LATE -> late += messages;
      case REUSED -> reused += messages;
    }
    gaps += placement.missing().size();
  }

  public synchronized MessageCounts counts(long invalidEnvelopes) {
    return new MessageCounts(published.messages(), next, late, reused, gaps, invalidEnvelopes);
  }
}
