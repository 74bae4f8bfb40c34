package dev.sorcha.peer.values;

import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.model.Sha256;
import dev.sorcha.peer.store.StoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The versions of a node's tables, for its summary and the list of members. Neither may wait long
 * for the disk, so another thread reads them, and a caller may get those of an earlier moment.
 */
public final class TableVersions {

  /** The most tables of its own that a node compares with the sites' copies. */
  private static final int MAX_OWN = 64;

  private static final Duration MAX_WAIT = Duration.ofMillis(200);

  /**
   * The tables at one moment.
   *
   * @param own some of those that this node writes
   * @param reported what its summary says
   */
  public record Listed(List<Table> own, NodeSummary.Tables reported) {
    private static final Listed UNKNOWN = new Listed(List.of(), NodeSummary.Tables.UNKNOWN);
  }

  private final Values values;
  private volatile Listed latest = Listed.UNKNOWN;

  /** The {@link Values#changeCount} from before the last successful read. */
  private volatile long seen = -1;

  private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

  TableVersions(Values values) {
    this.values = values;
  }

  /** Waits briefly if a table has changed. */
  Listed current() {
    try {
      refreshed().get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException slow) {
      // A later call gets the result.
    }
    return latest;
  }

  private synchronized CompletableFuture<Void> refreshed() {
    if (reading.isDone() && seen != values.changeCount()) {
      reading =
          CompletableFuture.runAsync(
              this::read, Thread.ofPlatform().daemon().name("topic-versions")::start);
    }
    return reading;
  }

  private void read() {
    long changes = values.changeCount();
    try {
      List<Table> first = values.tables("", "", _ -> true, NodeSummary.Tables.MAX + 1);
      latest =
          new Listed(
              values.ownTables().stream().limit(MAX_OWN).toList(),
              new NodeSummary.Tables(first.stream().map(TableVersions::of).toList(), true));
      seen = changes;
    } catch (StoreException unreadable) {
      // The finding values.failing reports a lasting failure.
      latest = Listed.UNKNOWN;
    }
  }

  /** Returns a table as a summary names it. */
  public static NodeSummary.TableVersion of(Table table) {
    String name = table.id().topic() + "," + table.id().origin().hex();
    byte[] hash = Sha256.newDigest().digest(name.getBytes(StandardCharsets.UTF_8));
    return new NodeSummary.TableVersion(
        ByteBuffer.wrap(hash).getLong(), table.version(), table.isComplete());
  }
}
