package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.PreviewJson;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names the messages of an envelope where a command would otherwise show only its hash. */
public final class EnvelopeMessages {

  private EnvelopeMessages() {}

  /**
   * Returns the start of a line about published messages. A person gets the short ID of the first
   * one, and a script gets the hash of the envelope.
   */
  public static String firstCell(
      Console console, NodeClient client, String envelope, long firstNumber) {
    return (StandardStreams.hasViewer(console)
            ? ids(client, envelope)
            : Optional.<PreviewJson.MessageIds>empty())
        .filter(all -> firstNumber >= all.firstNumber())
        .flatMap(all -> all.ids().stream().skip(firstNumber - all.firstNumber()).findFirst())
        .map(id -> Formats.shortId(Cells.text(id)))
        .orElse(Cells.text(envelope));
  }

  /**
   * Returns a row about the messages of a transaction, or none for a plain one.
   *
   * @param digits what the user asked for; a message with this ID is the one that is named
   */
  static List<List<String>> rows(NodeClient client, String hash, String digits) {
    return ids(client, hash).filter(all -> !all.ids().isEmpty()).stream()
        .map(all -> {
          String id =
              all.ids().stream()
                  .filter(it -> it.startsWith(digits))
                  .findFirst()
                  .orElse(all.ids().getFirst());
          return List.of("message", describe(id, all.ids().size(), all.topic()));
        })
        .toList();
  }

  /** Formats a table of transactions, with a last column for messages if any of them has some. */
  public static <T> List<String> table(
      List<String> columns,
      List<T> rows,
      Function<T, List<String>> cells,
      Function<T, PreviewJson.@Nullable EnvelopeSummary> messages) {
    return rows.stream().allMatch(row -> messages.apply(row) == null)
        ? Formats.table(columns, rows, cells)
        : Formats.table(
            append(columns, "MESSAGES"),
            rows,
            row -> append(cells.apply(row), describe(messages.apply(row))));
  }

  private static List<String> append(List<String> cells, String last) {
    return Stream.concat(cells.stream(), Stream.of(last)).toList();
  }

  /** Returns a text such as {@code 1032ab75da and 2 more in sales}, or a dash without messages. */
  public static String describe(PreviewJson.@Nullable EnvelopeSummary messages) {
    return messages == null ? "-" : describe(messages.id(), messages.count(), messages.topic());
  }

  private static String describe(String id, int count, String topic) {
    return Formats.shortId(Cells.text(id))
        + (count > 1 ? " and " + (count - 1) + " more" : "")
        + " in "
        + Cells.text(topic);
  }

  private static Optional<PreviewJson.MessageIds> ids(NodeClient client, String hash) {
    try {
      return OptionalDetails.get(
          client,
          "/api/v1/transactions/" + NodeClient.encoded(hash) + "/messages",
          PreviewJson.MessageIds.class);
    } catch (NodeUnreachable stopped) {
      // The command already has its result, and must report it.
      return Optional.empty();
    }
  }
}
