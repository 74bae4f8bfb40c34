package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits and pace of fetching and serving large bodies.
 *
 * @param atOnce bodies fetched at a time; others wait; default 2, a guess: with {@code ahead} it
 *     bounds the memory to 4 MiB
 * @param known limit for announced large bodies that are missing here; default 1,024, a guess
 * @param knownPerPeer limit for those announced by one peer; default 64, a guess
 * @param sourcesKept announcers remembered for one body; default 16
 * @param sourcesAtOnce peers that serve one body at a time; default 4
 * @param inFlight chunks requested from one peer and not here, shared by its transfers, at least
 *     one for each, until {@link ChunkWindow} has adapted; default 4, 256 KiB: 20 ms of a link with
 *     100 Mbit/s
 * @param ahead chunks of one body that are in memory or requested, counted from the first missing
 *     one; default 32, 2 MiB
 * @param stall time without a chunk after which a source counts as failed, or as slow if its bytes
 *     keep arriving; default 5 s
 * @param rest pause before a failed source is asked for the same body again; default 10 s, as for
 *     small bodies
 * @param stallTimeout time after which a body is forgotten if no chunk has arrived; default 10 min,
 *     a guess
 * @param resumeTimeout time after which the chunks of a body that nobody serves are dropped;
 *     default 3 days, a long weekend
 * @param halvesBytes limit for incomplete bodies on disk without a source; default 80 MiB, a guess
 * @param lists manifests being read from disk for peers; default 32, a guess
 * @param inMemory chunks read from disk and not sent; beyond it, only a peer without one gets
 *     another; default 8, 512 KiB, so that chunks are freed while they are still in the garbage
 *     collector's young generation
 * @param waiting limit for chunks waiting to be read; default 4,096
 * @param waitingPerPeer the same per peer; default 64, the limit of one frame
 */
@RecordBuilder
public record TransferConfig(
    int atOnce,
    int known,
    int knownPerPeer,
    int sourcesKept,
    int sourcesAtOnce,
    int inFlight,
    int ahead,
    Duration stall,
    Duration rest,
    Duration stallTimeout,
    Duration resumeTimeout,
    long halvesBytes,
    int lists,
    int inMemory,
    int waiting,
    int waitingPerPeer)
    implements TransferConfigBuilder.With {

  /** The defaults. */
  public static final TransferConfig DEFAULT =
      new TransferConfig(
          2,
          1_024,
          64,
          16,
          4,
          4,
          32,
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofMinutes(10),
          Duration.ofDays(3),
          80L << 20,
          32,
          8,
          4_096,
          64);

  public TransferConfig {
    Check.atLeast("atOnce", atOnce, 1);
    Check.atLeast("known", known, atOnce);
    Check.atLeast("knownPerPeer", knownPerPeer, 1);
    Check.atLeast("sourcesKept", sourcesKept, 1);
    Check.atLeast("sourcesAtOnce", sourcesAtOnce, 1);
    Check.atLeast("inFlight", inFlight, 1);
    Check.atLeast("ahead", ahead, inFlight);
    Check.atLeast("halvesBytes", halvesBytes, 0);
    Check.atLeast("lists", lists, 1);
    Check.atLeast("inMemory", inMemory, 1);
    Check.atLeast("waiting", waiting, 1);
    Check.atLeast("waitingPerPeer", waitingPerPeer, 1);
  }
}
