package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.model.Durations;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * How bodies travel between peers that support pushes.
 *
 * @param providers eager peers, which push every new body at once; default 3; 0 = none, so that
 *     only new bodies near their origin are pushed
 * @param providerWindow credit of each eager peer, in bytes of unsaved bodies; default 1 MiB: at a
 *     round trip of 80 ms about 12 MiB/s. A guess
 * @param window the least credit of every other peer; default 64 KiB: about 50 new bodies of 1 KiB
 *     in a round trip. A guess
 * @param creditShared credit shared by all peers, if that gives each more than its window; default
 *     4 MiB, so that in a network of three a full batch fits twice
 * @param smallBytes the largest body that its origin and the first relays push to all; default 4
 *     KiB. An origin linked to nearly all known peers does so up to {@code pushBytes}: each peer
 *     gets the body once either way
 * @param pushBytes the largest body that is pushed to peers that want every body; larger ones are
 *     announced and requested, unless their origin has a fast line; default 64 KiB
 * @param earlyMost peers to which one node pushes a new body; default 16, four times as many by its
 *     origin (design/adr/0035)
 * @param gap between two lists of announcements to a peer that is not our eager peer: the first
 *     goes at once, later announcements wait; default 100 ms. A guess
 * @param spareTime how long a node holds back announcements of bodies that their origin pushed to
 *     all peers, in case the origin disconnects; default 1 s: the end of a link is known at once
 *     (design/adr/0022)
 * @param custodyGap between two lists of acknowledgements to a peer, with up to five neighbours:
 *     the first goes at once, later ones wait; default 500 ms. A guess
 * @param listMost length at which a list goes out at once; default 64. A guess
 * @param leastWait least wait for a push of an announced transaction before it is requested;
 *     default 15 ms
 * @param mostWait longest wait for a push; default 200 ms
 * @param leastPatience the least time that a peer has to serve a body, see {@link PullTimeout};
 *     default 150 ms: below it the pauses of a garbage collector would count as silence. A guess
 */
@RecordBuilder
public record PushConfig(
    int providers,
    long providerWindow,
    long window,
    long creditShared,
    int smallBytes,
    int pushBytes,
    int earlyMost,
    Duration gap,
    Duration spareTime,
    Duration custodyGap,
    int listMost,
    Duration leastWait,
    Duration mostWait,
    Duration leastPatience)
    implements PushConfigBuilder.With {

  /** The defaults. */
  public static final PushConfig DEFAULT =
      new PushConfig(
          3,
          1 << 20,
          64 << 10,
          4 << 20,
          4 << 10,
          64 << 10,
          16,
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          Duration.ofMillis(500),
          64,
          Duration.ofMillis(15),
          Duration.ofMillis(200),
          Duration.ofMillis(150));

  public PushConfig {
    if (providers < 0 || window < 0 || providerWindow < window || listMost < 1) {
      throw new IllegalArgumentException(
          "providers: "
              + providers
              + ", window: "
              + window
              + ", providerWindow: "
              + providerWindow
              + ", listMost: "
              + listMost
              + " (expected: none negative, the second window not less than the first)");
    }
  }

  /**
   * Pause after a list of this many announcements. It grows up to fivefold under load, so that the
   * number of lists does not grow with the rate. Five and four are guesses.
   */
  Duration gapAfter(int listed) {
    return Durations.times(gap, Math.clamp(listed / 4, 1, 5));
  }

  /**
   * Pause between two lists of acknowledgements. It grows up to eightfold with the number of
   * neighbours. The origin of a submission still gets its first acknowledgements as early, in fewer
   * messages. With 50 nodes and a constant pause, every second message was an acknowledgement.
   */
  Duration custodyGapAmong(int neighbours) {
    return Duration.ofNanos(custodyGap.toNanos() / 5 * Math.clamp(neighbours, 5, 40));
  }
}
