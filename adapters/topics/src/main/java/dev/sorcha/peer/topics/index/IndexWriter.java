package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.Placement;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Adds and deletes the entries of a {@link TopicIndex}. Only the indexer's thread uses it. */
public final class IndexWriter {

  /** Older notices are dropped, because a reader that is before them also passes a newer one. */
  private static final int MAX_NOTICES = 64;

  private final IndexFile file;
  private final TopicIndex index;
  private final Function<PeerId, Origin> origins;
  private final OriginTotals totals;
  private long last;
  private long sinceMilestone;

  /** After an error, readers see only what is saved. Each retry would otherwise repeat messages. */
  private boolean hidesUnsaved;

  /** Begins with the content of the file. New positions follow both it and {@code assigned}. */
  public IndexWriter(
      IndexFile file,
      TopicIndex index,
      Function<PeerId, Origin> origins,
      long assigned,
      boolean followsError)
      throws StoreException {
    this.file = file;
    this.index = index;
    this.origins = origins;
    this.hidesUnsaved = followsError;
    String newest =
        "SELECT max(last) FROM (SELECT max(last) AS last FROM entries"
            + " UNION SELECT max(last) FROM pruned UNION SELECT max(position) FROM notices)";
    last = Math.max(assigned, file.query(on -> on.number(newest)));
    totals = new OriginTotals(file, last);
    sinceMilestone = file.query(Milestones::entriesSinceNewest);
    index.setNotices(file.query(IndexWriter::notices));
    index.tail.dropThrough(last);
    index.tail.show(last);
    file.query(_ -> {
      index.backlogs.clear();
      return true;
    });
  }

  private static List<Gap> notices(IndexConnection on) throws SQLException {
    return on.rows("SELECT * FROM notices ORDER BY position").stream()
        .map(Row::checked)
        .map(row -> new Gap(row.number(0) - 1, row.number(0), Gap.Cause.valueOf(row.text(1))))
        .toList();
  }

  public OriginTotals totals() {
    return totals;
  }

  /** Whether readers have unsaved positions, or see nothing new before the next save. */
  public boolean doReadersNeedSave() {
    return hidesUnsaved || index.hasHandedOutUnsaved();
  }

  /** The last position that was given out. */
  public long last() {
    return last;
  }

  /** Gives the messages of an envelope the next positions. */
  public void add(VerifiedEnvelope envelope, Placement placement, long needsFrom)
      throws StoreException {
    KeyStatus key =
        origins
            .apply(envelope.key())
            .in(envelope.header().topic())
            .validity()
            .at(envelope.sequence(), envelope.receivedAt(), envelope.header().time());
    var entry =
        new IndexEntry(
            last + envelope.count(),
            envelope.count(),
            MessageSelection.listing(envelope.strand()),
            envelope.strand().origin(),
            envelope.header().epoch(),
            envelope.header().firstNumber(),
            placement,
            envelope.sequence(),
            needsFrom,
            envelope.row().id(),
            envelope.identity(),
            envelope.row().sizeBytes(),
            envelope.receivedAt(),
            key);
    add(entry);
  }

  void add(IndexEntry entry) throws StoreException {
    file.write(on -> {
      IndexRows.insert(on, entry);
      index.backlogs.onAdded(entry);
      if (++sinceMilestone >= Milestones.INTERVAL) {
        Milestones.add(on, entry.last());
        sinceMilestone = 0;
      }
    });
    totals.onAdded(entry);
    index.tail.add(entry);
    advanceTo(entry.last());
  }

  /** Uses the next position to tell all readers that the log lacks transactions. */
  public void addNotice(Gap.Cause cause, long nowMillis) throws StoreException {
    file.write(on -> {
      on.update(
          "INSERT INTO notices VALUES (?, ?, ?, ?)",
          Row.withChecksum(last + 1, cause.name(), nowMillis));
      on.update(
          "DELETE FROM notices WHERE position IN"
              + " (SELECT position FROM notices ORDER BY position DESC LIMIT -1 OFFSET ?)",
          MAX_NOTICES);
      index.setNotices(notices(on));
    });
    advanceTo(last + 1);
  }

  /** Continues after a position, unless that has been given out. */
  public void skipThrough(long position) {
    if (position > last) {
      advanceTo(position);
    }
  }

  private void advanceTo(long position) {
    last = position;
    if (!hidesUnsaved) {
      index.tail.show(last);
    }
  }

  /**
   * Deletes entries.
   *
   * @param arePruned whether the readers before them get a gap; otherwise they get new positions
   */
  public void delete(List<IndexEntry> entries, boolean arePruned) throws StoreException {
    index.tail.dropThrough(entries.stream().mapToLong(IndexEntry::last).max().orElseThrow());
    file.write(on -> {
      IndexRows.delete(on, entries);
      if (arePruned) {
        PrunedRows pruned = new PrunedRows(on);
        pruned.add(entries);
        for (List<IndexEntry> strand : IndexRows.byStrand(entries)) {
          pruned.forgetIfUnused(strand.getFirst().listing(), strand.getFirst().origin().hex());
        }
      }
      entries.forEach(entry -> index.backlogs.onDeleted(entry, arePruned));
    });
    entries.forEach(totals::onDeleted);
  }

  public Optional<IndexEntry> find(TxId identity) throws StoreException {
    String query = "SELECT last FROM entries WHERE short_identity = ? AND identity = ?";
    return file.query(on -> {
      long position = on.number(query, identity.a(), identity.toBytes());
      return position == 0
          ? Optional.empty()
          : Optional.of(IndexRows.select(on, "WHERE last = ?", position).getFirst());
    });
  }

  /** The first entries whose envelopes lie between two sequences, in the order of the log. */
  public List<IndexEntry> inLog(long after, long through, int max) throws StoreException {
    String clauses = "WHERE sequence > ? AND sequence <= ? ORDER BY sequence LIMIT ?";
    return file.query(on -> IndexRows.select(on, clauses, after, through, max));
  }

  /** Everything so far is saved. */
  public void onSaved(boolean hadChanges) {
    if (hidesUnsaved && hadChanges) {
      hidesUnsaved = false;
      index.tail.show(last);
    }
    index.onSaved(last);
  }
}
