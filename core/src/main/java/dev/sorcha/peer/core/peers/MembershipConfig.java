package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits of the peer table and the pace of discovery and checks.
 *
 * @param maxPeers rows in the table; default 1,000 (the original's MaxPeersInList)
 * @param minHealthyPeers reachable peers for ONLINE, or all known ones if fewer; default 5 (the
 *     original's)
 * @param refreshInterval time in which every row is checked once, and longest pause between two
 *     discovery rounds; default 15 min (the original's)
 * @param peerTimeout failures of one peer closer together than this count as one; default 30 s (the
 *     original's PeerTimeoutSeconds)
 * @param failureThreshold failures in a row that a peer survives; default 3 (the original's): the
 *     fourth removes it
 * @param maxConcurrentDiscoveries limit of pending requests for peer lists, and likewise of pending
 *     checks; default 10 (the original's)
 * @param firstDiscovery pause after a discovery round that brought new peers; default 500 ms, a
 *     guess
 * @param feelerInterval pause between two feelers; default 2 min
 * @param bootstrapRetryFirst pause before silent bootstrap nodes are dialled again; default 1 s,
 *     doubling
 * @param bootstrapRetryMax upper limit of that pause; default 5 min (the original's)
 * @param backoffFirst pause after the first failed dial to a peer; default 1 s, doubling
 * @param backoffMax upper limit of that pause; default 1 min, a guess
 * @param turnedAwayPause pause before the next dial of a peer that refused a link; default 5 min, a
 *     guess
 * @param departedFor time for which a removed peer is retried; default 30 days
 * @param maxDeparted limit of remembered removed peers; default 1,000, as many as the table; the
 *     oldest is forgotten
 * @param redialInterval time between two rounds of dials while no peer is reachable, whatever the
 *     backoff; default 10 s; 0 = none
 * @param metered whether the node's line is paid by the byte: it then keeps one link, asks not to
 *     be dialled, and checks no other peers; default false
 * @param isLeaf whether this node's certificate has the role {@code leaf}; it is not a setting
 * @param isConfined whether the node was not told whom to accept. It then ignores the addresses of
 *     other machines until it gets a bootstrap node on one; it is not a setting
 */
@RecordBuilder
public record MembershipConfig(
    int maxPeers,
    int minHealthyPeers,
    Duration refreshInterval,
    Duration peerTimeout,
    int failureThreshold,
    int maxConcurrentDiscoveries,
    Duration firstDiscovery,
    Duration feelerInterval,
    Duration bootstrapRetryFirst,
    Duration bootstrapRetryMax,
    Duration backoffFirst,
    Duration backoffMax,
    Duration turnedAwayPause,
    Duration departedFor,
    int maxDeparted,
    Duration redialInterval,
    boolean metered,
    boolean isLeaf,
    boolean isConfined)
    implements MembershipConfigBuilder.With {

  private static final Duration REDIAL_INTERVAL = Duration.ofSeconds(10);

  /** The defaults. */
  public static final MembershipConfig DEFAULT =
      new MembershipConfig(
          1_000,
          5,
          Duration.ofMinutes(15),
          Duration.ofSeconds(30),
          3,
          10,
          Duration.ofMillis(500),
          Duration.ofMinutes(2),
          Duration.ofSeconds(1),
          Duration.ofMinutes(5),
          Duration.ofSeconds(1),
          Duration.ofMinutes(1),
          Duration.ofMinutes(5),
          Duration.ofDays(30),
          1_000);

  public MembershipConfig {
    Check.atLeast("maxPeers", maxPeers, 1);
    Check.atLeast("minHealthyPeers", minHealthyPeers, 1);
    Check.atLeast("failureThreshold", failureThreshold, 1);
    Check.atLeast("maxConcurrentDiscoveries", maxConcurrentDiscoveries, 1);
    Check.atLeast("maxDeparted", maxDeparted, 1);
    Check.positive("refreshInterval", refreshInterval);
    Check.positive("peerTimeout", peerTimeout);
    Check.positive("firstDiscovery", firstDiscovery);
    Check.positive("feelerInterval", feelerInterval);
    Check.positive("bootstrapRetryFirst", bootstrapRetryFirst);
    Check.positive("bootstrapRetryMax", bootstrapRetryMax);
    Check.positive("backoffFirst", backoffFirst);
    Check.positive("backoffMax", backoffMax);
    Check.positive("turnedAwayPause", turnedAwayPause);
    Check.positive("departedFor", departedFor);
    if (redialInterval.isNegative()) {
      throw new IllegalArgumentException("redialInterval: " + redialInterval + " (expected: >= 0)");
    }
  }

  /** The settings of a node that redials and is not metered. */
  public MembershipConfig(
      int maxPeers,
      int minHealthyPeers,
      Duration refreshInterval,
      Duration peerTimeout,
      int failureThreshold,
      int maxConcurrentDiscoveries,
      Duration firstDiscovery,
      Duration feelerInterval,
      Duration bootstrapRetryFirst,
      Duration bootstrapRetryMax,
      Duration backoffFirst,
      Duration backoffMax,
      Duration turnedAwayPause,
      Duration departedFor,
      int maxDeparted) {
    this(
        maxPeers,
        minHealthyPeers,
        refreshInterval,
        peerTimeout,
        failureThreshold,
        maxConcurrentDiscoveries,
        firstDiscovery,
        feelerInterval,
        bootstrapRetryFirst,
        bootstrapRetryMax,
        backoffFirst,
        backoffMax,
        turnedAwayPause,
        departedFor,
        maxDeparted,
        REDIAL_INTERVAL,
        false,
        false,
        false);
  }

  /** Whether this node keeps only a few links, and asks not to be dialled. */
  public boolean isOutboundOnly() {
    return metered || isLeaf;
  }

  /** The number of links that this node keeps at most. */
  public int maxLinks() {
    if (metered) {
      return 1;
    }
    return isLeaf ? 2 : Integer.MAX_VALUE;
  }
}
