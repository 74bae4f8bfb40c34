package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import dev.sorcha.peer.sim.world.Addresses;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Certificates;
import dev.sorcha.peer.sim.world.Participant;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A private network without a full mesh, whose disks prune bodies and forget IDs. Members restart
 * and join, and so meet logs whose beginning they have never read.
 */
final class ChangingNeighboursTest {

  private static final int REMEMBERED_IDS = 200;
  private static final int TRANSACTIONS = REMEMBERED_IDS * 8 / 5;
  private static final int LATE_MEMBERS = 2;
  private static final Duration START = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration FORGETTING = START.plus(PAUSE.multipliedBy(REMEMBERED_IDS));
  private static final Duration END = START.plus(PAUSE.multipliedBy(TRANSACTIONS));
  private static final Duration DOWNTIME = Duration.ofSeconds(8);

  private final List<String> gaps = new ArrayList<>();

  @Test
  @Tag("system")
  void healthyMembersGetEverythingAndReportNoGap() {
    requireHealthy(stage(16, 2));
  }

  @Test
  @Tag("long")
  void twoHundredHealthyMembersGetEverythingAndReportNoGap() {
    requireHealthy(stage(200, 4));
  }

  @Test
  @Tag("system")
  void withoutSharedCursorsTheyReportGaps() {
    Stage stage = stage(16, 2);
    stage.network().lose(frame -> frame instanceof Frame.History.Cursors);

    run(stage);

    assertThat(gaps).isNotEmpty();
  }

  private void requireHealthy(Stage stage) {
    run(stage);

    assertThat(gaps).isEmpty();
    assertThat(stage.network().ledger().coverage()).isEqualTo(1);
  }

  private void run(Stage stage) {
    List<SimNode> all = stage.network().nodes();
    List<SimNode> early = all.subList(0, all.size() - LATE_MEMBERS);
    Certificates certificates = stage.network().makePrivate();
    for (SimNode node : all) {
      certificates.issue(node, Duration.ofDays(90));
      node.limitIds(REMEMBERED_IDS);
    }
    stage
        .network()
        .trace()
        .listen((event, node) -> {
          if (event instanceof NodeEvent.TransactionsLost
              || event instanceof NodeEvent.TransactionsMissed) {
            gaps.add("node " + node + " at " + stage.network().agenda().now() + ": " + event);
          }
        });
    stage.join(early, Duration.ofNanos(1), START.dividedBy(2));
    stage.join(all.subList(early.size(), all.size()), FORGETTING, END);
    stage.every(PAUSE, START, END, () -> stage.submit(stage.honestUp()));
    for (int i = 0; i < early.size(); i++) {
      // A new neighbour can cause a gap only after its log has begun to forget.
      SimNode node = early.get(i);
      Duration at = FORGETTING.plus(END.minus(FORGETTING).multipliedBy(i).dividedBy(early.size()));
      stage.at(at, () -> stage.crash(node));
      stage.at(at.plus(DOWNTIME), () -> stage.start(node));
    }
    stage.runUntil(END.plusMinutes(2), END.plusMinutes(2));
  }

  private static Stage stage(int size, int outboundLinks) {
    Addresses addresses = new Addresses(new SplittableRandom(1));
    List<Participant> members = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      Participant member = Participant.honest(addresses.inPrivateNetwork());
      members.add(i < size - LATE_MEMBERS ? member : member.passing());
    }
    Sabotage limits =
        new Sabotage() {
          @Override
          public GossipConfig configured(GossipConfig defaults) {
            return defaults.withSeenCapacity(REMEMBERED_IDS / 2).withPoolBytes(0);
          }

          @Override
          public ReconcileConfig configured(ReconcileConfig defaults) {
            return defaults.withWindow(REMEMBERED_IDS / 8);
          }

          @Override
          public LinkConfig configured(LinkConfig defaults) {
            return defaults.withLinkAllUpTo(0).withLinkAllAtRestUpTo(0).withOutbound(outboundLinks);
          }
        };
    Cast cast = new Cast(1, "changing neighbours", 0, MembershipConfig.DEFAULT, members);
    return Stage.small("neighbours", cast, limits, Runs.silent());
  }
}
