package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Placement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The statements on the table {@code pruned}. Between two entries of a listing, one row stays for
 * each signer, so that no reader is stopped by the loss of messages that it does not want.
 * Timelines stay apart, because a leaf that has the end of one may lack another.
 */
final class PrunedRows {

  /** This listing stands for those that the index has forgotten. */
  static final String FORGOTTEN = "";

  /** The same for the listings of strangers, which concern no leaf. */
  private static final String FORGOTTEN_STRANGERS = MessageSelection.listing(FORGOTTEN, false);

  /** The limit for a signer's rows between two entries of a listing. */
  private static final int MAX_TIMELINES = 8;

  private static final long SEVERAL_TIMELINES = -1;
  private static final HexFormat HEX = HexFormat.of();

  private record Signer(String origin, String keyStatus) {}

  /** A row of the table. The origin and the hash are in hex. */
  private record Mark(
      long last, String listing, Signer signer, long receivedAt, String hash, long timeline) {

    /** An envelope that was out of order is a timeline of its own. */
    static Mark of(IndexEntry entry) {
      Placement placement = entry.placement();
      return new Mark(
          entry.last(),
          entry.listing(),
          new Signer(entry.origin().hex(), entry.keyStatus().name()),
          entry.receivedAt(),
          entry.hash().hex(),
          placement.kind() == Placement.Kind.NEXT ? placement.timeline() : entry.sequence());
    }

    static Mark of(Row row) {
      return new Mark(
          row.number(0),
          row.text(1),
          new Signer(HEX.formatHex(row.bytes(2)), row.text(3)),
          row.number(4),
          HEX.formatHex(row.bytes(5)),
          row.number(6));
    }

    Mark with(String otherListing, String origin) {
      return new Mark(
          last, otherListing, new Signer(origin, signer.keyStatus()), receivedAt, hash, timeline);
    }

    Postings.Member member() {
      boolean isKeyValid = signer.keyStatus().equals(KeyStatus.VALID.name());
      return new Postings.Member(
          Scopes.ofRow(Scopes.Table.PRUNED, listing, signer.origin(), isKeyValid), last, 0);
    }
  }

  /** The positions between two neighbouring entries of a listing. */
  private record Run(String listing, long after, long before) {}

  private final IndexConnection on;

  PrunedRows(IndexConnection on) {
    this.on = on;
  }

  /** Records deleted entries as pruned. Those that follow each other share their statements. */
  void add(List<IndexEntry> deleted) throws SQLException {
    Map<String, List<Mark>> byListing = new LinkedHashMap<>();
    deleted.stream()
        .sorted(Comparator.comparingLong(IndexEntry::last))
        .map(Mark::of)
        .forEach(it -> byListing.computeIfAbsent(it.listing(), _ -> new ArrayList<>()).add(it));
    // A search writes all changed postings, so the searches come before the changes.
    Map<Run, List<Mark>> byRun = new LinkedHashMap<>();
    for (List<Mark> marks : byListing.values()) {
      for (int from = 0, to = 0; from < marks.size(); from = to) {
        Run run = runAround(marks.get(from));
        while (to < marks.size() && marks.get(to).last() < run.before()) {
          to++;
        }
        byRun.put(run, marks.subList(from, to));
      }
    }
    for (Map.Entry<Run, List<Mark>> each : byRun.entrySet()) {
      addTo(each.getKey(), each.getValue());
    }
  }

  /** The rows of other signers that follow the deleted entries are now in the same run. */
  private void addTo(Run run, List<Mark> added) throws SQLException {
    Map<Signer, List<Mark>> bySigner = new LinkedHashMap<>();
    added.forEach(it -> bySigner.computeIfAbsent(it.signer(), _ -> new ArrayList<>()).add(it));
    String later = "INDEXED BY pruned_by_listing WHERE listing = ? AND last > ? AND last < ?";
    for (Mark mark : select(later, run.listing(), added.getFirst().last(), run.before())) {
      bySigner.putIfAbsent(mark.signer(), List.of());
    }
    for (Map.Entry<Signer, List<Mark>> each : bySigner.entrySet()) {
      keepLast(run, each.getKey(), each.getValue());
    }
  }

  private Run runAround(Mark mark) throws SQLException {
    Scopes entries = Scopes.ofEntriesIn(mark.listing());
    List<Long> previous = on.postings().last(entries, 0, mark.last(), 1);
    List<Long> next = on.postings().first(entries, mark.last(), Long.MAX_VALUE, 1);
    return new Run(
        mark.listing(),
        previous.isEmpty() ? 0 : previous.getFirst(),
        next.isEmpty() ? Long.MAX_VALUE : next.getFirst());
  }

  /** Leaves one row for each timeline of a signer in a run. */
  private void keepLast(Run run, Signer signer, List<Mark> added) throws SQLException {
    List<Mark> stored =
        select(
            "WHERE listing = ? AND origin = unhex(?) AND key_status = ? AND last > ? AND last < ?",
            run.listing(),
            signer.origin(),
            signer.keyStatus(),
            run.after(),
            run.before());
    List<Mark> all = new ArrayList<>(stored);
    all.addAll(added);
    all.sort(Comparator.comparingLong(Mark::last));
    // In the order of their ends.
    LinkedHashMap<Long, List<Mark>> timelines = new LinkedHashMap<>();
    for (Mark mark : all) {
      long timeline = signer.origin().equals(Scopes.UNKNOWN_ORIGIN) ? 0 : mark.timeline();
      List<Mark> ofTimeline = timelines.getOrDefault(timeline, new ArrayList<>());
      ofTimeline.add(mark);
      timelines.putLast(timeline, ofTimeline);
    }
    List<Mark> kept = new ArrayList<>();
    if (timelines.size() > MAX_TIMELINES) {
      List<Mark> oldest = new ArrayList<>();
      while (timelines.size() >= MAX_TIMELINES) {
        oldest.addAll(timelines.pollFirstEntry().getValue());
      }
      Mark last = merged(oldest);
      kept.add(
          new Mark(last.last(), run.listing(), signer, last.receivedAt(), "", SEVERAL_TIMELINES));
    }
    timelines.values().forEach(timeline -> kept.add(merged(timeline)));
    replace(stored, kept);
  }

  /** Returns the last of some rows, with the latest of their times. */
  private static Mark merged(List<Mark> marks) {
    Mark last = marks.getLast();
    long latest = marks.stream().mapToLong(Mark::receivedAt).max().orElseThrow();
    return new Mark(
        last.last(), last.listing(), last.signer(), latest, last.hash(), last.timeline());
  }

  /**
   * Forgets which rows were an origin's once it has no strand in their listing. The limit of
   * strands thus also limits those rows.
   */
  void forgetIfUnused(String listing, String origin) throws SQLException {
    if (on.number("SELECT count(*) FROM streams WHERE origin = ? AND listing = ?", origin, listing)
        > 0) {
      return;
    }
    for (Mark own : select("WHERE listing = ? AND origin = unhex(?)", listing, origin)) {
      Mark anonymous = own.with(listing, Scopes.UNKNOWN_ORIGIN);
      replace(List.of(own), List.of());
      keepLast(runAround(own), anonymous.signer(), List.of(anonymous));
    }
    forgetIfUnused(listing);
  }

  /** Forgets a listing if it has no entries, and no origin has a strand in it. */
  private void forgetIfUnused(String listing) throws SQLException {
    String uses =
        "SELECT EXISTS (SELECT 1 FROM summaries WHERE listing = ?1)"
            + " OR EXISTS (SELECT 1 FROM streams WHERE listing = ?1)";
    if (on.number(uses, listing) == 0) {
      String replacement =
          MessageSelection.isOfStrangers(listing) ? FORGOTTEN_STRANGERS : FORGOTTEN;
      List<Mark> all = select("WHERE listing IN (?, ?)", listing, replacement);
      if (!all.isEmpty()) {
        Mark last = merged(all);
        replace(all, List.of(last.with(replacement, last.signer().origin())));
      }
    }
  }

  /** The last pruned position whose topic is no longer known. */
  long forgottenThrough() throws SQLException {
    return on.number(
        "SELECT max(last) FROM pruned WHERE listing IN (?, ?)", FORGOTTEN, FORGOTTEN_STRANGERS);
  }

  private List<Mark> select(String clauses, Object... values) throws SQLException {
    return on.rows("SELECT * FROM pruned " + clauses, values).stream()
        .map(Mark::of)
        .sorted(Comparator.comparingLong(Mark::last))
        .toList();
  }

  /** Every change of the table goes through here, so that the postings follow it. */
  private void replace(List<Mark> before, List<Mark> after) throws SQLException {
    Set<Mark> added = new LinkedHashSet<>(after);
    for (Mark mark : before) {
      if (!added.remove(mark)) {
        on.update("DELETE FROM pruned WHERE last = ?", mark.last());
        on.postings().remove(mark.member());
      }
    }
    for (Mark mark : added) {
      on.update(
          "INSERT INTO pruned VALUES (?, ?, unhex(?), ?, ?, unhex(?), ?)",
          mark.last(),
          mark.listing(),
          mark.signer().origin(),
          mark.signer().keyStatus(),
          mark.receivedAt(),
          mark.hash(),
          mark.timeline());
      on.postings().add(mark.member());
    }
  }
}
