package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.base.facts.Gap;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Source of the rows of a stream. Only the stream's thread uses it. */
public interface Feed extends AutoCloseable {

  /**
   * Returns the next rows; none after the time-out.
   *
   * @throws ApiException with the reason if the stream must end
   */
  List<Delivered> next(Duration time) throws InterruptedException;

  /**
   * Checks that the stream may continue, without taking rows.
   *
   * @throws ApiException with the reason if the stream must end
   */
  default void requireOpen() {}

  /**
   * Returns the gap that follows the last row, and that the next one will report. Any thread may
   * call it.
   */
  default Optional<Gap> pendingGap() {
    return Optional.empty();
  }

  /**
   * Called before each row of the last batch is written.
   *
   * @return whether to write it
   * @throws ApiException with the reason if the stream must end; the row is not written
   */
  boolean sending(Delivered row);

  /**
   * Takes the place of {@link #sending} for a message.
   *
   * @return what to write, which may be a {@linkplain OpenedMessage#withheld notice}
   */
  default Optional<OpenedMessage> admit(OpenedMessage message) {
    return sending(message.row()) ? Optional.of(message) : Optional.empty();
  }

  /**
   * Takes the place of {@link #sending} for a row that is not written. A subscriber's cursor passes
   * it once all earlier rows are acknowledged.
   */
  default void withhold(Withheld row) {}

  /** Moves a subscriber's cursor past the withheld rows that it may pass, and awaits the fsync. */
  default void passWithheld() {}

  /** Returns the cursor after the envelopes that follow the last row; 0 if it has left none out. */
  default long passedThrough() {
    return 0;
  }

  /**
   * Returns how often a shared subscriber's row was given to workers since the node's start, this
   * time included; 0 if the rows are not shared.
   */
  default int deliveries(Delivered row) {
    return 0;
  }

  /**
   * Called before a row is written without its bytes, which is right only if they were pruned.
   *
   * @throws ApiException with the gap if reading them has revealed damage
   */
  default void requireUndamaged(Delivered row) {}

  /** Called after a row of the last batch was written. */
  void written(Delivered row);

  /** Called at the end of the stream. */
  @Override
  void close();
}
