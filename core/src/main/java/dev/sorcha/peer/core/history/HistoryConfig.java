package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits and pace of catching up.
 *
 * @param serves whether this node keeps everything; default false
 * @param wantsFullHistory whether this node wants the history from before its time; default false
 * @param recent how far back a new node begins without the history, and the age up to which an
 *     archive node offers transactions by reconciliation; default 7 days
 * @param readers limit for peers that fetch bodies from this node at the same time; default 16.
 *     Each holds half a megabyte, or one larger body
 * @param maxPages pages of a log that a reader has asked for or is working on; default {@link
 *     LogQuery#MAX_PAGES}, the most that a neighbour serves
 * @param inLink frames handed to the link of a reader and not sent; default 4: 256 KiB, which other
 *     messages overtake
 * @param silence time without progress after which a reader gives another log its turn, and the
 *     time for other neighbours to link before a loss is reported; default 30 s, two redials
 * @param stallTimeout the longest time for which another log can delay the report of a loss, and
 *     the time after which a member that is up to date elsewhere holds nothing back; default 10 min
 * @param retryDelay pause before a log is read again after a failure; default 5 s
 * @param cursorExchangeInterval time between two reports of this node's cursors to a neighbour, and
 *     between two reads of an archive node without a lasting link; default 10 min
 * @param saveInterval the least time between two saves of the cursors; default 2 s
 */
@RecordBuilder
public record HistoryConfig(
    boolean serves,
    boolean wantsFullHistory,
    Duration recent,
    int readers,
    int maxPages,
    int inLink,
    Duration silence,
    Duration stallTimeout,
    Duration retryDelay,
    Duration cursorExchangeInterval,
    Duration saveInterval)
    implements HistoryConfigBuilder.With {

  /** A node that neither keeps nor wants the history. */
  public static final HistoryConfig DEFAULT =
      new HistoryConfig(
          false,
          false,
          Duration.ofDays(7),
          16,
          LogQuery.MAX_PAGES,
          4,
          Duration.ofSeconds(30),
          Duration.ofMinutes(10),
          Duration.ofSeconds(5),
          Duration.ofMinutes(10),
          Duration.ofSeconds(2));

  public HistoryConfig {
    Check.positive("recent", recent);
    Check.atLeast("readers", readers, 1);
    Check.atLeast("maxPages", maxPages, 1);
    Check.atLeast("inLink", inLink, 1);
    Check.positive("silence", silence);
    Check.positive("stallTimeout", stallTimeout);
    Check.positive("retryDelay", retryDelay);
    Check.positive("cursorExchangeInterval", cursorExchangeInterval);
    Check.positive("saveInterval", saveInterval);
  }
}
