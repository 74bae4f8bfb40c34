package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.OriginStrand;
import dev.sorcha.peer.topics.order.Placement;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The strands on disk, with a cache. At its limit it forgets the longest idle strand of the origin
 * that has the most, strangers first. The connection's lock guards it.
 */
public final class StrandTable {

  /** With their topics, these take about 1.5 GB of disk. */
  public static final int MAX_STRANDS = 2_000_000;

  /** About 8 MB. */
  private static final int MAX_CACHED = 16_384;

  /** A key without an admission, and the sequence of its first delivered envelope. */
  public record Stranger(PeerId key, long firstSequence) {}

  private final IndexFile file;
  private final int maxStrands;

  /** The least recently used first. */
  private final LinkedHashMap<StrandKey, OriginStrand> cache = new LinkedHashMap<>();

  private final LinkedHashMap<StrandKey, OriginStrand> unwritten = new LinkedHashMap<>();
  private int size;

  public StrandTable(IndexFile file, int maxStrands) throws StoreException {
    this.file = file;
    this.maxStrands = maxStrands;
    this.size = file.query(on -> (int) on.number("SELECT sum(streams) FROM origins"));
  }

  /** Asks a strand, which is empty if nothing of it was delivered. Any thread may call this. */
  public <T> T read(StrandKey key, Function<OriginStrand, T> question) throws StoreException {
    return file.query(on -> {
      OriginStrand strand = cache.get(key);
      return question.apply(strand == null ? load(on, key) : strand);
    });
  }

  private static OriginStrand load(IndexConnection on, StrandKey key) throws SQLException {
    return on.first(
            "SELECT * FROM streams WHERE origin = ? AND listing = ?",
            key.origin().hex(),
            MessageSelection.listing(key))
        .map(row -> OriginStrand.decode(row.checked().bytes(2)))
        .orElseGet(OriginStrand::new);
  }

  /** Prepares a strand for an envelope of a key that was replaced. */
  public void noteReplaced(StrandKey key, Origin signer) throws StoreException {
    change(key, strand -> strand.noteReplaced(signer));
  }

  /** See {@link OriginStrand#confirmBeginning}. */
  public void confirmBeginning(StrandKey key) throws StoreException {
    change(key, OriginStrand::confirmBeginning);
  }

  /** The change returns whether it has changed the strand. */
  private void change(StrandKey key, Predicate<OriginStrand> change) throws StoreException {
    file.write(on -> {
      OriginStrand cached = cache.get(key);
      OriginStrand strand = cached == null ? load(on, key) : cached;
      if (change.test(strand)) {
        write(on, key, strand);
      }
    });
  }

  /**
   * Records an envelope in its strand.
   *
   * @param beganEarlier whether it is the first, and those before it predate this index
   * @param isRecognisable whether the node would then recognise the previous one by its ID
   */
  public Placement deliver(VerifiedEnvelope envelope, boolean beganEarlier, boolean isRecognisable)
      throws StoreException {
    StrandKey key = envelope.strand();
    return file.change(on -> {
      OriginStrand cached = cache.get(key);
      OriginStrand strand = cached == null ? load(on, key) : cached;
      boolean isNew = strand.isEmpty();
      Placement placement = strand.deliver(envelope);
      if (beganEarlier) {
        strand.noteBegunEarlier(isRecognisable);
      }
      cache.putLast(key, strand);
      if (isNew) {
        add(on, key, strand, envelope.sequence());
      } else {
        unwritten.putLast(key, strand);
      }
      if (cache.size() > MAX_CACHED && unwritten.containsKey(cache.pollFirstEntry().getKey())) {
        writeAll(on);
      }
      return placement;
    });
  }

  private void add(IndexConnection on, StrandKey key, OriginStrand strand, long sequence)
      throws SQLException {
    if (size >= maxStrands) {
      writeAll(on);
      forgetOne(on);
    }
    size++;
    write(on, key, strand);
    on.update(
        "INSERT INTO origins VALUES (?1, ?2, 1, 0, ?3) ON CONFLICT DO UPDATE"
            + " SET streams = streams + 1, first_sequence = min(first_sequence, ?3)",
        key.isTrusted(),
        key.origin().hex(),
        sequence);
  }

  /** The origin with the most strands, and their number. Strangers give way, and do not count. */
  public Optional<Map.Entry<PeerId, Long>> heaviestOrigin() throws StoreException {
    String query =
        "SELECT origin, streams FROM origins WHERE is_trusted = 1 ORDER BY streams DESC LIMIT 1";
    return file.query(
        on -> on.first(query).map(row -> Map.entry(new PeerId(row.text(0)), row.number(1))));
  }

  private void forgetOne(IndexConnection on) throws SQLException {
    Row heaviest =
        on.first(
                "SELECT * FROM origins WHERE streams > 0 ORDER BY is_trusted, streams DESC LIMIT 1")
            .orElseThrow();
    long isTrusted = heaviest.number(0);
    String origin = heaviest.text(1);
    String oldest =
        "SELECT * FROM streams INDEXED BY streams_by_age"
            + " WHERE origin = ? AND (listing NOT LIKE '?%') = ? ORDER BY rowid LIMIT 1";
    Row idle = on.first(oldest, origin, isTrusted).orElseThrow().checked();
    delete(on, origin, idle.text(1));
    on.update(
        "UPDATE origins SET streams = streams - 1, forgotten_until = ?"
            + " WHERE is_trusted = ? AND origin = ?",
        OriginStrand.decode(idle.bytes(2)).head().time(),
        isTrusted,
        origin);
    on.update(
        "DELETE FROM origins WHERE is_trusted = ? AND origin = ? AND streams = 0",
        isTrusted,
        origin);
  }

  private void delete(IndexConnection on, String origin, String listing) throws SQLException {
    size -= on.update("DELETE FROM streams WHERE origin = ? AND listing = ?", origin, listing);
    cache.remove(MessageSelection.strandOf(new PeerId(origin), listing));
    new PrunedRows(on).forgetIfUnused(listing, origin);
  }

  /** Whether a message that was signed at a time may have been in a strand that is forgotten. */
  public boolean mayBeForgotten(StrandKey key, long time) throws StoreException {
    long until = forgottenUntil(key);
    return until != 0 && time <= until;
  }

  /** The newest signed time in a forgotten strand of the same origin; 0 if there is none. */
  public long forgottenUntil(StrandKey key) throws StoreException {
    String query = "SELECT forgotten_until FROM origins WHERE is_trusted = ? AND origin = ?";
    return file.query(on -> on.number(query, key.isTrusted(), key.origin().hex()));
  }

  /** The first strands of a member after a topic, in the order of their topics. */
  public List<StrandKey> ofMember(PeerId origin, String afterTopic, int max) throws StoreException {
    String query =
        "SELECT listing FROM streams WHERE origin = ? AND listing > ? AND listing NOT LIKE '?%'"
            + " ORDER BY listing LIMIT ?";
    return file.query(on -> on.rows(query, origin.hex(), afterTopic, max)).stream()
        .map(row -> MessageSelection.strandOf(origin, row.text(0)))
        .toList();
  }

  /** The members that have strands, in the order of their IDs. */
  public List<PeerId> members() throws StoreException {
    String query = "SELECT origin FROM origins WHERE is_trusted = 1 ORDER BY origin";
    return file.query(on -> on.rows(query)).stream().map(row -> new PeerId(row.text(0))).toList();
  }

  /** Notes an envelope of a stranger, whose admission may still arrive. */
  public void noteStranger(VerifiedEnvelope envelope) throws StoreException {
    file.write(on ->
        on.update(
            "INSERT OR IGNORE INTO origins VALUES (0, ?, 0, 0, ?)",
            envelope.strand().origin().hex(),
            envelope.sequence()));
  }

  /** The next strangers in the order of their keys. */
  public List<Stranger> strangersAfter(String hex, int max) throws StoreException {
    String query =
        "SELECT origin, first_sequence FROM origins WHERE is_trusted = 0 AND origin > ?"
            + " ORDER BY origin LIMIT ?";
    return file.query(on ->
        on.rows(query, hex, max).stream()
            .map(row -> new Stranger(new PeerId(row.text(0)), row.number(1)))
            .toList());
  }

  /** The strands that a key has as a stranger, including those that only wait so far. */
  public List<StrandKey> ofStranger(PeerId key) throws StoreException {
    writeChanges();
    String where = " WHERE origin = ? AND listing > '?' AND listing < '@'";
    String query =
        "SELECT listing FROM streams" + where + " UNION SELECT listing FROM waits" + where;
    return file.query(on ->
        on.rows(query, key.hex(), key.hex()).stream()
            .map(row -> MessageSelection.strandOf(key, row.text(0)))
            .toList());
  }

  /** Forgets one strand, but not its origin. */
  public void forget(StrandKey key) throws StoreException {
    file.write(on -> {
      writeAll(on);
      int before = size;
      delete(on, key.origin().hex(), MessageSelection.listing(key));
      on.update(
          "UPDATE origins SET streams = streams - ? WHERE is_trusted = ? AND origin = ?",
          before - size,
          key.isTrusted(),
          key.origin().hex());
    });
  }

  /** Forgets the strands that a key had as a stranger. */
  public void forgetStranger(PeerId key) throws StoreException {
    String query =
        "SELECT listing FROM streams WHERE origin = ? AND listing > '?' AND listing < '@' LIMIT 1";
    file.write(on -> {
      writeAll(on);
      for (var row = on.first(query, key.hex());
          row.isPresent();
          row = on.first(query, key.hex())) {
        delete(on, key.hex(), row.get().text(0));
      }
      on.update("DELETE FROM origins WHERE is_trusted = 0 AND origin = ?", key.hex());
    });
  }

  /** Writes the changed strands, which must precede each commit. */
  public void writeChanges() throws StoreException {
    if (!unwritten.isEmpty()) {
      file.write(this::writeAll);
    }
  }

  private void writeAll(IndexConnection on) throws SQLException {
    for (Map.Entry<StrandKey, OriginStrand> changed : unwritten.entrySet()) {
      write(on, changed.getKey(), changed.getValue());
    }
    unwritten.clear();
  }

  private static void write(IndexConnection on, StrandKey key, OriginStrand strand)
      throws SQLException {
    on.update(
        "REPLACE INTO streams VALUES (?, ?, ?, ?)",
        Row.withChecksum(key.origin().hex(), MessageSelection.listing(key), strand.encode()));
  }

  public int size() {
    return size;
  }
}
