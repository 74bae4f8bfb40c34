package dev.sorcha.peer.api.service.reading;

import java.time.Duration;
import java.util.List;

/** A feed that follows one cursor through its source. Named subscribers are built on it. */
public interface CursorFeed extends Feed {

  /**
   * Returns up to {@code max} rows, or none after the timeout.
   *
   * @throws ApiException with CURSOR_TOO_OLD if the next rows were pruned or are lost
   */
  List<Delivered> next(Duration timeout, int max) throws InterruptedException;

  /** Reports that a row was written to the subscriber with this name. */
  void written(Delivered row, String subscriber);
}
