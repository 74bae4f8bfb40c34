package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.PublicationRows;
import dev.sorcha.peer.store.outbox.OutboxRows;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The publisher's access to the {@link PublicationRows}. Changes never block, and reads see them at
 * once. A damaged row counts as missing.
 */
public final class PublicationStore {
  private static final Duration SAVE_DELAY = Duration.ofSeconds(1);

  private final PublicationRows rows;
  private final StoreReader reader;
  private final Turns writing;

  PublicationStore(PublicationRows rows, StoreReader reader, Turns writing) {
    this.rows = rows;
    this.reader = reader;
    this.writing = writing;
  }

  public PublicationRows.Progress savedProgress() {
    return rows.saved();
  }

  /**
   * States that the changes so far cover all own envelopes up to a sequence. Nothing after it is
   * pruned.
   */
  public void report(long through, long uptimeMillis) {
    boolean freesLog = through > rows.recordedThrough();
    rows.report(new PublicationRows.Progress(through, uptimeMillis));
    if (freesLog) {
      writing.wakeWithin(SAVE_DELAY);
    }
  }

  /** Whether further changes must wait for a checkpoint. */
  public boolean isFull() {
    return rows.isFull();
  }

  /** The numbers of the saved blocks, ascending. */
  public List<Long> blockNumbers() throws StoreException {
    return reader.query(PublicationRows::blockNumbers);
  }

  public Optional<byte[]> block(long number) throws StoreException {
    Optional<byte[]> unsaved = rows.unsavedBlock(number);
    return unsaved.isPresent()
        ? unsaved.filter(it -> it.length > 0)
        : reader.query(on -> PublicationRows.block(on, number));
  }

  /** Keeps the buffer, whose remaining bytes must not change. */
  public void putBlock(long number, ByteBuffer content) {
    rows.putBlock(number, content);
  }

  public void deleteBlock(long number) {
    rows.putBlock(number, ByteBuffer.allocate(0));
  }

  /** Whether a transaction is a dead letter, or was one until an operator discarded it. */
  public boolean isDeadOrDiscarded(TxId id) throws StoreException {
    return reader.query(on -> OutboxRows.isDeadOrDiscarded(on, id));
  }

  public Optional<byte[]> head(String topic) throws StoreException {
    Optional<byte[]> unsaved = rows.unsavedHead(topic);
    return unsaved.isPresent() ? unsaved : reader.query(on -> PublicationRows.head(on, topic));
  }

  public void putHead(String topic, byte[] content) {
    rows.putHead(topic, content);
  }
}
