package dev.sorcha.peer.node.history;

import dev.sorcha.peer.base.config.RetentionSettings;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.history.serving.LogView;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.history.upgrade.EarlierHistory;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.engine.LogPages;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.leaves.LeafProgress;
import dev.sorcha.peer.topics.leaves.SlowPeriods;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code history.json} in the data folder: the state of catching up, the runs of this node, which
 * of its transactions it does not offer to peers, and when it last had a peer. A lost file loses no
 * transaction: this node and its neighbours compare their logs from the beginning.
 */
public final class HistoryFile implements LogPages.Identity {

  static final String NAME = "history.json";

  private static final String SCHEMA = "history/v1";
  private static final Logger log = LoggerFactory.getLogger(HistoryFile.class);

  /** Limit for the newest records that a start searches for old transactions. */
  private static final int MAX_UNSAVED_RECORDS = 10_000;

  private final Path file;
  private final boolean archive;
  private final boolean wantsHistory;
  private volatile Runs runs = Runs.NONE;

  /** Empty until it is loaded, if the file has none. */
  private Optional<CatchUpState> catchUp = Optional.empty();

  private Map<PeerId, CatchUpState.Cursor> earlierCursors = Map.of();
  private Map<PeerId, LeafProgress> leafProgress = Map.of();

  /** The newest record of the log when the cursors were saved. They are void if it is gone. */
  private long cursorsThrough;

  private final ReentrantLock writing = new ReentrantLock();

  /**
   * Transactions up to this sequence are not offered to others, because most came from archives.
   */
  private long fetchedThrough;

  /** The store keeps further IDs until it has forgotten this position. */
  private long idsHeldThrough;

  /** Imported transactions that were too old to be offered. */
  private final SequenceRanges withheld = new SequenceRanges();

  /** The last sequence before the old transactions that are being imported; otherwise -1. */
  private long importingAfter = -1;

  /** The last time at which this node had a peer, in Unix milliseconds; 0 if it never had one. */
  private volatile long contactAt;

  private boolean isFailing;

  private HistoryFile(Path file, RetentionSettings retention) {
    this.file = file;
    this.archive = retention.archive();
    this.wantsHistory = retention.fetchesHistory();
  }

  /**
   * Reads the file. A node that has begun to keep or to want the history compares the logs again.
   *
   * @param isLost whether the database of earlier runs is gone, and with it what was fetched
   */
  public static HistoryFile read(Path dataDir, RetentionSettings retention, boolean isLost) {
    HistoryFile read = new HistoryFile(dataDir.resolve(NAME), retention);
    if (Files.notExists(read.file)) {
      return read;
    }
    try {
      JsonNode root = JsonMapper.shared().readTree(Files.readAllBytes(read.file));
      read.runs = Runs.fromJson(root.path("runs"));
      read.catchUp = root.optional("catchUp").map(CatchUpJson::read);
      read.cursorsThrough = root.path("cursorsThrough").asLong(0);
      if (isLost
          || (read.archive && !root.path("archive").asBoolean(false))
          || (read.wantsHistory && !root.path("history").asBoolean(true))) {
        read.catchUp = read.catchUp.map(it -> isLost ? it.withoutCursors() : it.readingAgain());
      } else {
        read.earlierCursors = EarlierHistory.cursors(root);
      }
      if (isLost) {
        return read;
      }
      read.leafProgress = LeafJson.readProgress(root.path("leafProgress"));
      read.fetchedThrough = root.path("fetchedThrough").asLong(0);
      read.idsHeldThrough = root.path("idsHeldThrough").asLong(0);
      read.importingAfter = root.path("importingAfter").asLong(-1);
      read.contactAt = root.path("contactAt").asLong(0);
      root.path("withheld")
          .forEach(range -> read.withheld.add(range.path(0).asLong(0), range.path(1).asLong(0)));
    } catch (IOException | JacksonException unreadable) {
      log.warn(
          "cannot read {} ({}); the node compares the logs of its peers from the beginning",
          read.file,
          unreadable.getMessage());
    }
    return read;
  }

  /**
   * Sets the state of catching up for the next write.
   *
   * @param through the newest record of the log, which is flushed
   */
  void setCatchUp(Effect.SaveCatchUp request, long through) {
    writing.lock();
    try {
      catchUp = Optional.of(request.state());
      cursorsThrough = through;
      fetchedThrough = request.hasFetchedOld() ? through : fetchedThrough;
      idsHeldThrough = request.holdsIds() ? through : idsHeldThrough;
    } finally {
      writing.unlock();
    }
  }

  Optional<CatchUpState> catchUp() {
    return catchUp;
  }

  long cursorsThrough() {
    return cursorsThrough;
  }

  /** How far each leaf had read the topic index at the last save. */
  Map<PeerId, Long> leafCursors() {
    return catchUp.map(CatchUpState::leaves).orElse(Map.of());
  }

  Map<PeerId, LeafProgress> leafProgress() {
    return leafProgress;
  }

  /** Returns whether the progress was saved. Blocks for the disk. */
  boolean saveLeafProgress(Map<PeerId, LeafProgress> progress) {
    return write(() -> leafProgress = progress);
  }

  @Override
  public long run() {
    return runs.current();
  }

  @Override
  public List<LogView.Start> starts() {
    return runs.starts();
  }

  SlowPeriods slowPeriods() {
    return runs.slowPeriods();
  }

  /**
   * Notes that the wall clock has jumped before a position, for listings at once and for the next
   * write. Only the event loop may call it.
   */
  void noteClockStep(long position, Duration step, Instant now) {
    runs = runs.withClockStep(position, step, now);
  }

  @Override
  public OptionalLong resolve(LogPosition cursor) {
    return runs.resolve(cursor);
  }

  boolean hasForgotten(LogPosition cursor) {
    return runs.hasForgotten(cursor);
  }

  @Override
  public boolean isWithheld(long position) {
    return position <= runs.all().getFirst().position() && withheld.contains(position);
  }

  /** Notes that old transactions are about to be imported after a sequence. Blocks for the disk. */
  public void beginOldImport(long after) {
    write(() -> importingAfter = importingAfter < 0 ? after : importingAfter);
  }

  /** Notes that they are stored, up to a sequence. Blocks for the disk. */
  public void endOldImport(long through) {
    write(() -> {
      if (importingAfter >= 0) {
        withheld.add(importingAfter, through);
        importingAfter = -1;
      }
    });
  }

  /** The last time at which this node had a peer, by the wall clock. */
  public Optional<Instant> lastContact() {
    return contactAt == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(contactAt));
  }

  void setContact(Instant at) {
    contactAt = at.toEpochMilli();
  }

  /** Returns whether the file was written. Blocks for the disk. */
  boolean write() {
    return write(() -> {});
  }

  private boolean write(Runnable change) {
    writing.lock();
    try {
      change.run();
      Map<String, Object> facts = new LinkedHashMap<>();
      facts.put("schema", SCHEMA);
      facts.put("archive", archive);
      facts.put("history", wantsHistory);
      facts.put("fetchedThrough", fetchedThrough);
      facts.put("idsHeldThrough", idsHeldThrough);
      facts.put("runs", runs.toJson());
      catchUp.ifPresent(state -> facts.put("catchUp", CatchUpJson.write(state)));
      facts.put("cursorsThrough", cursorsThrough);
      facts.put(
          "withheld",
          withheld.asMap().entrySet().stream()
              .map(it -> List.of(it.getKey(), it.getValue()))
              .toList());
      facts.put("leafProgress", LeafJson.writeProgress(leafProgress));
      facts.put("importingAfter", importingAfter);
      facts.put("contactAt", contactAt);
      Path draft = file.resolveSibling(NAME + ".new");
      Files.write(draft, JsonMapper.shared().writeValueAsBytes(facts));
      DiskFiles.force(draft);
      DiskFiles.rename(draft, file);
      isFailing = false;
      return true;
    } catch (IOException e) {
      if (!isFailing) {
        log.warn(
            "cannot write {}: {}; the node retries: check disk and permissions",
            file,
            e.toString());
      }
      isFailing = true;
      return false;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Begins a run, and reads the state that the core needs.
   *
   * @param recent age up to which an archive node offers transactions to all peers
   * @param run a random number other than 0
   */
  public StoredState load(TransactionStore store, Duration recent, long run, Instant now)
      throws StoreException {
    long savedThrough = cursorsThrough;
    begin(store, run, now);
    store.holdIdsThrough(Math.max(fetchedThrough, idsHeldThrough));
    if (importingAfter >= 0) {
      // The node stopped during an import.
      endOldImport(store.lastSequence());
    }
    recoverFetchedThrough(store, savedThrough);
    StoredState stored = store.loader().storedState(withheld::contains);
    long old =
        archive
            ? Math.max(fetchedThrough, store.search().cursorAt(now.minus(recent)))
            : fetchedThrough;
    return stored.with(
        new StoredState.History(
            catchUp,
            store.pages().memory(this),
            old == 0 ? 0 : count(store, stored.held(), old),
            ArrivalSamples.of(store, stored.held()),
            store.oldestRemembered().map(Delivery::receivedAt)));
  }

  /** The last run may have fetched old transactions after its last save. */
  private void recoverFetchedThrough(TransactionStore store, long savedThrough)
      throws StoreException {
    long last = store.pages().lastRecord();
    long after = Math.max(savedThrough, last - MAX_UNSAVED_RECORDS);
    long found = store.pages().lastFetchedOld(after, last, withheld::contains);
    if (found > fetchedThrough) {
      write(() -> fetchedThrough = found);
    }
  }

  private void begin(TransactionStore store, long run, Instant now) throws StoreException {
    long last = store.pages().lastRecord();
    if (catchUp.isEmpty()) {
      // Members may still lack what is past its age, and need time to say so.
      store.restartAges();
    }
    CatchUpState found = catchUp.isPresent() ? catchUp.get() : firstState(store, now);
    boolean isRestored =
        store.gaps().all().stream()
            .anyMatch(it -> it.gap().cause() == Gap.Cause.RESTORED && it.gap().through() >= last);
    CatchUpState kept = last < cursorsThrough ? found.withoutCursors() : found;
    CatchUpState state = isRestored ? kept.afterRestore() : kept;
    Optional<Instant> lastStoredAt =
        last > runs.currentStart() ? store.pages().storedAt(last) : Optional.empty();
    write(() -> {
      runs =
          runs.with(
              run,
              Math.max(last, store.lastSequence()),
              store.maxAssignedSequence(),
              lastStoredAt,
              now);
      catchUp = Optional.of(state);
      cursorsThrough = last;
      // A log that has lost its end may use those sequences again.
      leafProgress = new LinkedHashMap<>(leafProgress);
      leafProgress.values().removeIf(it -> it.sequence() > store.lastSequence());
    });
    store.holdAfter(state.heldAfter());
    store.setHasFullHistory(state.historyRead() == CatchUpState.HistoryRead.WHOLE_LOG);
    store.displacedIds().keepSince(state.idHolds().keepsSince());
  }

  /** A node without a saved state is as old as its oldest record. */
  private CatchUpState firstState(TransactionStore store, Instant now) throws StoreException {
    Instant oldest = receivedAfter(store, 0).filter(now::isAfter).orElse(now);
    Instant newest =
        receivedAfter(store, store.lastSequence() - 1).filter(now::isAfter).orElse(oldest);
    boolean isEmpty = store.lastSequence() == 0;
    // The contact may have lasted until its next save was due.
    Instant completeUntil =
        lastContact()
            .map(saved -> saved.plus(AbsenceDetector.INTERVAL))
            .map(due -> due.isBefore(now) ? due : now)
            .orElse(newest);
    return new CatchUpState(
        earlierCursors,
        Map.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        List.of(),
        OptionalInstant.of(oldest),
        isEmpty ? OptionalInstant.NONE : OptionalInstant.of(oldest),
        OptionalInstant.of(completeUntil),
        isEmpty ? OptionalInstant.NONE : OptionalInstant.of(completeUntil),
        OptionalInstant.NONE,
        false,
        IdHolds.NONE,
        List.of(),
        Map.of(),
        CatchUpState.HistoryRead.NONE);
  }

  private static Optional<Instant> receivedAfter(TransactionStore store, long sequence)
      throws StoreException {
    return store.deliveriesAfter(Math.max(0, sequence), Long.MAX_VALUE, 1).stream()
        .findFirst()
        .map(Delivery::receivedAt);
  }

  /** Number of transactions at the beginning of the list up to this sequence. */
  private static int count(TransactionStore store, List<Announcement> held, long through)
      throws StoreException {
    int low = 0;
    int high = held.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (store
          .deliveryOf(held.get(middle).id())
          .filter(it -> it.sequence() <= through)
          .isPresent()) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
