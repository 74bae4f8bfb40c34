package dev.sorcha.peer.api.model;

import dev.sorcha.peer.core.boundary.Report;
import java.util.List;

/** The JSON documents about draining a node. */
public final class DrainJson {

  public static final String SCHEMA = "drain/v1";

  private DrainJson() {}

  /**
   * The progress of a drain.
   *
   * @param state {@code draining}, {@code drained}, or {@code left} after the time-out
   * @param entries remaining transactions, 200 at most; only in the last line
   */
  public record Line(String schema, String state, int waiting, List<OutboxJson.Entry> entries) {

    public static Line draining(int waiting) {
      return new Line(SCHEMA, "draining", waiting, List.of());
    }

    public static Line drained(Report.Waiting left) {
      return new Line(
          SCHEMA,
          left.queue().waiting() == 0 ? "drained" : "left",
          left.queue().waiting(),
          left.rows().stream().map(OutboxJson.Entry::of).toList());
    }
  }
}
