package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits of the links.
 *
 * @param linkAllUpTo number of known peers up to which a node links to all of them at once; default
 *     24 (design/adr/0022)
 * @param linkAllAtRestUpTo the same limit once no new peer has appeared for {@code growthPause};
 *     default 60, which fits into {@code maxInbound} (design/adr/0035)
 * @param growthPause time without new peers after which a network counts as complete; default 3 s,
 *     a guess: 100 nodes that start on two processors pass 60 without such a pause
 * @param outbound links that this node dials in a larger network; default 8
 * @param maxInbound links dialled by peers; a further one gets the peer list and a goodbye; default
 *     64
 * @param maxDials dials to known peers in flight; default 10, the original services'
 *     MaxConcurrentDiscoveries
 * @param maxUnary peers reached by unary calls; default 1,000, the original services'
 *     MaxPeersInList
 * @param helloTimeout time after which a silent stream counts as that of a legacy peer; default 2
 *     s, a guess
 * @param quiet silence on a link before a ping; default 15 s: half of what the shortest NAT
 *     bindings for TCP in use last, and a third of the cost of pings after 5 s
 * @param pingInterval time between checks of the links, and between pings of a silent one; default
 *     5 s
 * @param ladder limits of the fallback chain
 * @param agent product and version in the hello, at most 64 characters
 */
@RecordBuilder
public record LinkConfig(
    int linkAllUpTo,
    int linkAllAtRestUpTo,
    Duration growthPause,
    int outbound,
    int maxInbound,
    int maxDials,
    int maxUnary,
    Duration helloTimeout,
    Duration quiet,
    Duration pingInterval,
    LadderConfig ladder,
    String agent)
    implements LinkConfigBuilder.With {

  /** The defaults. */
  public static final LinkConfig DEFAULT =
      new LinkConfig(
          24,
          60,
          Duration.ofSeconds(3),
          8,
          64,
          10,
          1_000,
          Duration.ofSeconds(2),
          Duration.ofSeconds(15),
          Duration.ofSeconds(5),
          LadderConfig.DEFAULT,
          "sorcha-peer");

  public LinkConfig {
    Check.atLeast("linkAllUpTo", linkAllUpTo, 0);
    Check.atLeast("linkAllAtRestUpTo", linkAllAtRestUpTo, linkAllUpTo);
    Check.positive("growthPause", growthPause);
    Check.atLeast("outbound", outbound, 1);
    Check.atLeast("maxInbound", maxInbound, 1);
    Check.atLeast("maxDials", maxDials, 1);
    Check.atLeast("maxUnary", maxUnary, 0);
    Check.positive("helloTimeout", helloTimeout);
    Check.positive("quiet", quiet);
    Check.positive("pingInterval", pingInterval);
    if (agent.length() > 64) {
      throw new IllegalArgumentException(
          "agent: " + agent.length() + " characters (expected: <= 64)");
    }
  }

  /** Least number of links of a node in a complete network with so many other nodes. */
  public int linksAmong(int others) {
    return others <= linkAllAtRestUpTo ? others : outbound;
  }
}
