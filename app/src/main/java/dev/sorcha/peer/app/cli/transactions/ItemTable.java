package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.app.cli.terminal.TerminalSize;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TextWidth;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/**
 * Prints transactions and messages one by one, so its columns have fixed widths. On a terminal,
 * each line is cut to the width of the window.
 */
public final class ItemTable {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private static final int NAME_WIDTH = 14;

  /** The least time between two requests for names. */
  private static final Duration NAME_REFRESH = Duration.ofSeconds(10);

  private final Console console;
  private final int width;
  private PeerNames names = PeerNames.NONE;
  private Instant namesAt = Instant.MIN;

  public ItemTable(Console console) {
    this.console = console;
    this.width =
        StandardStreams.hasViewer(console) ? TerminalSize.current().columns() : Integer.MAX_VALUE;
  }

  /**
   * Prints the heading.
   *
   * @param who the heading of the column of names
   */
  public void printHeading(String who) {
    print("TIME", "HASH", who, "CONTENT");
  }

  /** Prints an item with the peer that relayed it. */
  public void print(ListedItem item, NodeClient client) throws NodeUnreachable {
    print(item.row().receivedAt(), item.id(), via(item.row().from(), client), item.content());
  }

  public void print(long receivedAt, String id, String name, String content) {
    print(time(receivedAt), Formats.shortId(Cells.text(id)), name, content);
  }

  private void print(String time, String id, String name, String content) {
    String padding = " ".repeat(Math.max(0, NAME_WIDTH - TextWidth.of(name)));
    console.print(
        TextWidth.cut("%-19s  %-10s  %s%s  %s".formatted(time, id, name, padding, content), width));
  }

  /** Formats Unix milliseconds in the local time zone, as {@code --since} reads them. */
  public static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
  }

  private String via(String from, NodeClient client) throws NodeUnreachable {
    if (from.isEmpty()) {
      return "local";
    }
    Optional<PeerId> peer = PeerId.named(from);
    Instant now = Instant.now();
    if (peer.flatMap(names::get).isEmpty() && now.isAfter(namesAt.plus(NAME_REFRESH))) {
      names = OptionalDetails.names(client, console);
      namesAt = now;
    }
    return peer.flatMap(names::get)
        .map(name -> name.shown(NAME_WIDTH))
        .orElseGet(() -> Formats.shortId(Cells.text(from)));
  }
}
