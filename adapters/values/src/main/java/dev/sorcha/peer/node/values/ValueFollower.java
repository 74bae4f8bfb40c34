package dev.sorcha.peer.node.values;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.facts.KnownGaps;
import dev.sorcha.peer.node.store.ReplayLimit;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.topics.context.TopicContext;
import dev.sorcha.peer.node.topics.envelope.TopicFilter;
import dev.sorcha.peer.node.topics.index.IndexEntry;
import dev.sorcha.peer.node.topics.index.MessageSelection;
import dev.sorcha.peer.node.topics.index.TopicIndex;
import dev.sorcha.peer.node.topics.order.Origin;
import java.sql.SQLException;
import java.util.Collections;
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
      source.forEach(entry, this::apply);
      cursor = entry.last();
      unsavedEnvelopes++;
      commitIfDue();
    }
    cursor = page.scannedThrough();
    commitIfDue();
    return cursor >= end;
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
    } else if (isOwn && message.isRetired() && !before.isKnown()) {
      // This machine has replaced the table's owner, and its operator must learn of the pause.
      file.change(rows -> {
        if (ValueRule.usageExcess(rows.usage(context.ownId()), 0).isEmpty()) {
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
    Optional<String> excess =
        isOwn
            ? Optional.empty()
            : file.query(rows -> excess(rows, before, planned, ValueRule.MAX_TABLE_BYTES));
    status.onJudged(message.table(), excess);
    Table after = ValueRule.after(before, message, excess.isEmpty());
    return file.change(rows -> {
      if (excess.isEmpty()) {
        status.recentChanges().add(before, after.with(planned.totals()), changed);
        rows.save(after.with(planned.totals()));
        return planned.size() == 0 ? 0 : write(rows, before, entriesOf(message), replaces);
      }
      if (!ValueRule.startsAfresh(before, message)) {
        rows.save(after);
      } else if (before.isKnown()) {
        rows.save(after.with(Table.Totals.NONE));
        return write(rows, before, Collections.emptyIterator(), true);
      }
      return 0;
    });
  }

  private static Iterator<Entry> entriesOf(TableMessage message) {
    return TableJson.read(message.payload(), !message.isSnapshot());
  }

  private static int write(ValueRows rows, Table table, Iterator<Entry> entries, boolean replaces)
      throws SQLException {
    return Difference.of(rows, table, entries, replaces, rows.entries(table.id())::apply).size();
  }

  /** Returns the limit that a table would exceed after some changes. Shrinking needs no room. */
  static Optional<String> excess(
      ValueRows rows, Table table, Difference changes, long maxMessageBytes) throws SQLException {
    long growth =
        changes.totals().bytes()
            - table.totals().bytes()
            + (table.isKnown() ? 0 : ValueRule.TABLE_OVERHEAD_BYTES);
    Optional<String> ofTable = ValueRule.tableExcess(changes.totals(), maxMessageBytes);
    return ofTable.isPresent() || growth <= 0
        ? ofTable
        : ValueRule.usageExcess(rows.usage(table.id().origin()), growth);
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
