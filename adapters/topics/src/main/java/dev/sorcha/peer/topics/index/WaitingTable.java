package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.order.Uptime;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * The envelopes that wait for earlier ones, and when their strands are looked at next. The log's
 * retention limits their number. Only the indexer's thread uses it.
 */
public final class WaitingTable {

  /** Most holes close by themselves within this time, and cost no question. */
  public static final long FIRST_QUESTION_MILLIS = 1_000;

  private final IndexFile file;
  private final ToIntFunction<PeerId> generations;
  private int envelopes;
  private int strands;

  /**
   * @param generations what the node knows of a key now. It may learn of the key's predecessors
   *     while an envelope waits
   */
  public WaitingTable(IndexFile file, ToIntFunction<PeerId> generations) throws StoreException {
    this.file = file;
    this.generations = generations;
    file.query(this::count);
  }

  private int count(IndexConnection on) throws SQLException {
    envelopes = (int) on.number("SELECT count(*) FROM waiting");
    strands = (int) on.number("SELECT count(*) FROM waits");
    return envelopes;
  }

  public int envelopes() {
    return envelopes;
  }

  public int strands() {
    return strands;
  }

  // Envelopes.

  public void add(VerifiedEnvelope envelope) throws StoreException {
    Optional<Wait> known = of(envelope.strand());
    long now = envelope.verifiedAt().runningMillis();
    file.write(on -> {
      long id = known.isPresent() ? known.get().id() : begin(on, envelope.strand(), now);
      WaitingRows.insert(on, id, envelope);
      on.update(
          "UPDATE waits SET messages = messages + ?, bytes = bytes + ?, newest = max(newest, ?)"
              + " WHERE id = ?",
          envelope.count(),
          envelope.row().sizeBytes(),
          envelope.header().time(),
          id);
      envelopes++;
    });
  }

  private long begin(IndexConnection on, StrandKey key, long now) throws SQLException {
    strands++;
    return on.number(
        "INSERT INTO waits VALUES (NULL, ?1, ?2, 0, ?3, ?4, 0, 0, 0, ?3, ?5) RETURNING id",
        key.origin().hex(),
        MessageSelection.listing(key),
        now,
        Wait.NO_TIMER,
        now + FIRST_QUESTION_MILLIS);
  }

  public void remove(Wait wait, VerifiedEnvelope envelope) throws StoreException {
    file.write(on -> {
      envelopes -= on.update("DELETE FROM waiting WHERE sequence = ?", envelope.sequence());
      on.update(
          "UPDATE waits SET messages = messages - ?, bytes = bytes - ? WHERE id = ?",
          envelope.count(),
          envelope.row().sizeBytes(),
          wait.id());
      strands -=
          on.update(
              "DELETE FROM waits WHERE id = ?1"
                  + " AND NOT EXISTS (SELECT 1 FROM waiting WHERE wait = ?1)",
              wait.id());
    });
  }

  /** Removes what a key has waiting as a stranger. */
  public void forgetStranger(PeerId key) throws StoreException {
    deleteWaits("origin = ? AND listing LIKE '?%'", key.hex());
  }

  /** Removes what one strand has waiting. */
  public void forget(StrandKey strand) throws StoreException {
    deleteWaits(
        "origin = ? AND listing = ?", strand.origin().hex(), MessageSelection.listing(strand));
  }

  private void deleteWaits(String condition, Object... values) throws StoreException {
    String waits = "FROM waits WHERE " + condition;
    file.write(on -> {
      on.update("DELETE FROM waiting WHERE wait IN (SELECT id " + waits + ")", values);
      on.update("DELETE " + waits, values);
      count(on);
    });
  }

  /** The waiting envelope with the lowest number in an epoch. */
  public Optional<VerifiedEnvelope> firstOf(Wait wait, long epoch) throws StoreException {
    return first("WHERE wait = ? AND epoch = ? ORDER BY first_number LIMIT 1", wait.id(), epoch);
  }

  /** The oldest waiting envelope that begins an epoch after another. */
  public Optional<VerifiedEnvelope> firstFollowing(Wait wait, long epoch) throws StoreException {
    return first(
        "WHERE wait = ? AND follows_epoch = ? AND first_number = 1"
            + " ORDER BY clock_setbacks, time LIMIT 1",
        wait.id(),
        epoch);
  }

  /** The waiting envelope that was signed first. */
  public VerifiedEnvelope oldest(Wait wait) throws StoreException {
    return file.query(on ->
        first(on, "WHERE wait = ? ORDER BY clock_setbacks, time LIMIT 1", wait.id())
            .filter(envelope -> envelope.strand().equals(wait.strand()))
            .orElseThrow());
  }

  /** The next waiting envelope in the log. */
  public Optional<VerifiedEnvelope> after(long sequence) throws StoreException {
    return first("WHERE sequence > ? ORDER BY sequence LIMIT 1", sequence);
  }

  /** The lowest sequence of a waiting envelope; the largest number if there is none. */
  public long firstSequence() throws StoreException {
    return envelopes == 0
        ? Long.MAX_VALUE
        : file.query(on -> on.number("SELECT min(sequence) FROM waiting"));
  }

  private Optional<VerifiedEnvelope> first(String clauses, Object... values) throws StoreException {
    return envelopes == 0 ? Optional.empty() : file.query(on -> first(on, clauses, values));
  }

  private Optional<VerifiedEnvelope> first(IndexConnection on, String clauses, Object... values)
      throws SQLException {
    return WaitingRows.first(on, clauses, values)
        .map(it -> it.ofGenerationAtLeast(generations.applyAsInt(it.key())));
  }

  // Strands.

  public Optional<Wait> of(StrandKey key) throws StoreException {
    List<Wait> found =
        waits(
            "WHERE origin = ? AND listing = ?", key.origin().hex(), MessageSelection.listing(key));
    return found.isEmpty() ? Optional.empty() : Optional.of(found.getFirst());
  }

  public List<Wait> dueForReview(Uptime now, int max) throws StoreException {
    return waits("WHERE review_at <= ? ORDER BY review_at LIMIT ?", now.runningMillis(), max);
  }

  public List<Wait> dueForQuestion(Uptime now, int max) throws StoreException {
    return waits("WHERE ask_at <= ? ORDER BY ask_at LIMIT ?", now.runningMillis(), max);
  }

  /** The selected waits that have gone without progress for longest. */
  public List<Wait> longest(MessageSelection selection, int max) throws StoreException {
    return waits("WHERE " + selection.condition() + " ORDER BY progress_at LIMIT ?", max);
  }

  /** The strand with the most waiting bytes. There must be one. */
  public Wait heaviest() throws StoreException {
    return waits("ORDER BY bytes DESC LIMIT 1").getFirst();
  }

  private List<Wait> waits(String clauses, Object... values) throws StoreException {
    return strands == 0
        ? List.of()
        : file.query(on ->
            on.rows("SELECT * FROM waits " + clauses, values).stream().map(Wait::of).toList());
  }

  /** An envelope of the strand has arrived in order. That is progress if a later one waits. */
  public void onArrived(Wait wait, VerifiedEnvelope envelope) throws StoreException {
    Uptime now = envelope.verifiedAt();
    if (wait.progressAt() < now.runningMillis()) {
      update(
          "SET progress_at = ?, ask_at = ?, timer_from = ? WHERE id = ? AND newest >= ?",
          now.runningMillis(),
          now.runningMillis() + 2 * FIRST_QUESTION_MILLIS,
          wait.timerFrom() == Wait.NO_TIMER ? Wait.NO_TIMER : now.upToDateMillis(),
          wait.id(),
          envelope.header().time());
    }
  }

  public void planReview(Wait wait, long runningMillis, long timerFrom) throws StoreException {
    update("SET review_at = ?, timer_from = ? WHERE id = ?", runningMillis, timerFrom, wait.id());
  }

  public void planQuestion(Wait wait, long runningMillis) throws StoreException {
    update("SET ask_at = ? WHERE id = ?", runningMillis, wait.id());
  }

  /** Makes every wait due, because something has changed that concerns all. */
  public void planAll() throws StoreException {
    update("SET review_at = 0, ask_at = 0");
  }

  /** Lets the envelopes up to a sequence go without their predecessors. Returns their messages. */
  public long release(MessageSelection selection, Optional<PeerId> origin, long through)
      throws StoreException {
    String chosen = " WHERE ?1 IN ('', origin) AND " + selection.condition();
    String hex = origin.map(PeerId::hex).orElse("");
    update(
        "SET released_through = max(released_through, ?2), review_at = 0" + chosen, hex, through);
    return file.query(on -> on.number("SELECT sum(messages) FROM waits" + chosen, hex));
  }

  private void update(String clauses, Object... values) throws StoreException {
    if (strands > 0) {
      file.write(on -> on.update("UPDATE waits " + clauses, values));
    }
  }
}
