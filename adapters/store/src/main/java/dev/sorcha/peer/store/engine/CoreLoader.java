package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.PieceFor;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.outbox.OutboxRows;
import dev.sorcha.peer.store.outbox.OutboxState;
import dev.sorcha.peer.store.peers.PeersFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Reads from the store for the core. Only {@link #storedState} and {@link #knownPeers} block; the
 * other methods return at once and send their results to the store's sink. Thread-safe.
 */
public final class CoreLoader {

  private final StoreReader reader;
  private final LogReads records;
  private final BodyReads bodies;
  private final OutboxState outbox;
  private final Path peersFile;
  private final int heldIds;

  /** Whether the core is to know the ID of a record. */
  private final Predicate<SegmentEntry> isKnown;

  private final Consumer<Input> sink;

  CoreLoader(
      StoreReader reader,
      LogReads records,
      BodyReads bodies,
      OutboxState outbox,
      Path peersFile,
      int heldIds,
      Predicate<SegmentEntry> isKnown,
      Consumer<Input> sink) {
    this.reader = reader;
    this.records = records;
    this.bodies = bodies;
    this.outbox = outbox;
    this.peersFile = peersFile;
    this.heldIds = heldIds;
    this.isKnown = isKnown;
    this.sink = sink;
  }

  /** Reads the peers of earlier runs. */
  public PeersFile.Known knownPeers() throws StoreException {
    return reader.readBlocking(() -> PeersFile.load(peersFile));
  }

  /**
   * Reads everything that a starting node needs. It must run before the first save.
   *
   * <p>An archive leaves out what it has pruned, so that the core fetches it again.
   *
   * @param isWithheld sequences whose transactions the core must not offer to peers. They are left
   *     out, unless they were submitted here or wait in the outbox
   */
  public StoredState storedState(LongPredicate isWithheld) throws StoreException {
    Predicate<SegmentEntry> isHeld =
        it -> !isWithheld.test(it.position()) || it.is(LogRecord.OWN) || outbox.has(it.id());
    PeersFile.Known known = knownPeers();
    List<StoredState.OutboxRow> waiting = reader.query(OutboxRows::waiting);
    return new StoredState(
            reader.readBlocking(() -> withAccounts(waiting)),
            reader.query(OutboxRows::dead),
            reader.readBlocking(() -> records.newest(heldIds, isHeld.and(isKnown))),
            known.pins(),
            known.peers(),
            known.tableKey(),
            known.reputations())
        .withSpill(outbox.spill());
  }

  /** An entry of the outbox or a dead letter, with its position in the log. */
  public record Pending(long position, TxId id) {}

  /** Lists up to {@code max} of them, ascending. It must run before the first save. */
  List<Pending> pendingAfter(long position, int max) throws StoreException {
    return reader.readBlocking(() -> {
      List<Pending> found = new ArrayList<>();
      for (LogCursor at = records.after(position); found.size() < max && at.next(); ) {
        SegmentEntry entry = at.entry();
        if (!entry.is(LogRecord.PRUNED) && (outbox.has(entry.id()) || outbox.isInSpill(entry))) {
          found.add(new Pending(entry.position(), entry.id()));
        }
      }
      return found;
    });
  }

  /** Takes the account of each row from its record. The rows are in order of sequence. */
  private List<StoredState.OutboxRow> withAccounts(List<StoredState.OutboxRow> rows) {
    List<StoredState.OutboxRow> charged = new ArrayList<>(rows.size());
    LogCursor at = records.after(0);
    for (StoredState.OutboxRow row : rows) {
      Optional<LogRecord> head = Optional.empty();
      try {
        head = at.advanceTo(row.sequence()) ? at.head() : head;
      } catch (IOException unreadable) {
        // Sending the entry finds and reports the damage, which must not prevent a start.
      }
      charged.add(head.map(it -> row.chargedTo(it.account())).orElse(row));
    }
    return charged;
  }

  /** Reads a body up to 1 MiB; ends in a Loaded, or in a LoadFailed if that is not possible. */
  public void load(TxId id, LoadFor waiting) {
    reader.readAsync(
        () -> new Input.Loaded(id, bodies.small(List.of(id)).stream().findFirst(), waiting),
        new Input.LoadFailed(id, waiting),
        sink);
  }

  /** Reads bodies up to 1 MiB; ends in a BodiesLoaded with those that could be read. */
  public void loadBodies(Effect.LoadBodies request) {
    Function<TxId, List<Transaction>> one =
        id -> StoreReader.orElse(() -> bodies.small(List.of(id)), List.of());
    reader.readAsync(
        () ->
            new Input.BodiesLoaded(
                request, request.ids().stream().map(one).flatMap(List::stream).toList()),
        new Input.BodiesLoaded(request, List.of()),
        sink);
  }

  /** Verifies bodies; ends in a StoredChecked with those that could be read and are intact. */
  public void checkStored(List<TxId> ids) {
    Predicate<TxId> intact = id -> StoreReader.orElse(() -> bodies.isIntact(id), false);
    reader.readAsync(
        () -> new Input.StoredChecked(ids.stream().filter(intact).toList()),
        new Input.StoredChecked(List.of()),
        sink);
  }

  /** Reads a chunk; ends in a ChunkLoaded, which is empty if the chunk could not be read. */
  public void loadChunk(TxId id, int index, PieceFor waiting) {
    reader.readAsync(
        () -> bodies.piece(id, index),
        BodyReads.Piece.NONE,
        it -> sink.accept(new Input.ChunkLoaded(id, index, it.sizeBytes(), it.chunk(), waiting)));
  }

  /** Reads a chunk later and passes it on; empty if it could not be read. */
  public void readChunk(TxId id, int index, Consumer<Optional<Chunk>> then) {
    reader.readAsync(() -> bodies.piece(id, index).chunk(), Optional.empty(), then);
  }

  /** Reads a manifest; ends in a ContentsLoaded, which is empty if the body could not be read. */
  public void loadContents(TxId id, PieceFor waiting) {
    reader.readAsync(
        () -> new Input.ContentsLoaded(id, bodies.manifest(id), waiting),
        new Input.ContentsLoaded(id, Optional.empty(), waiting),
        sink);
  }
}
