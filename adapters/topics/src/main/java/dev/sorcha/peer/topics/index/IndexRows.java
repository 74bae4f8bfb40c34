package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.NumberRange;
import dev.sorcha.peer.topics.order.Placement;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** The statements on entries, and on the tables that are derived from them. */
final class IndexRows {

  /** A condition on a list of positions, which the first parameter has as JSON. */
  static final String AT_POSITIONS = "last IN (SELECT value FROM json_each(?1))";

  private static final int RANGE_BYTES = 3 * Long.BYTES;
  private static final String INSERT = "INSERT INTO entries VALUES (?" + ", ?".repeat(20) + ")";

  private IndexRows() {}

  static void insert(IndexConnection on, IndexEntry entry) throws SQLException {
    on.update(INSERT, valuesOf(entry));
    on.postings().add(on.postings().memberOf(entry));
    on.update(
        "INSERT INTO summaries VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT DO UPDATE"
            + " SET messages = messages + ?3, bytes = bytes + ?4, last_at = ?5",
        entry.listing(),
        entry.origin().hex(),
        entry.count(),
        entry.sizeBytes(),
        entry.receivedAt());
  }

  /** Deletes entries, with one statement for the summary of each strand. */
  static void delete(IndexConnection on, List<IndexEntry> entries) throws SQLException {
    String positions = entries.stream().map(IndexEntry::last).toList().toString();
    on.update("DELETE FROM entries WHERE " + AT_POSITIONS, positions);
    for (IndexEntry entry : entries) {
      on.postings().remove(on.postings().memberOf(entry));
    }
    for (List<IndexEntry> strand : byStrand(entries)) {
      String listing = strand.getFirst().listing();
      String origin = strand.getFirst().origin().hex();
      String where = " WHERE listing = ?1 AND origin = ?2";
      long messages = strand.stream().mapToLong(IndexEntry::count).sum();
      long bytes = strand.stream().mapToLong(IndexEntry::sizeBytes).sum();
      String reduce = "UPDATE summaries SET messages = messages - ?3, bytes = bytes - ?4";
      if (on.update(reduce + where + " AND messages > ?3", listing, origin, messages, bytes) == 0) {
        on.update("DELETE FROM summaries" + where, listing, origin);
      }
    }
  }

  static Collection<List<IndexEntry>> byStrand(List<IndexEntry> entries) {
    return entries.stream()
        .collect(
            Collectors.groupingBy(
                it -> MessageSelection.strandOf(it.origin(), it.listing()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values();
  }

  /** Returns the entries at positions that the postings have named, in ascending order. */
  static List<IndexEntry> allAt(IndexConnection on, List<Long> positions) throws SQLException {
    if (positions.isEmpty()) {
      return List.of();
    }
    List<IndexEntry> entries =
        select(on, "WHERE " + AT_POSITIONS + " ORDER BY last", positions.toString());
    if (entries.size() < positions.size()) {
      throw new IllegalStateException("an entry is missing");
    }
    return entries;
  }

  static List<IndexEntry> select(IndexConnection on, String clauses, Object... values)
      throws SQLException {
    return on.rows("SELECT * FROM entries " + clauses, values).stream()
        .map(row -> entryOf(row.checked()))
        .toList();
  }

  private static Object[] valuesOf(IndexEntry entry) {
    Placement placement = entry.placement();
    ByteBuffer missing = ByteBuffer.allocate(placement.missing().size() * RANGE_BYTES);
    placement
        .missing()
        .forEach(it -> missing.putLong(it.epoch()).putLong(it.first()).putLong(it.last()));
    return Row.withChecksum(
        entry.last(),
        entry.count(),
        entry.listing(),
        HexFormat.of().parseHex(entry.origin().hex()),
        entry.epoch(),
        entry.firstNumber(),
        placement.kind().name(),
        missing.array(),
        entry.sequence(),
        entry.needsFrom(),
        entry.hash().toBytes(),
        entry.identity().toBytes(),
        entry.sizeBytes(),
        entry.receivedAt(),
        new byte[0], // Only version 1 kept requests here.
        entry.identity().a(),
        0, // Only versions 1 and 2 counted the earlier messages of the listing here.
        placement.beganEarlier() ? 1 : 0,
        entry.keyStatus().name(),
        placement.timeline());
  }

  private static IndexEntry entryOf(Row row) {
    List<NumberRange> missing = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(row.bytes(7)); in.hasRemaining(); ) {
      missing.add(new NumberRange(in.getLong(), in.getLong(), in.getLong()));
    }
    return new IndexEntry(
        row.number(0),
        (int) row.number(1),
        row.text(2),
        new PeerId(HexFormat.of().formatHex(row.bytes(3))),
        row.number(4),
        row.number(5),
        new Placement(
            Placement.Kind.valueOf(row.text(6)), missing, row.number(17) != 0, row.number(19)),
        row.number(8),
        row.number(9),
        TxId.ofDigest(row.bytes(10)),
        TxId.ofDigest(row.bytes(11)),
        (int) row.number(12),
        row.number(13),
        KeyStatus.valueOf(row.text(18)));
  }
}
