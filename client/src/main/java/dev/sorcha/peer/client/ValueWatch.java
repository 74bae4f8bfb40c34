package dev.sorcha.peer.client;

import dev.sorcha.peer.client.NodeCalls.TableUpdate;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Asks the node for each new state of a table, and calls a handler on a thread of its own. */
final class ValueWatch extends PollingConsumer {

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  /** Limits the rate of requests if something responds without waiting. */
  private static final long IDLE_PAUSE_MILLIS = 100;

  private final String topic;
  private final Function<Optional<ValueTable>, CompletableFuture<Optional<TableUpdate>>> readAfter;
  private final java.util.function.Consumer<? super ValueTable> handler;

  ValueWatch(
      String topic,
      Function<Optional<ValueTable>, CompletableFuture<Optional<TableUpdate>>> readAfter,
      java.util.function.Consumer<? super ValueTable> handler,
      java.util.function.Consumer<? super Throwable> onFatalError) {
    super("sorcha-peer-values-" + topic, onFatalError);
    this.topic = topic;
    this.readAfter = readAfter;
    this.handler = handler;
  }

  @Override
  void poll() throws InterruptedException {
    WatchedTable table = new WatchedTable();
    Optional<ValueTable> seen = Optional.empty();
    int failures = 0;
    while (!isStopping()) {
      Optional<TableUpdate> update = Optional.empty();
      long pauseMillis = IDLE_PAUSE_MILLIS;
      try {
        update = resultOf(readAfter.apply(seen)).flatMap(news -> news);
        failures = 0;
      } catch (PeerException.TableUnknown unknown) {
        if (seen.isPresent()) {
          LOG.log(Level.WARNING, "the node no longer has the table {0}; waiting for it", topic);
        }
        seen = Optional.empty();
        failures = 0;
      } catch (PeerException refusal) {
        if (!refusal.isTemporary()) {
          throw refusal;
        }
        if (failures == 0) {
          LOG.log(Level.WARNING, "waiting for the values of {0}: {1}", topic, refusal.getMessage());
        }
        pauseMillis = refusal.attempt().pauseMillis(failures++);
      }
      if (update.isPresent()) {
        seen = Optional.of(update.get().table());
        handler.accept(table.after(update.get()));
      } else {
        pause(pauseMillis);
      }
    }
  }
}
