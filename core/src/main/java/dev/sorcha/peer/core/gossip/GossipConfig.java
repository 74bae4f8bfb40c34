package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits and pace of announcing and fetching.
 *
 * @param fanout peers told in one round; 0 = automatic
 * @param rounds rounds of an explicit fan-out, and of notifying legacy peers; default 3 (the
 *     original's GossipRounds)
 * @param roundInterval between two rounds; default 250 ms
 * @param maxTransactionBytes the largest body carried, in bytes; default 10 MiB (the original's)
 * @param poolBytes most memory for bodies of the last seconds; older ones are read from disk;
 *     default 2 MiB: two seconds of 1,000 transactions of 1 KiB a second, and peers ask within one.
 *     It is small because nodes that share a process each keep their own copy
 * @param seenCapacity IDs in the exact seen set, 44 bytes each; default 524,288, which is just over
 *     half of what the smallest store remembers
 * @param pullTimeout how long a peer may take to serve a body, plus the time its size needs at 64
 *     KiB/s; default 2 s
 * @param announcedPerPeer outstanding announced IDs per peer; default 5,000
 * @param announcedTotal outstanding announced IDs; default 65,536
 * @param inFlightPerPeer unanswered requests to one peer, unless its line is long ({@link
 *     PullWindow}); default 100
 * @param inFlightTotal unanswered requests, and bodies being saved; default 1,024
 * @param announcersKept alternates remembered for one transaction; default 16
 * @param announcedTtl how long an announced ID that no peer serves is remembered, before it may be
 *     requested again; default 10 s, a guess: the bound allows 60 s, but a network of two has no
 *     other peer to ask
 * @param recentOnLinkUp IDs announced to a peer that comes up; default 1,000, one frame
 * @param push how bodies travel between peers that support pushes; unused with an explicit fan-out
 * @param validates whether a validator judges each body before it is stored; default false
 * @param announces whether the node announces and pushes transactions; false for a read-only one
 * @param leafBytesPerSecond the most that a hub fetches from each leaf; default 0, for no limit
 */
@RecordBuilder
public record GossipConfig(
    int fanout,
    int rounds,
    Duration roundInterval,
    int maxTransactionBytes,
    long poolBytes,
    int seenCapacity,
    Duration pullTimeout,
    int announcedPerPeer,
    int announcedTotal,
    int inFlightPerPeer,
    int inFlightTotal,
    int announcersKept,
    Duration announcedTtl,
    int recentOnLinkUp,
    PushConfig push,
    boolean validates,
    boolean announces,
    long leafBytesPerSecond)
    implements GossipConfigBuilder.With {

  /** The defaults. */
  public static final GossipConfig DEFAULT =
      new GossipConfig(
          0,
          3,
          Duration.ofMillis(250),
          10 << 20,
          2L << 20,
          1 << 19,
          Duration.ofSeconds(2),
          5_000,
          65_536,
          100,
          1_024,
          16,
          Duration.ofSeconds(10),
          1_000,
          PushConfig.DEFAULT,
          false,
          true);

  public GossipConfig {
    Check.atLeast("fanout", fanout, 0);
    Check.atLeast("leafBytesPerSecond", leafBytesPerSecond, 0);
    Check.atLeast("rounds", rounds, 1);
    Check.atLeast("maxTransactionBytes", maxTransactionBytes, 1);
    Check.atLeast("poolBytes", poolBytes, 0);
    Check.atLeast("seenCapacity", seenCapacity, 1);
    Check.atLeast("announcedPerPeer", announcedPerPeer, 1);
    Check.atLeast("announcedTotal", announcedTotal, announcedPerPeer);
    Check.atLeast("inFlightPerPeer", inFlightPerPeer, 1);
    Check.atLeast("inFlightTotal", inFlightTotal, inFlightPerPeer);
    Check.atLeast("announcersKept", announcersKept, 1);
    Check.atLeast("recentOnLinkUp", recentOnLinkUp, 0);
  }

  /** Settings without a limit on the bytes of leaves. */
  public GossipConfig(
      int fanout,
      int rounds,
      Duration roundInterval,
      int maxTransactionBytes,
      long poolBytes,
      int seenCapacity,
      Duration pullTimeout,
      int announcedPerPeer,
      int announcedTotal,
      int inFlightPerPeer,
      int inFlightTotal,
      int announcersKept,
      Duration announcedTtl,
      int recentOnLinkUp,
      PushConfig push,
      boolean validates,
      boolean announces) {
    this(
        fanout,
        rounds,
        roundInterval,
        maxTransactionBytes,
        poolBytes,
        seenCapacity,
        pullTimeout,
        announcedPerPeer,
        announcedTotal,
        inFlightPerPeer,
        inFlightTotal,
        announcersKept,
        announcedTtl,
        recentOnLinkUp,
        push,
        validates,
        announces,
        0);
  }

  /** Returns a copy with this fan-out and number of rounds. */
  public GossipConfig withFanout(int newFanout, int newRounds) {
    return withFanout(newFanout).withRounds(newRounds);
  }
}
