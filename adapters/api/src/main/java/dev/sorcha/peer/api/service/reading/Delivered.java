package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.topics.index.IndexEntry;
import java.util.Optional;

/**
 * One row of this node's delivery order.
 *
 * @param sequence position in that order, from 1; numbers may be left out
 * @param receivedAtMillis time of the commit, in Unix milliseconds
 * @param fromPeer ID of the peer that sent the bytes; empty for an own submission
 * @param message present if the row is a message. Its position then takes the place of the
 *     sequence, and the other components describe its envelope
 * @param gap what the reader has passed since its previous row
 * @param isRetry whether an operator has asked for this rejected item, which is out of order
 * @param isOvertaken whether it is a retry, and the subscriber may have a newer message of its
 *     origin and topic
 * @param rewoundAt the time of the rewind that has asked for this row again; otherwise 0
 */
public record Delivered(
    long sequence,
    TxId id,
    int sizeBytes,
    long receivedAtMillis,
    String fromPeer,
    Optional<Gap> gap,
    Optional<IndexEntry> message,
    boolean isRetry,
    boolean isOvertaken,
    long rewoundAt) {
  /** Creates a row that is not marked for any subscriber. */
  public Delivered(
      long sequence,
      TxId id,
      int sizeBytes,
      long receivedAtMillis,
      String fromPeer,
      Optional<Gap> gap,
      Optional<IndexEntry> message,
      boolean isRetry) {
    this(sequence, id, sizeBytes, receivedAtMillis, fromPeer, gap, message, isRetry, false, 0);
  }

  /** Returns the row of a message. */
  static Delivered of(IndexEntry entry, long position) {
    return new Delivered(
        position,
        entry.hash(),
        entry.sizeBytes(),
        entry.receivedAt(),
        "",
        Optional.empty(),
        Optional.of(entry),
        false);
  }

  public static Delivered of(Delivery row, Optional<Gap> gap) {
    return new Delivered(
        row.sequence(),
        row.id(),
        row.sizeBytes(),
        row.receivedAt().toEpochMilli(),
        row.from().map(PeerId::hex).orElse(""),
        gap,
        Optional.empty(),
        false);
  }

  Delivered withGap(Optional<Gap> passed) {
    return new Delivered(
        sequence,
        id,
        sizeBytes,
        receivedAtMillis,
        fromPeer,
        passed,
        message,
        isRetry,
        isOvertaken,
        rewoundAt);
  }

  public Delivered asOvertaken() {
    return new Delivered(
        sequence,
        id,
        sizeBytes,
        receivedAtMillis,
        fromPeer,
        gap,
        message,
        isRetry,
        true,
        rewoundAt);
  }

  /** Returns this row with the time of a rewind, if the node already had it then. */
  public Delivered after(Subscriber.Rewind rewind) {
    return sequence > rewind.through()
        ? this
        : new Delivered(
            sequence,
            id,
            sizeBytes,
            receivedAtMillis,
            fromPeer,
            gap,
            message,
            isRetry,
            isOvertaken,
            rewind.at());
  }
}
