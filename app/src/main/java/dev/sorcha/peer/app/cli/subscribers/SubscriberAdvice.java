package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.service.subscribers.HandlerFailure;
import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.time.Instant;
import java.util.Optional;

/** Says what holds a subscriber up, and which commands help. */
final class SubscriberAdvice {
  private static final int MAX_ERROR_LENGTH = 400;

  private SubscriberAdvice() {}

  /** Whether it makes no progress, or its handler has failed on the next item. */
  static boolean isHeldUp(SubscriberJson.Row row) {
    return row.next() != null
        && row.skipped() == 0
        && (row.state().equals("stuck") || row.failure() != null);
  }

  /** Returns the advice for a handler that may still hang on a skipped item. */
  static Optional<String> afterSkip(SubscriberJson.Row row) {
    return row.skipped() == 0 || !row.state().equals("stuck")
        ? Optional.empty()
        : Optional.of(
            "no progress since %d was skipped; a skip does not interrupt a handler, so restart the application"
                .formatted(row.skipped()));
  }

  /** {@code 4fc51a9e02 (sequence 7)}, or {@code 1032ab75da (position 7 of orders)}. */
  static String item(SubscriberJson.Item next) {
    if (next.topic().isEmpty()) {
      return Formats.shortId(Cells.text(next.hash())) + " (sequence " + next.sequence() + ")";
    }
    String place = "position " + next.sequence() + " of " + Cells.text(next.topic());
    return next.id() == null ? place : Formats.shortId(Cells.text(next.id())) + " (" + place + ")";
  }

  static String error(HandlerFailure failure, Instant now) {
    return "%s (%s, the last %s)"
        .formatted(
            Formats.sanitize(failure.error(), MAX_ERROR_LENGTH),
            Formats.count(failure.attempts(), "attempt"),
            Cells.relative(failure.at(), now));
  }

  static String rejections(SubscriberJson.Row row) {
    return Formats.count(row.rejected(), Counts.unitOf(row));
  }

  /** Returns a command for this subscriber, in quotes. */
  static String command(String verb, String name, String options) {
    return "'sorcha-peer subscribers "
        + verb
        + " "
        + CommandHints.word(Cells.text(name))
        + options
        + "'";
  }

  /** Returns the command that skips this item, unless the subscriber has moved on. */
  static String skip(String name, SubscriberJson.Item next) {
    return command("skip", name, " --sequence " + next.sequence());
  }
}
