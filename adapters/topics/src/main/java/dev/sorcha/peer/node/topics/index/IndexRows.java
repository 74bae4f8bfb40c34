package dev.sorcha.peer.node.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.topics.order.KeyStatus;
import dev.sorcha.peer.node.topics.order.NumberRange;
import dev.sorcha.peer.node.topics.order.Placement;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;

/** The statements on entries, and on the tables that are derived from them. */
final class IndexRows {

  /** Among the pruned positions, this listing stands for those that the index has forgotten. */
  static final String FORGOTTEN = "";

  /** The same for the listings of strangers, which concern no leaf. */
  private static final String FORGOTTEN_STRANGERS = MessageSelection.listing(FORGOTTEN, false);

  /** The limit for a signer's pruned rows between two entries of a listing. */
  private static final int MAX_BRANCHES = 8;

  private static final int RANGE_BYTES = 3 * Long.BYTES;
  private static final String INSERT = "INSERT INTO entries VALUES (?" + ", ?".repeat(20) + ")";

  private IndexRows() {}

  static void insert(IndexConnection on, IndexEntry entry) throws SQLException {
    long earlier = on.number("SELECT total FROM listings WHERE listing = ?", entry.listing());
    on.update(INSERT, valuesOf(entry, earlier));
    on.update(
        "REPLACE INTO listings VALUES (?, ?, ?)",
        entry.listing(),
        earlier + entry.count(),
        entry.last());
    on.update(
        "INSERT INTO summaries VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT DO UPDATE"
            + " SET messages = messages + ?3, bytes = bytes + ?4, last_at = ?5",
        entry.listing(),
        entry.origin().hex(),
        entry.count(),
        entry.sizeBytes(),
        entry.receivedAt());
  }

  static void delete(IndexConnection on, IndexEntry entry) throws SQLException {
    on.update("DELETE FROM entries WHERE last = ?", entry.last());
    on.update(
        "UPDATE summaries SET messages = messages - ?, bytes = bytes - ?"
            + " WHERE listing = ? AND origin = ?",
        entry.count(),
        entry.sizeBytes(),
        entry.listing(),
        entry.origin().hex());
    on.update(
        "DELETE FROM summaries WHERE listing = ? AND origin = ? AND messages <= 0",
        entry.listing(),
        entry.origin().hex());
  }

  /**
   * Records a deleted entry as pruned. Between two entries of a listing, one such row stays for
   * each signer, so that no reader is stopped by the loss of messages that it does not want.
   * Branches stay apart, because a leaf that has the end of one may lack another. An envelope that
   * was out of order is a branch of its own.
   */
  static void markPruned(IndexConnection on, IndexEntry entry) throws SQLException {
    on.update(
        "REPLACE INTO pruned VALUES (?, ?, unhex(?), ?, ?, ?, ?)",
        entry.last(),
        entry.listing(),
        entry.origin().hex(),
        entry.keyStatus().name(),
        entry.receivedAt(),
        entry.hash().toBytes(),
        entry.placement().kind() == Placement.Kind.NEXT
            ? entry.placement().branch()
            : entry.sequence());
    PrunedRun run = PrunedRun.around(on, entry.listing(), entry.last());
    String signers =
        "SELECT DISTINCT origin, key_status FROM pruned INDEXED BY pruned_by_listing"
            + " WHERE listing = ? AND last >= ? AND last < ?";
    for (Row signer : on.rows(signers, entry.listing(), entry.last(), run.before())) {
      run.keepLast(on, signer.bytes(0), signer.text(1));
    }
  }

  /** The positions between two neighbouring entries of a listing. */
  private record PrunedRun(String listing, long after, long before) {

    static PrunedRun around(IndexConnection on, String listing, long position) throws SQLException {
      long previous =
          on.number(
              "SELECT max(last) FROM entries WHERE listing = ? AND last < ?", listing, position);
      long next =
          on.number(
              "SELECT min(last) FROM entries WHERE listing = ? AND last > ?", listing, position);
      return new PrunedRun(listing, previous, next == 0 ? Long.MAX_VALUE : next);
    }

    void keepLast(IndexConnection on, byte[] origin, String keyStatus) throws SQLException {
      List<Row> rows =
          prunedRows(
              on,
              "listing = ? AND origin = ? AND key_status = ? AND last > ? AND last < ?",
              listing,
              origin,
              keyStatus,
              after,
              before);
      // In the order of their ends.
      LinkedHashMap<Long, List<Row>> branches = new LinkedHashMap<>();
      for (Row row : rows) {
        long branch = origin.length == 0 ? 0 : row.number(2);
        List<Row> ofBranch = branches.getOrDefault(branch, new ArrayList<>());
        ofBranch.add(row);
        branches.putLast(branch, ofBranch);
      }
      if (branches.size() > MAX_BRANCHES) {
        List<Row> oldest = new ArrayList<>();
        while (branches.size() >= MAX_BRANCHES) {
          oldest.addAll(branches.pollFirstEntry().getValue());
        }
        mergePruned(on, oldest);
        on.update(
            "UPDATE pruned SET hash = x'', branch = -1 WHERE last = ?", oldest.getLast().number(0));
      }
      for (List<Row> branch : branches.values()) {
        mergePruned(on, branch);
      }
    }
  }

  /**
   * Forgets which pruned rows were an origin's once it has no stream in their listing. The limit of
   * streams thus also limits those rows.
   */
  static void forgetIfUnused(IndexConnection on, String listing, String origin)
      throws SQLException {
    if (on.number("SELECT count(*) FROM streams WHERE origin = ? AND listing = ?", origin, listing)
        > 0) {
      return;
    }
    String own = "SELECT last, key_status FROM pruned WHERE listing = ? AND origin = unhex(?)";
    for (Row row : on.rows(own, listing, origin)) {
      on.update("UPDATE pruned SET origin = x'' WHERE last = ?", row.number(0));
      PrunedRun.around(on, listing, row.number(0)).keepLast(on, new byte[0], row.text(1));
    }
    forgetIfUnused(on, listing);
  }

  /** Forgets a listing if it has no entries, and no origin has a stream in it. */
  private static void forgetIfUnused(IndexConnection on, String listing) throws SQLException {
    String uses =
        "SELECT EXISTS (SELECT 1 FROM entries WHERE listing = ?1)"
            + " OR EXISTS (SELECT 1 FROM streams WHERE listing = ?1)";
    if (on.number(uses, listing) == 0) {
      on.update("DELETE FROM listings WHERE listing = ?", listing);
      String replacement =
          MessageSelection.isOfStrangers(listing) ? FORGOTTEN_STRANGERS : FORGOTTEN;
      on.update("UPDATE pruned SET listing = ? WHERE listing = ?", replacement, listing);
      mergePruned(on, prunedRows(on, "listing = ?", replacement));
    }
  }

  private static List<Row> prunedRows(IndexConnection on, String condition, Object... values)
      throws SQLException {
    return on.rows(
        "SELECT last, received_at, branch FROM pruned WHERE " + condition + " ORDER BY last",
        values);
  }

  /** Keeps only the last of some pruned rows, with the latest of their times. */
  private static void mergePruned(IndexConnection on, List<Row> rows) throws SQLException {
    long latest = rows.stream().mapToLong(row -> row.number(1)).max().orElse(0);
    for (Row row : rows) {
      if (row != rows.getLast()) {
        on.update("DELETE FROM pruned WHERE last = ?", row.number(0));
      } else if (row.number(1) < latest) {
        on.update("UPDATE pruned SET received_at = ? WHERE last = ?", latest, row.number(0));
      }
    }
  }

  /** The last pruned position whose topic is no longer known. */
  static long forgottenThrough(IndexConnection on) throws SQLException {
    return on.number(
        "SELECT max(last) FROM pruned WHERE listing IN (?, ?)", FORGOTTEN, FORGOTTEN_STRANGERS);
  }

  /** Counts the entries in a range of the log's sequences. */
  static EnvelopeCount count(IndexConnection on, long after, long through) throws SQLException {
    String sums = "SELECT count(*), sum(count) FROM entries WHERE sequence > ? AND sequence <= ?";
    Row row = on.rows(sums, after, through).getFirst();
    return new EnvelopeCount(row.number(0), row.number(1));
  }

  static List<IndexEntry> select(IndexConnection on, String clauses, Object... values)
      throws SQLException {
    return on.rows("SELECT * FROM entries " + clauses, values).stream()
        .map(row -> entryOf(row.checked()))
        .toList();
  }

  private static Object[] valuesOf(IndexEntry entry, long earlier) {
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
        earlier,
        placement.beganEarlier() ? 1 : 0,
        entry.keyStatus().name(),
        placement.branch());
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
