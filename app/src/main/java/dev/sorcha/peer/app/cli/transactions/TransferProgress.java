package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.EventJson;
import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.NodeOptions;
import dev.sorcha.peer.app.cli.http.EventStream;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Prints the progress of large bodies that a node is fetching, once a second on standard error.
 *
 * <p>Prints nothing while the node does not answer: the accompanying command reports that.
 */
final class TransferProgress implements AutoCloseable {

  /** More than a node fetches at a time; any further ones are not shown. */
  private static final int MAX_TRANSFERS = 16;

  private static final long PAUSE_MILLIS = 1_000;

  private final Console console;
  private final NodeOptions node;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicReference<@Nullable NodeClient> inUse = new AtomicReference<>();

  /** Last printed line per body. */
  private final ConcurrentHashMap<TxId, String> arriving = new ConcurrentHashMap<>();

  private TransferProgress(Console console, NodeOptions node) {
    this.console = console;
    this.node = node;
  }

  /** Starts printing until {@link #close}. */
  static TransferProgress start(Console console, NodeOptions node) {
    TransferProgress progress = new TransferProgress(console, node);
    Thread.ofVirtual().name("transfers").start(progress::follow);
    return progress;
  }

  private void follow() {
    do {
      try (NodeClient client = node.connect()) {
        inUse.set(client);
        long newest = client.get("/api/v1/events?limit=1", EventJson.Page.class).value().newest();
        Thread printer = Thread.ofVirtual().start(() -> show(client));
        try (EventStream events =
            new EventStream(
                client.stream("/api/v1/events/stream?kind=transaction&after=" + newest))) {
          Optional<EventStream.Event> event = events.next();
          while (event.isPresent() && !isEnded()) {
            onEvent(event.get().parse(LoggedEvent.class).value());
            event = events.next();
          }
        } finally {
          printer.interrupt();
        }
      } catch (IOException | CommandFailed | NodeUnreachable | ApiProblem away) {
        // The accompanying command reports it.
        arriving.clear();
      }
    } while (!isEndedAfterPause());
  }

  private boolean isEnded() {
    return ended.getCount() == 0;
  }

  private boolean isEndedAfterPause() {
    try {
      return ended.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stopped) {
      return true;
    }
  }

  private void onEvent(LoggedEvent event) {
    switch (event.code()) {
      case "transfer-begun" -> {
        if (arriving.size() < MAX_TRANSFERS) {
          arriving.put(idOf(event), "");
        }
      }
      case "transfer-ended", "transfer-failed" -> arriving.remove(idOf(event));
      default -> {}
    }
  }

  private static TxId idOf(LoggedEvent event) {
    return TxId.parse(event.fields().getOrDefault("tx", ""));
  }

  private void show(NodeClient client) {
    while (!isEndedAfterPause()) {
      for (TxId id : arriving.keySet()) {
        try {
          StatusJson.Transfer transfer = new OutboxClient(client).statusOf(id).value().transfer();
          String line = transfer != null ? TxRows.transfer(transfer) : "";
          String before = line.isEmpty() ? null : arriving.replace(id, line);
          if (before != null && !before.equals(line)) {
            console.say("fetching " + id.shortHex() + ": " + line);
          }
        } catch (NodeUnreachable | ApiProblem away) {
          return;
        }
      }
    }
  }

  @Override
  public void close() {
    ended.countDown();
    NodeClient client = inUse.get();
    if (client != null) {
      client.close();
    }
  }
}
