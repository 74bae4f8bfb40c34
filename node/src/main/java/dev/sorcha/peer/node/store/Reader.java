package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.facts.Subscriber;
import dev.sorcha.peer.node.facts.SubscriberVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads on one platform thread. A virtual thread in native code blocks its carrier, and an
 * interrupt would close the files.
 *
 * <p>No read transaction outlives a call; otherwise the WAL could not be emptied and would grow
 * without limit.
 */
final class Reader implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Reader.class);

  /** Most rejected IDs to read at a start: as many as the core remembers. */
  private static final int MOST_REJECTED = 65_536;

  private final Database queue;
  private final LogReads transactions;
  private final LargeReads large;
  private final Path peers;
  private final ThreadPoolExecutor executor;

  /** Used only by the reader thread. */
  private @Nullable Connection connection;

  /**
   * @param maxWaiting most waiting reads; further ones are refused
   */
  Reader(Database queue, Path queueFile, LogReads transactions, Path peers, int maxWaiting) {
    this.queue = queue;
    this.transactions = transactions;
    this.large = new LargeReads(LargeFiles.of(queueFile));
    this.peers = peers;
    this.executor =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(maxWaiting),
            Thread.ofPlatform().daemon().name("store-reader").factory());
  }

  private interface Query<T> {
    T read() throws SQLException, IOException, StoreException;
  }

  private interface Rows<T> {
    T on(Connection connection) throws SQLException;
  }

  int waiting() {
    return executor.getQueue().size();
  }

  /**
   * Reads a body later and passes it on. Never blocks.
   *
   * @param otherwise runs if the read fails, and it is unknown whether the body exists
   */
  void load(TxId id, Consumer<Optional<Transaction>> then, Runnable otherwise) {
    later(() -> body(id), then, otherwise);
  }

  /** Reads several bodies later and passes on those that exist. Never blocks. */
  void load(List<TxId> ids, Consumer<List<Transaction>> then) {
    later(
        () -> ids.stream().flatMap(id -> loaded(id).stream()).toList(),
        then,
        () -> then.accept(List.of()));
  }

  private Optional<Transaction> loaded(TxId id) {
    try {
      return run(() -> body(id));
    } catch (StoreException e) {
      log.error("cannot read the body of {}: {}", id, e.getMessage());
      return Optional.empty();
    }
  }

  Optional<Transaction> find(TxId id) throws StoreException {
    return ask(
        () -> {
          Optional<LogRecord> record = transactions.read(id);
          return record.flatMap(it -> it.is(LogRecord.LARGE) ? large.whole(it) : small(it));
        });
  }

  /** Returns those bodies up to 1 MiB that exist. */
  List<Transaction> find(List<TxId> ids) throws StoreException {
    return ask(
        () ->
            transactions.read(ids).stream()
                .filter(it -> !it.is(LogRecord.LARGE))
                .flatMap(it -> small(it).stream())
                .toList());
  }

  Optional<Manifest> contents(TxId id) throws StoreException {
    return ask(() -> transactions.read(id).map(LargeReads::contents));
  }

  Optional<Chunk> chunk(TxId id, int place) throws StoreException {
    return ask(() -> piece(id, place)).chunk();
  }

  private LargeReads.Piece piece(TxId id, int place) throws IOException {
    return transactions
        .read(id)
        .map(record -> large.chunk(record, place))
        .orElse(new LargeReads.Piece(0, Optional.empty()));
  }

  /** Reads a chunk later; passes on an empty piece if that fails. Never blocks. */
  void loadChunk(TxId id, int place, Consumer<LargeReads.Piece> then) {
    later(
        () -> piece(id, place), then, () -> then.accept(new LargeReads.Piece(0, Optional.empty())));
  }

  /** Reads a manifest later; passes on an empty result if that fails. Never blocks. */
  void loadContents(TxId id, Consumer<Optional<Manifest>> then) {
    later(
        () -> transactions.read(id).map(LargeReads::contents),
        then,
        () -> then.accept(Optional.empty()));
  }

  private <T> void later(Query<T> query, Consumer<T> then, Runnable otherwise) {
    try {
      executor.execute(
          () -> {
            T read;
            try {
              read = run(query);
            } catch (StoreException e) {
              log.error("cannot read a transaction: {}", e.getMessage());
              otherwise.run();
              return;
            }
            then.accept(read);
          });
    } catch (RejectedExecutionException tooMany) {
      log.warn("store busy with {} waiting reads: skipped one", waiting());
      otherwise.run();
    }
  }

  /** See {@link LogReads#deliveriesAfter}. */
  List<Delivery> deliveriesAfter(long cursor, long goneThrough, int most) throws StoreException {
    return ask(() -> transactions.deliveriesAfter(cursor, goneThrough, most));
  }

  /** Looks up a transaction in the log. */
  Optional<LogReads.Known> known(TxId id) throws StoreException {
    return ask(() -> transactions.known(id));
  }

  List<Subscriber> subscribers() throws StoreException {
    return ask(() -> rows(SubscriberRows::all));
  }

  List<SubscriberVerdict> verdicts(TxId id) throws StoreException {
    return ask(() -> rows(open -> VerdictRows.of(open, id)));
  }

  StoredState storedState(int heldIds) throws StoreException {
    return ask(
        () -> {
          PeersFile.Known known = PeersFile.load(peers);
          return new StoredState(
              rows(StoredOutbox::waiting),
              rows(StoredOutbox::dead),
              transactions.newest(heldIds),
              known.pins(),
              known.peers(),
              known.tableKey(),
              known.reputations(),
              rows(open -> VerdictRows.rejected(open, MOST_REJECTED)));
        });
  }

  private <T> T rows(Rows<T> query) throws SQLException, StoreException {
    Connection open = connection == null ? queue.openReader() : connection;
    connection = open;
    return query.on(open);
  }

  private <T> T ask(Query<T> query) throws StoreException {
    try {
      return executor.submit(() -> run(query)).get();
    } catch (RejectedExecutionException refused) {
      throw new StoreException(
          executor.isShutdown()
              ? "the store is closed"
              : "the store is busy: " + waiting() + " reads wait; try again later",
          refused);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new StoreException("interrupted while reading", stopped);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StoreException refused) {
        throw refused;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private <T> T run(Query<T> query) throws StoreException {
    try {
      return query.read();
    } catch (IOException e) {
      throw new StoreException("the log cannot be read (" + e + "); check the disk", e);
    } catch (SQLException e) {
      disconnect();
      if (Database.isDamage(e)) {
        throw new StoreException(
            queue
                + " is damaged ("
                + e.getMessage()
                + "); start the node again: it then saves all intact rows",
            e);
      }
      throw new StoreException(
          queue + " cannot be read (" + e.getMessage() + "); check the disk", e);
    }
  }

  private void disconnect() {
    DiskFiles.close(connection);
    connection = null;
  }

  /** Returns a small body. */
  private Optional<Transaction> body(TxId id) throws IOException {
    return transactions.read(id).filter(it -> !it.is(LogRecord.LARGE)).flatMap(this::small);
  }

  /** Returns a body only if its hash matches its ID (guarantee D10). */
  private Optional<Transaction> small(LogRecord record) {
    Transaction body = Transaction.owning(record.content());
    if (body.id().equals(record.id())) {
      return Optional.of(body);
    }
    transactions.onDamage(record.id());
    return Optional.empty();
  }

  /** Completes waiting reads, refuses new ones, and closes the file. */
  @Override
  public void close() {
    executor.shutdown();
    try {
      if (executor.awaitTermination(2, TimeUnit.SECONDS)) {
        disconnect();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
