package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a page says about its part of the log, besides the transactions that can be fetched.
 *
 * @param run the server's current run, in which the positions of the page count
 * @param isLast whether the log, or the agreed round, ends with this page
 * @param pruned transactions whose bodies the server no longer has
 * @param oldAge the age of the newest old transaction on the page
 * @param omitted what the page cannot list, at most {@value #MAX_OMISSIONS}
 * @param losses the server's own gaps in this part of its log
 * @param firstContact present if the server does not know the reader's position
 * @param scope present if the page answers a {@link LeafQuery}
 * @param isRestored whether the server has yet to show that it has the full history again after a
 *     restore, so that the end of its log shows nothing either
 * @param restoreAge the age of the server's latest restore, if the page passes the positions that
 *     it has undone
 */
@RecordBuilder
public record PageDetails(
    long run,
    boolean isLast,
    List<TxId> pruned,
    Duration oldAge,
    List<Omission> omitted,
    List<Loss> losses,
    Optional<FirstContact> firstContact,
    Optional<LeafScope> scope,
    boolean isRestored,
    Optional<Duration> restoreAge)
    implements PageDetailsBuilder.With {

  public static final int MAX_OMISSIONS = 16;

  public PageDetails {
    pruned = List.copyOf(pruned);
    omitted = List.copyOf(omitted);
    losses = List.copyOf(losses);
  }

  /** The details of a page that names no patterns. */
  public PageDetails(
      long run,
      boolean isLast,
      List<TxId> pruned,
      Duration oldAge,
      List<Omission> omitted,
      List<Loss> losses,
      Optional<FirstContact> firstContact) {
    this(
        run,
        isLast,
        pruned,
        oldAge,
        omitted,
        losses,
        firstContact,
        Optional.empty(),
        false,
        Optional.empty());
  }

  /** The patterns that a hub applies, if they are not those that its leaf has asked for. */
  public Optional<List<String>> changedPatterns() {
    return scope.flatMap(LeafScope::changed);
  }

  /**
   * Records that the server has forgotten, or that are older than the reader's limit.
   *
   * @param age none of them is younger
   * @param source the peer from whose log the server fetched them late, if it did
   * @param sourceThrough none of them lies after this position of that log, or of the server's
   *     without a source; 0 if it is unknown
   */
  public record Omission(Duration age, Optional<PeerId> source, long sourceThrough) {}

  /**
   * Where a reader without a cursor stands.
   *
   * @param start the position after which the pages begin
   * @param joinPosition the last position before the reader's first start
   * @param completeAge the pages from here on lack nothing that is younger than this
   * @param hasFullHistory whether they are all the pages of a complete archive
   */
  public record FirstContact(
      long start, long joinPosition, Duration completeAge, boolean hasFullHistory) {
    /** The first page of a log that is no complete archive. */
    public FirstContact(long start, long joinPosition, Duration completeAge) {
      this(start, joinPosition, completeAge, false);
    }
  }
}
