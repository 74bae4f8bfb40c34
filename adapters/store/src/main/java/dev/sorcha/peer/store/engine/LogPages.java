package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.history.serving.LogListing;
import dev.sorcha.peer.core.history.serving.LogView;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Gaps;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.retention.ArchiveInventory;
import dev.sorcha.peer.store.retention.DisplacedIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Reads the log for the neighbours that follow it, and looks up what their logs name. Thread-safe.
 */
public final class LogPages {

  /** What the log itself does not record. */
  public interface Identity {
    /** See {@link LogView#run}. */
    long run();

    /** See {@link LogView#starts}. */
    List<LogView.Start> starts();

    /** See {@link LogView#resolve}. */
    OptionalLong resolve(LogPosition cursor);

    /** See {@link LogView#isWithheld}. */
    boolean isWithheld(long position);
  }

  private final StoreReader reader;
  private final TransactionLog log;
  private final LogReads records;
  private final BodyReads bodies;
  private final Gaps gaps;
  private final LongSupplier last;

  /** A later record is still being written: readers do not see it, and the write may fail. */
  private final LongSupplier lastCommitted;

  private final InstantSource wallClock;
  private final long maxIds;
  private final Optional<ArchiveInventory> inventory;

  /**
   * The pages of one request share a limit of age, and each dates its transactions alike. Together
   * they must therefore be shorter than the tenth of its memory that a reader keeps in reserve. The
   * smallest store remembers about twice the IDs that a node holds in memory.
   */
  private final int maxPageRecords;

  LogPages(
      StoreReader reader,
      OpenFiles files,
      BodyReads bodies,
      LongSupplier last,
      LongSupplier lastCommitted,
      InstantSource wallClock,
      Optional<ArchiveInventory> inventory,
      StoreConfig config) {
    this.inventory = inventory;
    this.reader = reader;
    this.log = files.log;
    this.gaps = files.gaps;
    this.records = log.reads();
    this.bodies = bodies;
    this.last = last;
    this.lastCommitted = lastCommitted;
    this.wallClock = wallClock;
    this.maxIds = config.maxRows();
    this.maxPageRecords = Math.max(1, 2 * config.heldIds() / 10 / config.pagesPerRequest());
  }

  /** Lists a page for a peer. Never blocks. */
  public void list(Effect.ListLog request, Identity identity, Consumer<Input> then) {
    reader.readAsync(
        () -> Optional.of(read(identity, listing -> listing.page(request.ask()))),
        Optional.<HistoryPage>empty(),
        page -> then.accept(new Input.LogListed(request.reader(), request.ask(), page)));
  }

  /** Reads the first bodies of a request. Never blocks. */
  public void load(Effect.LoadLogBodies request, Consumer<Input.LogBodiesLoaded> then) {
    reader.readAsync(
        () -> {
          List<LogRecord> read = new ArrayList<>();
          int taken = records.read(request.ids(), Effect.LoadLogBodies.BYTES, read);
          return new Input.LogBodiesLoaded(
              request, request.ids().subList(0, taken), bodies.verified(read));
        },
        request.refusal(),
        then);
  }

  /**
   * Looks up which transactions the log lacks. If the log cannot be read, a save still recognises
   * its duplicates. It needs the displaced IDs too, so the look-up fails without them. Never
   * blocks.
   *
   * <p>An archive lacks what it has pruned. But its applications have had that, so it is no loss.
   */
  public void findMissing(Effect.FindMissing request, Consumer<Input> then) {
    boolean needsBodies =
        inventory.isPresent() && !(request.requester() instanceof LookupFor.Shortfall);
    reader.readAsync(
        () -> {
          List<TxId> absent =
              StoreReader.orElse(() -> notInLog(request.ids(), needsBodies), request.ids());
          List<TxId> missing =
              needsBodies || absent.isEmpty()
                  ? absent
                  : reader.queryOnThisThread(on -> DisplacedIds.unknown(on, absent));
          return new Input.MissingFound(request.peer(), request.requester(), missing);
        },
        new Input.MissingFound(
            request.peer(), request.requester(), request.ids(), /* hasFailed= */ true),
        then);
  }

  private List<TxId> notInLog(List<TxId> ids, boolean needsBodies) throws IOException {
    Set<TxId> candidates = records.candidates(ids);
    List<TxId> absent = new ArrayList<>();
    for (TxId id : ids) {
      if (!candidates.contains(id)
          || records
              .known(id)
              .filter(it -> it.sequence() <= lastCommitted.getAsLong())
              .filter(it -> it.hasBody() || !needsBodies)
              .isEmpty()) {
        absent.add(id);
      }
    }
    return absent;
  }

  /** Measures how far back the log recognises duplicates. */
  public LogMemory memory(Identity identity) throws StoreException {
    if (inventory.isPresent()) {
      return LogMemory.ofArchive(
          Math.max(last.getAsLong(), lastRecord()), maxIds, inventory.get().pruned());
    }
    return reader.readBlocking(() -> read(identity, listing -> listing.memory(maxIds)));
  }

  /**
   * The records after a position, and an estimate of their bytes.
   *
   * @param since when the record at the next position was stored; empty if that is unknown
   */
  public record Tail(long records, long bytes, Optional<Instant> since) {

    /** Records of unknown age. */
    public Tail(long records, long bytes) {
      this(records, bytes, Optional.empty());
    }
  }

  /** Measures what each reader has yet to read; nothing after a failure. Never blocks. */
  public void measure(Map<PeerId, Long> cursors, Consumer<Map<PeerId, Tail>> then) {
    reader.readAsync(
        () -> {
          Map<PeerId, Tail> tails = new LinkedHashMap<>();
          for (Map.Entry<PeerId, Long> cursor : cursors.entrySet()) {
            long position = cursor.getValue();
            long count = records.recordsAfter(position);
            Optional<LogRecord> first =
                count == 0
                    ? Optional.empty()
                    : readableHeadAt(position + 1).filter(it -> it.position() == position + 1);
            tails.put(
                cursor.getKey(),
                new Tail(count, records.bytesAfter(position), first.map(LogRecord::at)));
          }
          return tails;
        },
        Map.<PeerId, Tail>of(),
        then);
  }

  /** Returns the position of the newest record; 0 if there is none. */
  public long lastRecord() throws StoreException {
    return reader.readBlocking(records::lastRecord);
  }

  /** Returns when the record at a position was stored; empty if it cannot be read. */
  public Optional<Instant> storedAt(long position) throws StoreException {
    return reader.readBlocking(() -> readableHeadAt(position).map(LogRecord::at));
  }

  /**
   * Whether the record at a position is an old transaction that came to an archive after it had
   * pruned.
   */
  public boolean isRefilled(long position) throws StoreException {
    Horizon.Marks marks = log.horizon().marks();
    return inventory.isPresent()
        && Math.max(marks.own(), marks.peers()) > 0
        && reader
            .readBlocking(() -> readableHeadAt(position))
            .flatMap(LogRecord::firstSeen)
            .isPresent();
  }

  /** Returns the newest position in a range whose record was fetched as an old one; otherwise 0. */
  public long lastFetchedOld(long after, long through, LongPredicate isImported)
      throws StoreException {
    return reader.readBlocking(() -> {
      for (long position = through; position > after; position--) {
        Optional<LogRecord> old = readableHeadAt(position).filter(it -> it.firstSeen().isPresent());
        if (old.isPresent() && !isImported.test(old.get().position())) {
          return old.get().position();
        }
      }
      return 0L;
    });
  }

  private Optional<LogRecord> readableHeadAt(long position) {
    try {
      return records.headAt(position);
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private <T> T read(Identity identity, Function<LogListing, T> question) throws IOException {
    try {
      return question.apply(new LogListing(new View(identity), wallClock.instant()));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private final class View implements LogView {
    private final Identity identity;

    View(Identity identity) {
      this.identity = identity;
    }

    @Override
    public long run() {
      return identity.run();
    }

    @Override
    public List<Start> starts() {
      return identity.starts();
    }

    @Override
    public Optional<Restore> latestRestore() {
      return gaps.known().all().reversed().stream()
          .filter(it -> it.gap().cause() == Gap.Cause.RESTORED)
          .findFirst()
          .map(it -> new Restore(it.gap().through(), Instant.ofEpochMilli(it.sinceMillis())));
    }

    @Override
    public OptionalLong resolve(LogPosition cursor) {
      // A machine that was rolled back with its memory keeps its run.
      return identity.resolve(cursor).stream().filter(position -> position <= last()).findFirst();
    }

    @Override
    public long last() {
      return Math.max(last.getAsLong(), unchecked(records::lastRecord));
    }

    @Override
    public long forgottenThrough() {
      return log.horizon().marks().ids();
    }

    @Override
    public long lateThrough() {
      return log.lateThrough();
    }

    @Override
    public List<HistoryPage.Entry> after(long position, int limit) {
      return unchecked(() -> records.listedAfter(position, Math.min(limit, maxPageRecords)));
    }

    @Override
    public long countAfter(long position) {
      return unchecked(() -> records.recordsAfter(position));
    }

    @Override
    public Optional<Arrival> arrivalAt(long position) {
      return unchecked(() -> records.headAt(position))
          .map(head ->
              new Arrival(head.at(), firstSeen(head), head.from().filter(_ -> head.isLate())));
    }

    /** A body that a peer or a file has brought back is as old as its first record. */
    private Instant firstSeen(LogRecord head) {
      if (head.isLate() && head.is(LogRecord.RETURNED)) {
        return unchecked(() -> records.headAt(head.sequence()))
            .filter(first -> first.id().equals(head.id()) && !first.is(LogRecord.RETURNED))
            .map(this::firstSeen)
            .orElse(Instant.EPOCH);
      }
      return head.firstSeen().orElse(head.at());
    }

    @Override
    public boolean isWithheld(long position) {
      return identity.isWithheld(position);
    }
  }

  private interface Read<T> {
    T read() throws IOException;
  }

  private static <T> T unchecked(Read<T> read) {
    try {
      return read.read();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
