package dev.sorcha.peer.values;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.order.Origin;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies the messages of the topic index to the file, from its opening until an error. Only the
 * worker's thread uses it.
 *
 * <p>Invariant: the file has the effect of every message up to the cursor, and a commit saves both.
 */
final class ValueFollower {

  private static final int TABLES_PER_PAGE = 256;

  /** Even if they change no table, a start opens at most so many envelopes again. */
  private static final int MAX_UNSAVED_ENVELOPES = 16 * ReplayLimit.COUNT;

  private final TopicContext context;
  private final TopicIndex index;
  private final TopicFilter patterns;
  private final MessageSource source;
  private final ValueFile file;
  private final ValueStatus status;
  private long cursor;
  private long history;
  private long unsavedSteps;
  private int unsavedEnvelopes;
  private OptionalLong unsavedSince = OptionalLong.empty();

  ValueFollower(
      TopicContext context,
      TopicIndex index,
      TopicFilter patterns,
      MessageSource source,
      ValueFile file,
      ValueStatus status)
      throws StoreException {
    this.context = context;
    this.index = index;
    this.patterns = patterns;
    this.source = source;
    this.file = file;
    this.status = status;
    Optional<ValueRows.Progress> saved = file.query(ValueRows::progress);
    history = saved.isPresent() ? saved.get().history() : latestHistory();
    if (saved.isEmpty() || !saved.get().patterns().equals(patterns.toString())) {
      file.change(this::deleteUnfollowed);
      commit();
    } else if (saved.get().cursor() <= index.last()) {
      cursor = saved.get().cursor();
    }
  }

  /** This node's own tables stay, so that a mistake in the setting cannot destroy an original. */
  private boolean deleteUnfollowed(ValueRows rows) throws SQLException {
    List<Table> page = rows.tablesAfter("", "", TABLES_PER_PAGE);
    while (!page.isEmpty()) {
      for (Table table : page) {
        if (!patterns.matches(table.id().topic()) && !isOwn(table.id())) {
          rows.delete(table.id());
        }
      }
      TableId last = page.getLast().id();
      page = rows.tablesAfter(last.topic(), last.origin().hex(), TABLES_PER_PAGE);
    }
    return true;
  }

  private long latestHistory() {
    return context.store().gaps().all().stream()
        .map(KnownGaps.Entry::gap)
        .filter(gap -> gap.cause() == Gap.Cause.RESTORED || gap.cause() == Gap.Cause.LOST)
        .mapToLong(Gap::through)
        .max()
        .orElse(0);
  }

  /** Applies some messages, and returns whether it has reached the end of the index. */
  boolean advance() throws StoreException {
    long latest = latestHistory();
    if (latest > history) {
      // The node may have forgotten its own later changes.
      file.change(rows -> {
        rows.dropClaims();
        return true;
      });
      history = latest;
      cursor = 0;
      commit();
      status.onOwnTableChanged();
    }
    long end = index.last();
    TopicIndex.Page page = index.read(new MessageSelection(patterns, false), cursor);
    for (IndexEntry entry : page.entries()) {
      apply(entry);
      commitIfDue();
    }
    cursor = page.scannedThrough();
    commitIfDue();
    return cursor >= end;
  }

  /**
   * Applies some messages without a commit, until readers have the tables back that they had.
   * Returns whether it has done that, or has reached the end of the index.
   */
  boolean regain() throws StoreException {
    long end = index.last();
    TopicIndex.Page page = index.read(new MessageSelection(patterns, false), cursor);
    for (IndexEntry entry : page.entries()) {
      if (!file.needsReplay()) {
        return true;
      }
      apply(entry);
    }
    cursor = page.scannedThrough();
    return cursor >= end;
  }

  private void apply(IndexEntry entry) throws StoreException {
    source.forEach(entry, this::apply);
    cursor = entry.last();
    unsavedEnvelopes++;
  }

  /** Applies a message, which may have been applied before. */
  void apply(TableMessage message) throws StoreException {
    Table before = rankedFor(message.signer(), table(message.table()));
    ValueRule.Effect effect = ValueRule.effectOf(before, message);
    boolean isOwn = isOwn(message.table());
    if (effect != ValueRule.Effect.NONE) {
      try {
        unsavedSteps += 1 + store(before, message, effect == ValueRule.Effect.REPLACE, isOwn);
      } catch (TableJson.MalformedException _) {
        return;
      }
    } else if (isOwn && message.isRetired() && !before.isKnown() && !before.isDropped()) {
      // This machine has replaced the table's owner, and its operator must learn of the pause.
      file.change(rows -> {
        if (Room.ownExcess(rows.roomByApplication(context.ownId()), "", 1).isEmpty()) {
          rows.save(before);
        }
        return true;
      });
    } else {
      return;
    }
    status.onChanged();
    if (isOwn) {
      status.onOwnTableChanged();
    }
  }

  /** The rank of an authority's key can change, so another key is compared with its present one. */
  Table rankedFor(PeerId key, Table table) {
    if (!table.isKnown() || key.equals(table.signer())) {
      return table;
    }
    Origin signer = context.origins().apply(table.signer());
    return signer.standing() == Origin.Standing.UNKNOWN
        ? table
        : table.withGeneration(signer.generation());
  }

  /** Returns the number of changed rows. */
  private int store(Table before, TableMessage message, boolean replaces, boolean isOwn)
      throws StoreException {
    var changed = new RecentChanges.Keys();
    // This pass changes nothing, so a payload that proves malformed or too large leaves no trace.
    Difference planned =
        file.query(rows -> Difference.of(rows, before, entriesOf(message), replaces, changed));
    // The writer has checked this node's own tables, which no later growth of others may break.
    Optional<String> excess = isOwn ? Optional.empty() : excess(before, planned.totals());
    Table after = ValueRule.after(before, message, excess);
    status.onStored(before, after, context.wallClock().millis());
    if (excess.isPresent() || after.isDropped()) {
      return file.change(after, _ -> before.totals().keys() - after.totals().keys());
    }
    status.recentChanges().add(before, after.with(planned.totals()), changed);
    return file.change(
        after.with(planned.totals()),
        rows -> planned.size() == 0 ? 0 : write(rows, before, entriesOf(message), replaces));
  }

  private static Iterator<Entry> entriesOf(TableMessage message) {
    return TableJson.read(message.payload(), !message.isSnapshot());
  }

  private static int write(ValueRows rows, Table table, Iterator<Entry> entries, boolean replaces)
      throws SQLException {
    return Difference.of(rows, table, entries, replaces, rows.entries(table.id())::apply).size();
  }

  /** Returns the limit that a copy would exceed with other rows. Shrinking needs no room. */
  private Optional<String> excess(Table table, Table.Totals totals) throws StoreException {
    long growth = Room.of(totals) - Room.of(table);
    Optional<String> ofTable = ValueRule.tableExcess(totals, ValueRule.MAX_TABLE_BYTES);
    if (ofTable.isPresent() || growth <= 0) {
      return ofTable;
    }
    PeerId origin = table.id().origin();
    PeerId own = context.ownId();
    boolean isLeaf = context.origins().apply(origin).leaf().isPresent();
    return Room.copyExcess(file.query(rows -> rows.roomOfCopies(origin, own)), isLeaf, growth);
  }

  /** Deletes a table on this node alone. */
  void drop(Table table) throws StoreException {
    file.change(table.dropped(), _ -> true);
    commit();
    status.onStored(table, table.dropped(), context.wallClock().millis());
    status.onChanged();
    status.onOwnTableChanged();
  }

  /** Counts one of this node's tables toward an application's share. */
  void charge(Table table, String application) throws StoreException {
    file.change(table.withApplication(application), _ -> true);
  }

  /** Makes this node the owner of one of its tables. */
  void claim(Table table) throws StoreException {
    file.change(rows -> {
      rows.claim(table);
      return true;
    });
    status.onOwnTableChanged();
  }

  Table table(TableId id) throws StoreException {
    return file.query(rows -> rows.table(id)).orElseGet(() -> Table.unknown(id));
  }

  private boolean isOwn(TableId id) {
    return id.origin().equals(context.ownId());
  }

  private void commitIfDue() throws StoreException {
    if (unsavedEnvelopes >= MAX_UNSAVED_ENVELOPES) {
      commit();
    } else if (file.hasChanges()) {
      long now = context.nanos().getAsLong();
      unsavedSince = OptionalLong.of(unsavedSince.orElse(now));
      if (unsavedSteps >= ReplayLimit.COUNT || untilCommit() <= 0) {
        commit();
      }
    }
  }

  /** Nanoseconds until the unsaved changes are due. */
  long untilCommit() {
    long now = context.nanos().getAsLong();
    return unsavedSince.orElse(now) + ReplayLimit.TIME.toNanos() - now;
  }

  /** Whether a start would repeat some work. */
  boolean hasUnsaved() {
    return file.hasChanges() || unsavedEnvelopes > 0;
  }

  void commit() throws StoreException {
    file.commit(new ValueRows.Progress(cursor, patterns.toString(), history));
    unsavedSteps = 0;
    unsavedEnvelopes = 0;
    unsavedSince = OptionalLong.empty();
    status.onCommitted();
  }
}
