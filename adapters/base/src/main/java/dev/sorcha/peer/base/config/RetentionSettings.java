package dev.sorcha.peer.base.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Time and space for transactions that nothing waits for. The age of those of other nodes is {@link
 * NodeSettings#cacheTtl}.
 *
 * @param archive whether to keep all transactions, whatever the limits are, and to serve the
 *     history to peers
 * @param history whether to fetch the history of the network from archive nodes; an archive node
 *     always does
 * @param ownAge age limit of own transactions, and of those that arrived while a partition was
 *     suspected, in uptime; the limit for others if that is longer
 * @param ownBytes limit for the bytes of own transactions
 * @param ownCount limit for their number
 * @param othersBytes limit for the bytes of transactions of other nodes
 * @param othersCount limit for their number
 * @param sizeBytes limit for all bodies and the outbox together, in place of the four limits above;
 *     0 to use those
 */
@RecordBuilder
public record RetentionSettings(
    boolean archive,
    boolean history,
    Duration ownAge,
    long ownBytes,
    long ownCount,
    long othersBytes,
    long othersCount,
    long sizeBytes)
    implements RetentionSettingsBuilder.With {

  /** A week of own transactions; 1 GiB and a million in all. */
  public static final RetentionSettings DEFAULT =
      new RetentionSettings(
          false, false, Duration.ofDays(7), 512L << 20, 500_000, 512L << 20, 500_000);

  /** Settings without a common size. */
  public RetentionSettings(
      boolean archive,
      boolean history,
      Duration ownAge,
      long ownBytes,
      long ownCount,
      long othersBytes,
      long othersCount) {
    this(archive, history, ownAge, ownBytes, ownCount, othersBytes, othersCount, 0);
  }

  /** Whether the node fetches the history. */
  public boolean fetchesHistory() {
    return history || archive;
  }
}
