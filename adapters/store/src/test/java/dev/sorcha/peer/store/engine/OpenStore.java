package dev.sorcha.peer.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.sql.ConnectionSource;
import dev.sorcha.peer.store.sql.Database;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A store in a folder, with its answers so far. */
public final class OpenStore implements AutoCloseable {

  public static final PeerId ALICE = new PeerId("a".repeat(64));
  public static final PeerId BOB = new PeerId("b".repeat(64));

  /** Time limit of a test's condition. */
  public static final Duration SOON = Duration.ofSeconds(30);

  final Path file;
  public final TransactionStore store;
  final BlockingQueue<Input> said;
  public final List<Delivery> committed;

  /** News about damage, which come at any time and so are not among the answers. */
  public final Queue<Input> repairNews;

  private OpenStore(
      Path file,
      TransactionStore store,
      BlockingQueue<Input> said,
      List<Delivery> committed,
      Queue<Input> repairNews) {
    this.file = file;
    this.store = store;
    this.said = said;
    this.committed = committed;
    this.repairNews = repairNews;
  }

  public static OpenStore in(Path folder) throws StoreException {
    return in(folder, StoreConfig.DEFAULT);
  }

  public static OpenStore in(Path folder, StoreConfig config) throws StoreException {
    Path file = folder.resolve(TransactionStore.QUEUE_FILE);
    return in(folder, config, database(file));
  }

  public static OpenStore in(Path folder, StoreConfig config, ConnectionSource source)
      throws StoreException {
    return in(folder, config, source, System::nanoTime);
  }

  /** A store whose clock the test controls. */
  public static OpenStore in(
      Path folder, StoreConfig config, ConnectionSource source, LongSupplier nanos)
      throws StoreException {
    return in(folder, config, source, Segment.Disk.REAL, nanos);
  }

  /** A store with a disk that the test controls. */
  public static OpenStore in(
      Path folder,
      StoreConfig config,
      ConnectionSource source,
      Segment.Disk disk,
      LongSupplier nanos)
      throws StoreException {
    Path file = folder.resolve(TransactionStore.QUEUE_FILE);
    BlockingQueue<Input> said = new LinkedBlockingQueue<>();
    List<Delivery> committed = new CopyOnWriteArrayList<>();
    Queue<Input> repairNews = new ConcurrentLinkedQueue<>();
    TransactionStore store =
        new TransactionStore(
            folder,
            file,
            config,
            eachAnswer(input -> said(input, input instanceof Input.OfRepair ? repairNews : said)),
            committed::addAll,
            TestEnvironments.with(source, disk, nanos));
    return new OpenStore(file, store, said, committed, repairNews);
  }

  /** A store whose clock the test controls: while it stands still, no write is due. */
  public static OpenStore in(Path folder, LongSupplier nanos) throws StoreException {
    Path file = folder.resolve(TransactionStore.QUEUE_FILE);
    return in(folder, StoreConfig.DEFAULT, database(file), nanos);
  }

  /** Returns a sink for a store that passes on the answers of each group one by one. */
  public static Consumer<Input> eachAnswer(Consumer<Input> sink) {
    return input -> {
      if (input instanceof Input.Committed(var answers)) {
        answers.forEach(sink);
      } else {
        sink.accept(input);
      }
    };
  }

  /** Hides fsyncs, whose time matters only to {@link FlushedTest}, and changes of state. */
  private static void said(Input input, Queue<Input> said) {
    if (input instanceof Input.Kept kept) {
      said.add(new Input.Kept(kept.id(), true, kept.already(), kept.laterRecords()));
    } else if (!(input instanceof Input.Flushed || input instanceof Input.StorageChanged)) {
      said.add(input);
    }
  }

  public static Database database(Path file) {
    return Database.ofQueue(file);
  }

  /** Opens and closes the files as a start does, without running a store on them. */
  public static void recoverFiles(Path dataDir, Path queueFile) throws StoreException {
    new OpenFiles(dataDir, queueFile, StoreConfig.DEFAULT, StoreEnvironment.real(queueFile))
        .close();
  }

  /** What a starting node would read from the store. */
  public StoredState storedState() throws StoreException {
    return store.loader().storedState(_ -> false);
  }

  public static StoreConfig bounded(long maxBytes, long maxRows) {
    return StoreConfig.DEFAULT
        .withMaxBytes(maxBytes)
        .withMaxRows(maxRows)
        .withHeldIds(1_000)
        .withMaxWaiting(1_000)
        .withMaxWaitingBytes(1 << 20)
        .withMaxWaitingReads(1_000);
  }

  public static Transaction transaction(String text) {
    return Transaction.of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The next answer of the store. */
  public Input next() throws InterruptedException {
    Input input = said.poll(SOON.toSeconds(), TimeUnit.SECONDS);
    assertThat(input).as("an answer within %s", SOON).isNotNull();
    return input;
  }

  /** Saves a change and returns its answer. */
  public Input answerTo(Change change) throws InterruptedException {
    store.save(change);
    return next();
  }

  public long accept(Transaction transaction) throws InterruptedException {
    Input answer = answerTo(new Change.Accept(transaction));
    assertThat(answer).isInstanceOf(Input.Accepted.class);
    return ((Input.Accepted) answer).sequence();
  }

  public void keep(Transaction transaction, PeerId from) throws InterruptedException {
    assertThat(answerTo(new Change.Keep(transaction, from)))
        .isInstanceOfSatisfying(
            Input.Kept.class, kept -> assertThat(kept.id()).isEqualTo(transaction.id()));
  }

  /** Waits until all answered changes have their rows, without waiting for the regular write. */
  public void settle() {
    // An edit may overtake changes.
    store.bansWritten().join();
    assertThat(store.subscribers().remove("nobody").join()).isFalse();
  }

  /** A second connection, like that of an operator's shell. */
  public Connection shell() throws SQLException {
    return shell(file);
  }

  public static Connection shell(Path file) throws SQLException {
    return DriverManager.getConnection("jdbc:sqlite:" + file);
  }

  public static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  public static String ask(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      return row.next() ? String.valueOf(row.getString(1)) : "nothing";
    }
  }

  public void run(String sql) throws SQLException {
    try (Connection shell = shell()) {
      run(shell, sql);
    }
  }

  public String ask(String sql) throws SQLException {
    try (Connection shell = shell()) {
      return ask(shell, sql);
    }
  }

  @Override
  public void close() {
    store.close();
  }

  /** Opens a subscriber of transactions, as the API does. */
  public CompletableFuture<Optional<Subscriber>> subscribe(String name, long start) {
    long pruned = start == 0 ? store.firstSequence() - 1 : 0;
    return store.subscribers().open(ShareOwner.EMBEDDED, name, start, pruned, "");
  }
}
